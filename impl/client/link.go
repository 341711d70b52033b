package client

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/socket"
	"github.com/viewstamp/viewstamp/internal/util/buffers"
)

// A Session decides what to send, but does no I/O. A link does that I/O for one session: it dials,
// writes, reads, backs off and moves to another node, until the request has an outcome.

// link drives one session over successive connections. It carries out the session's outputs, and
// calls GiveUp when the context ends.
type link struct {
	options *Options
	session *Session
	// slots guards the connection. A pipelined send takes one slot, and any other request takes all.
	slots *semaphore.Weighted
	// fixed is set if the link stays with one node. It then gives up a request that the node
	// refuses, and the caller chooses another link.
	fixed bool
	// waits reports that the node may hold a request for waitLimit, so that silence is no fault.
	waits bool
	// seek returns the address to move to after a refusal, or "" if it knows none. It may call ask.
	seek func(ctx context.Context, l *link) string
	// nodes returns the addresses of the cluster as last heard of. It is nil for a fixed link.
	nodes func() []string

	// Only a goroutine that holds all slots may change the fields below.
	conn    net.Conn
	reader  *bufio.Reader
	pipe    *pipe
	address string
	// known are the addresses to try, and next is the index of the next one.
	known []string
	next  int
	// failures counts consecutive connection failures. refusedAt is when the node began to refuse
	// the request. moves counts how often the request has moved to another node. lastErr is the
	// connection error to report.
	failures  int
	refusedAt time.Time
	moves     int
	lastErr   error
	// ended is the pending request's outcome, if it ended while ask was running.
	ended *Outcome
}

func newLink(o *Options, known []string, fixed bool) (*link, error) {
	session, err := o.session()
	if err != nil {
		return nil, err
	}
	return &link{
		options: o, session: session, slots: semaphore.NewWeighted(pipeDepth), known: known,
		fixed: fixed,
	}, nil
}

// readBytes is the size of a link's read buffer. It holds the replies to many pipelined sends. The
// start of a large reply is copied out of it, so a larger one would slow down polls.
const readBytes = 16 << 10

// movesMax is how often a request follows a hint to another node. After that it waits instead.
const movesMax = 3

// do sends one request and returns its outcome, at the latest when the context ends.
func (l *link) do(ctx context.Context, r Request) Outcome {
	if l.slots.Acquire(ctx, pipeDepth) != nil {
		return Outcome{Verdict: Failed, Code: r.Code, Cause: context.Cause(ctx)}
	}
	defer l.slots.Release(pipeDepth)
	if ctx.Err() != nil { // Nothing was sent, so the request has failed.
		return Outcome{Verdict: Failed, Code: r.Code, Cause: context.Cause(ctx)}
	}
	l.moves, l.refusedAt = 0, time.Time{}
	if l.conn != nil && l.pipe.fail(nil) != nil {
		l.close()
		l.session.Disconnected()
	}
	outcome := l.drive(ctx, l.session.Submit(r))
	if outcome.Verdict != Succeeded && outcome.Cause == nil {
		outcome.Cause = l.cause(ctx, outcome)
	}
	return outcome
}

// cause returns the local reason for a request's failure: the end of the context, the connection's
// error, or both. It omits the connection's error if the node gave a reason.
func (l *link) cause(ctx context.Context, outcome Outcome) error {
	hasReason := outcome.Status != 0 || outcome.Eviction != 0
	switch {
	case ctx.Err() != nil && l.lastErr != nil && !hasReason:
		return fmt.Errorf("%w: %w", context.Cause(ctx), l.lastErr)
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case hasReason:
		return nil
	}
	return l.lastErr
}

// drive carries out the session's outputs until the pending request has an outcome.
func (l *link) drive(ctx context.Context, out Output) Outcome {
	for {
		if out.LoggedIn != nil {
			l.failures, l.lastErr = 0, nil
		}
		if out.LoggedIn != nil || out.LoginFailed != nil {
			l.options.loginRefused.Store(out.LoginFailed != nil)
		}
		if out.Drop {
			l.close()
		}
		if out.Done != nil {
			return *out.Done
		}
		switch {
		case ctx.Err() != nil:
			out = l.session.GiveUp()
		case out.Drop:
			l.wait(ctx, l.backoff())
			out = l.session.Disconnected()
		case l.conn == nil:
			out = l.connect(ctx)
		case out.Send != nil:
			out = l.write(ctx, out.Send)
		case out.Pause != 0:
			out = l.refused(ctx, out.Pause)
		default:
			out = l.read(ctx)
		}
	}
}

// connect dials the next node. If that fails, it backs off.
func (l *link) connect(ctx context.Context) Output {
	l.follow()
	if !l.fixed {
		if i := slices.Index(l.known, l.options.substituteFor(ctx, l.address)); i >= 0 {
			l.next = i
		}
	}
	address := l.known[l.next%len(l.known)]
	l.next++
	conn, err := l.options.connect(ctx, address)
	if err != nil {
		l.noteError(fmt.Errorf("connect to %s: %w", address, err))
		l.address = address // The next race is about this node.
		l.failures++
		if l.fixed && l.failures >= len(l.known) {
			return l.session.GiveUp()
		}
		l.wait(ctx, l.backoff())
		return Output{}
	}
	conn = socket.Wrap(conn)
	l.conn, l.reader, l.address = conn, bufio.NewReaderSize(conn, readBytes), address
	l.refusedAt, l.pipe = time.Time{}, newPipe(conn, l.reader)
	return l.session.Connected()
}

// backoff returns the pause after connection failures. It is zero until every node was tried once.
func (l *link) backoff() time.Duration {
	rounds := l.failures / len(l.known)
	if rounds == 0 {
		return 0
	}
	return min(l.options.Pause<<min(rounds-1, 10), l.options.PauseMax)
}

// wait sleeps for a random time between d/2 and 3d/2, or until the context ends.
func (l *link) wait(ctx context.Context, d time.Duration) {
	if d <= 0 {
		return
	}
	select {
	case <-time.After(d/2 + rand.N(d)):
	case <-ctx.Done():
	}
}

func (l *link) close() {
	if l.conn != nil {
		_ = l.conn.Close() // A failure to close changes no outcome.
	}
	l.conn, l.reader = nil, nil
}

// noteError records a connection error. A timeout explains less, so it never replaces another.
func (l *link) noteError(err error) {
	if e := net.Error(nil); l.lastErr == nil || !errors.As(err, &e) || !e.Timeout() {
		l.lastErr = err
	}
}

// lost handles a connection that broke, or whose node is silent.
func (l *link) lost(ctx context.Context, err error) Output {
	l.noteError(fmt.Errorf("node %s: %w", l.address, err))
	l.failures++
	l.close()
	if !l.fixed && !l.session.Ready() { // The node may close every connection before the login.
		l.wait(ctx, l.backoff())
	}
	if ctx.Err() != nil {
		return l.session.GiveUp()
	}
	out := l.session.Disconnected()
	if out.Done == nil && l.fixed {
		return l.session.GiveUp()
	}
	return out
}

// limit bounds one read or write. It sets the connection's deadline, and also interrupts the I/O if
// the context ends or the request should leave its node.
// The returned function removes these bounds.
func (l *link) limit(ctx context.Context) func() {
	until, held := time.Now().Add(l.options.Silence), l.waits && l.session.Ready()
	if held {
		until = until.Add(waitLimit)
	}
	if deadline, ok := ctx.Deadline(); ok && deadline.Before(until) {
		until = deadline
	}
	conn := l.conn
	_ = conn.SetDeadline(until) // If this fails, so does the read or write.
	stop := context.AfterFunc(ctx, func() { interrupt(conn) })
	unwatch := func() {}
	if !held {
		unwatch = l.options.selector.Watch(l.address, l.session.movable(), func() { interrupt(conn) })
	}
	return func() { stop(); unwatch(); _ = conn.SetDeadline(time.Time{}) }
}

// interrupt ends the pending reads and writes of a connection with a timeout.
func interrupt(conn net.Conn) {
	_ = conn.SetDeadline(time.Unix(1, 0)) // It fails only if the connection is closed.
}

func (l *link) write(ctx context.Context, frame []byte) Output {
	defer l.limit(ctx)()
	if _, err := l.conn.Write(frame); err != nil {
		return l.lost(ctx, err)
	}
	return Output{}
}

func (l *link) read(ctx context.Context) Output {
	defer l.limit(ctx)()
	buffer := new([]byte)
	if o := l.session.pending; o != nil && o.reply != nil && l.session.Ready() {
		buffer = o.reply
	}
	frame, err := readFrameInto(l.reader, *buffer)
	if err == nil && !l.session.Ready() {
		err = l.options.checkCluster(ctx, l.address, frame)
	}
	if err != nil {
		return l.lost(ctx, err)
	}
	*buffer = frame
	return l.session.Receive(frame)
}

// readFrame reads one frame into new memory.
func readFrame(r io.Reader) ([]byte, error) { return readFrameInto(r, nil) }

// readFrameInto reads one frame, and overwrites the buffer with it if it fits. It grows the buffer
// as bytes arrive, so that a false size in a header cannot allocate much memory.
func readFrameInto(r io.Reader, buffer []byte) ([]byte, error) {
	// A poll of 1,000 messages with 4 KB each needs no second step.
	const step = 4 << 20
	frame := slices.Grow(buffer[:0], wire.HeaderBytes+32)[:wire.HeaderBytes] // A send's reply fits.
	if _, err := io.ReadFull(r, frame); err != nil {
		return nil, err
	}
	size, err := wire.FrameSize(frame)
	if err != nil {
		return nil, err
	}
	for len(frame) < size {
		at, end := len(frame), min(size, len(frame)+step)
		if end > cap(frame) {
			frame = append(buffers.New(min(size, 2*at+step)), frame...)
		}
		frame = frame[:end]
		if _, err := io.ReadFull(r, frame[at:]); err != nil {
			return nil, fmt.Errorf("frame of %d bytes: %w", size, err)
		}
	}
	return frame, nil
}

// refused handles a node that does not accept the request, or cannot say whether it committed. The
// link follows a hint to another node if there is one. After a refused login it tries the next
// node. Otherwise it pauses and retries, and after Options.Patience it tries the next node anyway.
func (l *link) refused(ctx context.Context, why protocol.Status) Output {
	if l.fixed {
		return l.session.GiveUp()
	}
	if l.refusedAt.IsZero() {
		l.refusedAt = time.Now()
	}
	// An unnumbered session ends with its connection, and the outcome would then be unknown.
	stay := why == protocol.StatusNotCommitted && l.options.Unnumbered
	if !stay && l.session.Ready() && l.moves < movesMax {
		to := l.seek(ctx, l)
		if l.ended != nil {
			out := Output{Done: l.ended}
			l.ended = nil
			return out
		}
		if l.conn == nil { // The connection broke during seek.
			return l.session.Disconnected()
		}
		if to != "" && to != l.address {
			l.moves++
			return l.move(to)
		}
	}
	if !l.session.Ready() && l.moves < movesMax && len(l.known) > 1 { // A login gets no hint.
		l.moves++
		l.close()
		l.wait(ctx, l.options.Pause)
		return l.session.Disconnected()
	}
	if !stay && time.Since(l.refusedAt) > l.options.Patience {
		l.close()
		return l.session.Disconnected()
	}
	l.wait(ctx, l.options.Pause)
	return l.session.Retry()
}

// move closes the connection, so that the next one goes to the given address.
func (l *link) move(to string) Output {
	l.close()
	l.follow()
	l.next = max(slices.Index(l.known, to), 0)
	return l.session.Disconnected()
}

// follow takes over the cluster's latest addresses.
func (l *link) follow() {
	if l.nodes != nil {
		l.known = l.nodes()
	}
}

// ask sends a side query while the pending request waits for its retry. It returns false if the
// query fails, and the connection may then be closed.
func (l *link) ask(ctx context.Context, r Request) ([]byte, bool) {
	out := l.session.Ask(r)
	defer func() { l.ended = out.Done }()
	for out.Answer == nil {
		switch {
		case out.Drop || l.conn == nil:
			l.close()
			return nil, false
		case out.Send != nil:
			out = l.queryIO(ctx, func() error { _, err := l.conn.Write(out.Send); return err })
		default:
			var frame []byte
			out = l.queryIO(ctx, func() (err error) { frame, err = readFrame(l.reader); return err })
			if frame != nil {
				out = l.session.Receive(frame)
			}
		}
	}
	if out.Drop {
		l.close()
	}
	return out.Answer.Payload, out.Answer.Verdict == Succeeded
}

// queryIO does one read or write for [link.ask].
func (l *link) queryIO(ctx context.Context, work func() error) Output {
	defer l.limit(ctx)()
	if err := work(); err != nil {
		l.noteError(fmt.Errorf("node %s: %w", l.address, err))
		l.close()
		return l.session.Disconnected()
	}
	return Output{}
}
