package engine

import (
	"bytes"
	"cmp"
	"sync"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

const (
	// sessionsMax bounds the requests that a node has in flight.
	sessionsMax = 1024
	// sessionsKept is the capacity of the client table. It is part of the format of snapshots.
	sessionsKept = 8 * sessionsMax
	// openingMax bounds the sessions that a node opens at once. Each Register takes an op of its own.
	// In a burst of calls, most callers are served sooner by a session that another caller has
	// finished with.
	openingMax = 16
)

// session is this node's handle for one entry in the client table, which deduplicates retried
// requests. A session has at most one request in flight. Its field last is the number of the last
// request that was executed.
//
// A session whose command has an unknown outcome gets a new client ID. A late reply to that command
// could otherwise be taken for the reply to the next command.
type session struct {
	client wire.ClientID
	number wire.SessionNumber // It is 0 until the Register is answered.
	last   wire.RequestNumber

	// opening reports that the session counts towards openingMax. sessions.mu guards it and the fields
	// below.
	opening bool
	// results has the results that this node's own state machine has returned, in case the reply lacks
	// them. The key is the command's position in its request, which may carry several.
	results map[int][]byte
	// resultsOf is the number of that request.
	resultsOf wire.RequestNumber
}

// sessions is the pool of a node's sessions.
type sessions struct {
	mu sync.Mutex
	// idle are the unused sessions that are open, and unopened the other unused ones.
	idle, unopened []*session
	// inUse counts the sessions that callers hold, and opening those among them that are still being
	// opened.
	inUse, opening int
	// byClient has the sessions that have a client ID.
	byClient map[wire.ClientID]*session
	// freed is signaled when a waiting caller may find a session.
	freed chan struct{}
}

// take returns a session, or nil if the caller must wait for one.
func (p *sessions) take() (s *session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.available() {
		return nil
	}
	if s = pop(&p.idle); s == nil {
		s = cmp.Or(pop(&p.unopened), &session{})
		s.opening = true
		p.opening++
	}
	p.inUse++
	if p.available() { // Several sessions may have been freed for one signal.
		wake.Up(p.freed)
	}
	return s
}

func (p *sessions) available() bool {
	return p.inUse < sessionsMax && (len(p.idle) > 0 || p.opening < openingMax)
}

func pop(stack *[]*session) (s *session) {
	if n := len(*stack); n > 0 {
		s, *stack = (*stack)[n-1], (*stack)[:n-1]
	}
	return s
}

// opened records that a session's Register has succeeded, which lets another caller open a session.
func (p *sessions) opened(s *session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.endOpening(s)
}

func (p *sessions) endOpening(s *session) {
	if s.opening {
		s.opening = false
		p.opening--
	}
	wake.Up(p.freed)
}

func (p *sessions) put(s *session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inUse--
	clear(s.results)
	if s.number == 0 {
		p.unopened = append(p.unopened, s)
	} else {
		p.idle = append(p.idle, s)
	}
	p.endOpening(s)
}

func (p *sessions) bind(s *session, client wire.ClientID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s.client = client
	p.byClient[client] = s
}

// reset clears a session, so that its next command registers another client.
func (p *sessions) reset(s *session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.byClient, s.client)
	*s = session{opening: s.opening}
}

// keepResult copies the result of a command if its client is a session of this node.
func (p *sessions) keepResult(r *request, result []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.byClient[r.client]
	if s == nil {
		return
	}
	if s.results == nil {
		s.results = map[int][]byte{}
	}
	if s.resultsOf != r.number {
		clear(s.results)
		s.resultsOf = r.number
	}
	s.results[r.place] = bytes.Clone(result)
}

// keptResult returns the result that keepResult has stored for a command of a session's last
// request.
func (p *sessions) keptResult(s *session, place int) (result []byte, kept bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s.resultsOf != s.last {
		return nil, false
	}
	result, kept = s.results[place]
	return result, kept
}
