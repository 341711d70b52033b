package engine

import (
	"bytes"
	"sync"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/wake"
)

const (
	// sessionsMax bounds the commands that a node has in flight.
	sessionsMax = 1024
	// sessionsKept is the capacity of the client table. Snapshots store it.
	sessionsKept = 8 * sessionsMax
)

// session is an entry in the client table. It has at most one command in flight.
//
// A session whose command has an unknown outcome gets a new client. A late reply to that command
// could otherwise be taken for the reply to the next one.
type session struct {
	client wire.ClientID
	number wire.SessionNumber // It is 0 until the Register is answered.
	last   wire.RequestNumber
	// result is that of the command in flight, if it is too large for a reply. sessions.mu guards it.
	result []byte
}

// sessions is the pool of a node's sessions.
type sessions struct {
	mu    sync.Mutex
	idle  []*session
	inUse int
	// byClient has the sessions that have a client.
	byClient map[wire.ClientID]*session
	// freed has a value when a waiting caller may find a session.
	freed chan struct{}
}

// take returns a session, or nil if all are in use.
func (p *sessions) take() *session {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.inUse == sessionsMax {
		return nil
	}
	p.inUse++
	if p.inUse < sessionsMax { // Several sessions may have been freed for one signal.
		wake.Up(p.freed)
	}
	if len(p.idle) == 0 {
		return &session{}
	}
	s := p.idle[len(p.idle)-1]
	p.idle = p.idle[:len(p.idle)-1]
	return s
}

func (p *sessions) put(s *session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inUse--
	p.idle = append(p.idle, s)
	wake.Up(p.freed)
}

// bind gives a new session its client.
func (p *sessions) bind(s *session, client wire.ClientID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	s.client = client
	p.byClient[client] = s
}

// reset makes a session new, so that its next command registers another client.
func (p *sessions) reset(s *session) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.byClient, s.client)
	*s = session{}
}

// keepResult copies a large result if its client is a session of this node.
func (p *sessions) keepResult(client wire.ClientID, result []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s := p.byClient[client]; s != nil {
		s.result = bytes.Clone(result)
	}
}

// takeResult returns what keepResult has kept for a session, or nil.
func (p *sessions) takeResult(s *session) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	result := s.result
	s.result = nil
	return result
}
