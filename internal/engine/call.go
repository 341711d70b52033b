package engine

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/util/combine"
)

// refusedTicks is the pause before a refused request is sent again.
const refusedTicks = 2

var (
	errSessionEnded = errors.New("its session was evicted before the reply arrived")
	errSkipped      = errors.New("this node got it with a snapshot in place of applying it")
	errDiskFull     = errors.New("the primary's disk or log is full")
	errDegraded     = errors.New("this node " + groups.DegradedReasons + "; use another node")
	errHalted       = errors.New("this node has halted, because it has applied commands that the " +
		"cluster has lost; use another node")
)

// call is the context of one invocation of Submit, Read or a similar method. It ends when the
// caller's context ends, or when the node stops. The field running is the node's context, which
// ends at that stop. The field joined is a context that combines both conditions. It is created
// only when Done is first used, which most calls never do.
type call struct {
	context.Context
	running context.Context
	joined  context.Context
	release func()
}

// begin starts a call. The caller must end it with [call.end].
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

// mustEnd returns why a call cannot go on, or nil. A call ends at once on a node that is degraded
// by pauses, a slow disk or bad links ([groups.Node.Degraded]). Such a node refuses requests for
// many seconds, while another node would answer.
func (e *Engine) mustEnd(c *call) error {
	if err := c.Err(); err != nil || !e.node.Degraded() {
		return err
	}
	return errDegraded
}

// Submit applies a command at most once, and returns its result. Each error wraps [ErrNotApplied],
// [ErrUnknown] or [ErrResultLost].
func (e *Engine) Submit(ctx context.Context, command []byte) (result []byte, err error) {
	if observe := e.config.OnCall; observe != nil {
		returned := observe(Call{Command: command})
		defer func() { returned(result, err) }()
	}
	defer func() {
		err = e.withFoundingCause(err)
		e.counters.countSubmit(err)
	}()
	if len(command) > CommandBytesMax {
		return nil, fmt.Errorf("%w: %w: it has %d bytes, and the limit is %d; split it", ErrNotApplied,
			ErrTooLarge, len(command), CommandBytesMax)
	}
	// Wait for a slot among the commands in flight. The wait need not watch for a stop of the node,
	// because all requests then end and free their slots.
	if !e.inFlight.take(ctx, e.env.Clock, true) {
		return nil, fmt.Errorf("%w: %w", ErrNotApplied, ctx.Err())
	}
	// A small command may share a request with concurrent commands, once all members support that
	// (combine.go). It waits in e.line for that, unless the line lets it go at once.
	if !e.levels.enabled.Load() || len(command) > sharedBytesMax || ctx.Err() != nil {
		return e.submitAlone(ctx, command, func() {})
	}
	if began, entered := e.line.Enter(len(command)); entered {
		return e.submitAlone(ctx, command, func() { e.line.Leave(began) })
	}
	return e.submitShared(ctx, command)
}

// submitAlone gives a command a request of its own. It calls onEnd when that request is over. That
// can be long before submitAlone returns. If the reply lacks the result, as for a large result,
// submitAlone waits until this node's state machine has applied the command, and takes the result
// from there.
func (e *Engine) submitAlone(ctx context.Context, command []byte, onEnd func()) ([]byte, error) {
	c := e.begin(ctx)
	defer c.end()
	s, reply, err := e.request(c, operationApply, bytes.Clone(command), new(combine.Flight))
	onEnd()
	e.inFlight.end()
	if err != nil {
		return nil, err
	}
	defer e.sessions.put(s)
	if result, follows := readResult(reply.Body); follows {
		return result, nil
	}
	return e.ownResult(s, 0, e.awaitApplied(c, reply.Op))
}

// request makes the cluster execute a request at most once. It takes a client session from the
// node's pool. Unless there is an error, the caller must return that session to the pool.
func (e *Engine) request(
	c *call, operation wire.Operation, body []byte, flight *combine.Flight,
) (*session, *wire.Reply, error) {
	s := e.sessions.take()
	for ; s == nil; s = e.sessions.take() {
		if !e.env.Clock.Wait(c, e.sessions.freed, 0) {
			return nil, nil, fmt.Errorf("%w: %w", ErrNotApplied, c.Err())
		}
	}
	request := wire.Request{Operation: operation, Body: body}
	request.HashBody()
	reply, err := e.submit(c, s, request, flight)
	if err != nil {
		e.sessions.put(s)
		return nil, nil, err
	}
	return s, reply, nil
}

// submit sends a request in the session s, and repeats it until it has a reply or the call ends. It
// registers the session first if necessary. After a failure it returns [ErrNotApplied] only if no
// log can hold a copy of the request, and otherwise [ErrUnknown]. flight counts the copies that
// were sent, and lets a caller withdraw the request while none can have had an effect.
func (e *Engine) submit(
	c *call, s *session, request wire.Request, flight *combine.Flight,
) (*wire.Reply, error) {
	held, status := false, uint32(0) // held reports that a log may hold a copy of the request.
	var ended error
	for ended = c.Err(); ended == nil; ended = e.mustEnd(c) {
		if s.number == 0 {
			status = e.register(c, s)
			continue
		}
		attempt := request // The event loop may still read the previous copy.
		attempt.Client, attempt.Session, attempt.Number = s.client, s.number, s.last+1
		var reply *wire.Reply
		reply, held = e.group.Attempt(c, &attempt, held, flight)
		status = reply.Status
		switch {
		case status == groups.StatusWithdrawn: // A caller gave up. The other commands are resent.
			return nil, ErrNotApplied
		case e.Failure() != nil && !groups.Refused(reply): // Apply may have panicked in this command.
			held = true
		case status == 0, status == replica.StatusApplied:
			s.last++
			return reply, nil
		case status == groups.StatusUnknown, groups.Refused(reply):
			e.pause(c)
		case status == replica.StatusTooLarge && !held:
			return nil, fmt.Errorf("%w: %w for the log; split it", ErrNotApplied, ErrTooLarge)
		// The session was evicted, and no copy can take effect. Try again in a new session.
		case status == replica.StatusInvalidSession && !held:
			flight.Refused()
			e.sessions.reset(s)
		default:
			e.sessions.reset(s)
			return nil, fmt.Errorf("%w: %w (status %d)", ErrUnknown, errSessionEnded, status)
		}
	}
	switch {
	case held && !flight.Withdraw():
		e.sessions.reset(s)
		return nil, fmt.Errorf("%w: %w", ErrUnknown, ended)
	case status == replica.StatusDiskFull:
		return nil, fmt.Errorf("%w: %w: %w", ErrNotApplied, errDiskFull, ended)
	}
	return nil, fmt.Errorf("%w: %w", ErrNotApplied, ended)
}

// register tries to open a session, and returns the status of the reply. A Register without an
// answer is repeated for the same client, so that it takes only one entry of the table.
func (e *Engine) register(c *call, s *session) uint32 {
	if s.client.IsZero() {
		e.sessions.bind(s, e.node.DrawClient())
	}
	reply := e.group.Register(c, &wire.Request{Client: s.client, Operation: wire.OperationRegister})
	number, _, _, ok := replica.ParseSessionBody(reply.Body)
	if reply.Status == 0 && ok {
		s.number = number
		e.sessions.opened(s)
		return 0
	}
	if reply.Status != groups.StatusUnknown && !groups.Refused(reply) {
		e.sessions.reset(s)
	}
	e.pause(c)
	return reply.Status
}

// Read calls f with the user's state machine, on the caller's goroutine. With linearizable set, the
// state has every command that completed before the call. f is not called if there is an error.
func (e *Engine) Read(ctx context.Context, linearizable bool, f func(machine any)) (err error) {
	if observe := e.config.OnCall; observe != nil {
		returned := observe(Call{Read: true, Local: !linearizable})
		defer func() { returned(nil, err) }()
	}
	c := e.begin(ctx)
	defer c.end()
	var index wire.Op
	if linearizable {
		index, err = e.readIndex(c)
	}
	if err == nil {
		err = e.readAt(c, index, f)
	}
	if err != nil {
		e.counters.readsFailed.Add(1)
		return fmt.Errorf("read: %w", e.withFoundingCause(err))
	}
	e.counters.reads.Add(1)
	return nil
}

// readAt calls f once the state has reached an op, unless the call ends first.
func (e *Engine) readAt(c *call, op wire.Op, f func(machine any)) error {
	s := &e.state
	lock, shared := &s.turns, e.config.ConcurrentReads
	if s.isolated.Load() {
		lock, shared = &s.readers, true
	}
	if err := s.takeTurnAt(c, lock, op, shared); err != nil {
		return err
	}
	defer s.endTurn(lock)
	f(s.applier.machine.Value)
	return nil
}

// readIndex asks the primary for an op that covers all completed commands.
func (e *Engine) readIndex(c *call) (op wire.Op, ended error) {
	for ended = c.Err(); ended == nil; ended = e.mustEnd(c) {
		reply := e.group.Ask(c, &wire.Request{
			Client: e.reader, Number: wire.RequestNumber(e.reads.Add(1)), Code: codeReadIndex,
			Operation: wire.OperationNonReplicated,
		})
		if e.halted.Load() { // The primary's op then says nothing about this node's state.
			return 0, errHalted
		}
		if reply.Status == 0 {
			return reply.Op, nil
		}
		e.pause(c)
	}
	return 0, ended
}
