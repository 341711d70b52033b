package engine

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/wake"
)

const (
	// sessionsMax bounds the commands that a node has in flight.
	sessionsMax = 1024
	// sessionsKept is the capacity of the client table. Snapshots store it.
	sessionsKept = 8 * sessionsMax
	// refusedTicks is the pause before a refused request is sent again.
	refusedTicks = 2
)

var (
	errSessionEnded = errors.New("its session was evicted before the reply arrived")
	errDiskFull     = errors.New("the primary's disk or log is full")
)

// session is an entry in the client table. It has at most one command in flight.
//
// A session whose command has an unknown outcome gets a new client. A late reply to that command
// could otherwise be taken for the reply to the next one.
type session struct {
	client wire.ClientID
	number wire.SessionNumber // It is 0 until the Register is answered.
	last   wire.RequestNumber
}

// sessions is the pool of a node's sessions.
type sessions struct {
	mu    sync.Mutex
	idle  []*session
	inUse int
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

// call is the context of one call. It ends with the caller's context or with the node. Most calls
// never ask for Done, so the two contexts are joined only then.
type call struct {
	context.Context
	running context.Context
	joined  context.Context
	release func()
}

func (e *Engine) begin(ctx context.Context) *call { return &call{Context: ctx, running: e.running} }

func (c *call) end() {
	if c.release != nil {
		c.release()
	}
}

// Err implements context.Context. For a stopped node it returns the cause.
func (c *call) Err() error {
	if c.running.Err() != nil {
		return context.Cause(c.running)
	}
	return c.Context.Err()
}

// Done implements context.Context. Only the calling goroutine may use it.
func (c *call) Done() <-chan struct{} {
	if c.joined == nil {
		joined, cancel := context.WithCancel(c.Context)
		stop := context.AfterFunc(c.running, cancel)
		c.joined, c.release = joined, func() { stop(); cancel() }
	}
	return c.joined.Done()
}

func (e *Engine) pause(c *call) { e.env.Clock.Wait(c, nil, refusedTicks*e.config.Tick) }

// Submit applies a command at most once, and returns its result. Each error wraps [ErrNotApplied],
// [ErrUnknown] or [ErrResultLost].
func (e *Engine) Submit(ctx context.Context, command []byte) (result []byte, err error) {
	defer func() { e.counters.countSubmit(err) }()
	if len(command) > CommandBytesMax {
		return nil, fmt.Errorf("%w: it has %d bytes, and the limit is %d; split it", ErrNotApplied,
			len(command), CommandBytesMax)
	}
	c := e.begin(ctx)
	defer c.end()
	s := e.sessions.take()
	for ; s == nil; s = e.sessions.take() {
		if !e.env.Clock.Wait(c, e.sessions.freed, 0) {
			return nil, fmt.Errorf("%w: %w", ErrNotApplied, c.Err())
		}
	}
	defer e.sessions.put(s)
	request := wire.Request{Operation: operationApply, Body: bytes.Clone(command)}
	request.HashBody()
	return e.submit(c, s, request)
}

func (e *Engine) submit(c *call, s *session, request wire.Request) ([]byte, error) {
	held, status := false, uint32(0) // held reports that a log may hold a copy of the request.
	for c.Err() == nil {
		if s.number == 0 {
			status = e.register(c, s)
			continue
		}
		attempt := request // The event loop may still read the previous copy.
		attempt.Client, attempt.Session, attempt.Number = s.client, s.number, s.last+1
		var reply *wire.Reply
		reply, held = e.group.Attempt(c, &attempt, held)
		status = reply.Status
		switch {
		case e.Failure() != nil && !groups.Refused(reply): // Apply may have panicked in this command.
			held = true
		case status == 0, status == replica.StatusApplied:
			s.last++
			return parseResult(reply.Body)
		case status == groups.StatusUnknown, groups.Refused(reply):
			e.pause(c)
		case status == replica.StatusTooLarge && !held:
			return nil, fmt.Errorf("%w: it does not fit into the log; split it", ErrNotApplied)
		case status == replica.StatusInvalidSession && !held:
			*s = session{}
		default:
			*s = session{}
			return nil, fmt.Errorf("%w: %w (status %d)", ErrUnknown, errSessionEnded, status)
		}
	}
	switch {
	case held:
		*s = session{}
		return nil, fmt.Errorf("%w: %w", ErrUnknown, c.Err())
	case status == replica.StatusDiskFull:
		return nil, fmt.Errorf("%w: %w: %w", ErrNotApplied, errDiskFull, c.Err())
	}
	return nil, fmt.Errorf("%w: %w", ErrNotApplied, c.Err())
}

// register tries to open a session, and returns the status of the reply. A Register without an
// answer is repeated for the same client, so that it takes only one entry of the table.
func (e *Engine) register(c *call, s *session) uint32 {
	if s.client.IsZero() {
		s.client = e.node.DrawClient()
	}
	reply := e.group.Register(c, &wire.Request{Client: s.client, Operation: wire.OperationRegister})
	number, _, _, ok := replica.ParseSessionBody(reply.Body)
	if reply.Status == 0 && ok {
		s.number = number
		return 0
	}
	if reply.Status != groups.StatusUnknown && !groups.Refused(reply) {
		*s = session{}
	}
	e.pause(c)
	return reply.Status
}

// Read calls f with the user's state machine, on the caller's goroutine. With linearizable set, the
// state has every command that completed before the call. f is not called if there is an error.
func (e *Engine) Read(ctx context.Context, linearizable bool, f func(machine any)) (err error) {
	c := e.begin(ctx)
	defer c.end()
	var index wire.Op
	if linearizable {
		index = e.readIndex(c)
	}
	for {
		if err := cmp.Or(c.Err(), e.Failure()); err != nil {
			e.counters.readsFailed.Add(1)
			return fmt.Errorf("read: %w", err)
		}
		changed := e.state.read(index, f)
		if changed == nil {
			e.counters.reads.Add(1)
			return nil
		}
		e.env.Clock.Wait(c, changed, 0)
	}
}

// readIndex asks the primary for an op that covers all completed commands. The result means nothing
// if the call has ended.
func (e *Engine) readIndex(c *call) wire.Op {
	for c.Err() == nil {
		reply := e.group.Ask(c, &wire.Request{
			Client: e.reader, Number: wire.RequestNumber(e.reads.Add(1)), Code: codeReadIndex,
			Operation: wire.OperationNonReplicated,
		})
		if reply.Status == 0 {
			return reply.Op
		}
		e.pause(c)
	}
	return 0
}
