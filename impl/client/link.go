package client

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// A client's metadata requests all belong to one session, which numbers them. The cluster also
// identifies a member of a consumer group by such a session. A Session decides what to send, but
// does no I/O. The link does that I/O: it dials, backs off and moves to another node, until the
// request has an outcome.
//
// Each request runs on a goroutine of its own. If the caller gives up, that goroutine still
// finishes a login or reads the reply, so the next request finds the connection in order.

// link drives one session over successive connections, one request at a time. A client has a main
// link, and each [GroupConsumer] has its own.
type link struct {
	client *Client
	// turn is a lock that the running request holds: the channel has a token while no request runs. It
	// guards the fields from session to released.
	turn    chan struct{}
	session *Session
	// conn is nil while the session is offline.
	conn *connection
	// address is the node of the last attempt to connect.
	address string
	// known are the addresses to try.
	known []string
	// next is the index in known of the next address to try.
	next int
	// failures counts consecutive connection failures.
	failures int
	// refusedAt is when the present node began to refuse the request.
	refusedAt time.Time
	// firstRefusal is when any node first refused the request.
	firstRefusal time.Time
	// moves counts how often the request has moved to another node.
	moves int
	// released is the last value of the field release (below) that the node of this connection has
	// received.
	released []byte

	// logins counts the logins that have succeeded.
	logins atomic.Uint64
	// releaseDue has a value when release has changed.
	releaseDue chan struct{}

	// mu guards the fields below, which other goroutines use while a request runs.
	mu sync.Mutex
	// loggedInAt is the node of the last login.
	loggedInAt string
	// release is the body of the ping by which a [GroupConsumer] says that it has finished with the
	// partitions that were taken from it, or nil.
	release []byte
	// lastErr is the connection error since the last login, or nil.
	lastErr error
	// lastStatus is a node's last reason to delay the running request.
	lastStatus protocol.Status
}

// movesMax is how often a refused request moves straight to another node. After that it retries at
// the same node, until Options.Patience has passed.
const movesMax = 3

func (c *Client) newLink() *link {
	return &link{
		client: c, turn: tokens(1), session: c.cluster.session(), releaseDue: make(chan struct{}, 1),
	}
}

// call sends a request, and decodes the payload into reply, unless that is nil. found is false if
// the payload is empty.
func (l *link) call(
	ctx context.Context, code protocol.Code, body, reply protocol.Body,
) (found bool, err error) {
	r, err := request(code, body)
	if err != nil {
		return false, err
	}
	return decodeReply(l.request(ctx, r), reply)
}

// request is [link.do] with the default timeout. It also refreshes the roster, the client's list of
// nodes, when that is due.
func (l *link) request(ctx context.Context, r Request) Outcome {
	ctx, cancel := l.client.withDefaultTimeout(ctx)
	defer cancel()
	outcome := l.do(ctx, r)
	if outcome.Verdict == Succeeded && r.Code != protocol.CodeClusterMetadata &&
		r.Code != protocol.CodeLogout {
		l.client.refreshRoster(ctx, l.do)
	}
	return outcome
}

// do sends one request and returns its outcome, at the latest when the context ends.
func (l *link) do(ctx context.Context, r Request) Outcome {
	if !l.client.beginCall() {
		return r.failed(errClosed)
	}
	defer l.client.calls.Done()
	if ctx.Err() != nil || !l.client.waiter.Wait(ctx, l.turn) {
		return l.explain(ctx, r.failed(nil))
	}
	l.noteStatus(0)
	r.track()
	own := r // The goroutine may outlive the call, so it uses none of the caller's memory.
	own.Body, own.reply = bytes.Clone(r.Body), new(rawReply)
	var outcome Outcome
	done := make(chan struct{})
	go func() {
		outcome = l.run(ctx, own)
		l.turn <- struct{}{}
		close(done)
	}()
	if !l.client.waiter.Wait(ctx, done) {
		return l.explain(ctx, Outcome{Verdict: r.withdraw(), Code: r.Code, Status: l.status()})
	}
	if r.reply != nil {
		*r.reply = *own.reply
	}
	return l.explain(ctx, r.conclude(outcome))
}

// explain adds the local reason for a failure.
func (l *link) explain(ctx context.Context, outcome Outcome) Outcome {
	l.mu.Lock()
	defer l.mu.Unlock()
	if outcome.Verdict != Succeeded && outcome.Cause == nil {
		if !outcome.hasReason() {
			outcome.Cause = l.lastErr
		}
		outcome.addCause(l.client.stopCause(ctx))
	}
	return outcome
}

// run carries out the session's outputs until a request has an outcome. The caller holds turn.
func (l *link) run(ctx context.Context, r Request) Outcome {
	l.moves, l.refusedAt, l.firstRefusal = 0, time.Time{}, time.Time{}
	// r.flight is set for a request that changes state. An idle connection may be dead, which would
	// make the outcome unknown, so test it with a query first.
	if l.conn != nil && r.flight != nil && l.conn.needsProbe(ctx) {
		answer, _ := l.ask(l.client.rosterQuery())
		l.client.noteRoster(answer)
	}
	out := l.session.Submit(r)
	for {
		if out.Drop {
			l.close()
		}
		// Record that no copy so far can take effect, so that a caller who gives up now gets a failure
		// and not an unknown outcome.
		if !l.mayTakeEffect(out) {
			r.flight.Settle()
		}
		if out.Done != nil {
			return *out.Done
		}
		l.noteStatus(l.session.pending.status)
		out = l.advance(ctx, r, out)
	}
}

// mayTakeEffect reports whether any copy of the request that was sent so far may have an effect.
func (l *link) mayTakeEffect(out Output) bool {
	if out.Done != nil {
		return out.Done.Verdict != Failed
	}
	return l.session.pending.uncertain
}

// advance carries out one output of the session, and returns the next.
func (l *link) advance(ctx context.Context, r Request, out Output) Output {
	switch {
	case l.client.stopCause(ctx) != nil:
		l.session.notSent()
		return l.session.GiveUp()
	case out.Drop:
		l.client.pause(ctx, l.backoff())
		return l.session.Disconnected()
	case l.conn == nil:
		return l.connect(ctx)
	case out.Pause != 0:
		return l.refused(ctx, out.Pause)
	case !l.session.Ready():
		out, err := l.client.register(l.conn, l.session, out.Send)
		return l.afterStep(ctx, out, err)
	}
	out, err := l.conn.step(l.session, out.Send, r.flight)
	return l.afterStep(ctx, out, err)
}

func (l *link) connect(ctx context.Context) Output {
	l.known = l.client.candidates()
	substitute := l.client.cluster.substituteFor(l.client.closing, l.address)
	if i := slices.Index(l.known, substitute); i >= 0 {
		l.next = i
	}
	l.address, l.refusedAt = l.known[l.next%len(l.known)], time.Time{}
	l.next++
	conn, out, err := l.client.logIn(l.address, l.session)
	l.conn = conn
	return l.afterStep(ctx, out, err)
}

// afterStep handles the result of a login or an exchange, and returns the session's next output.
// After a connection error it disconnects, and backs off if the session had not logged in.
func (l *link) afterStep(ctx context.Context, out Output, err error) Output {
	switch {
	case errors.Is(err, errWithdrawn):
		return l.session.GiveUp()
	case err != nil:
		l.noteError(err)
		l.failures++
		if !l.session.Ready() { // The node may close every connection before the login.
			l.client.pause(ctx, l.backoff())
		}
		return l.disconnect()
	case out.LoggedIn != nil:
		l.failures = 0
		l.noteLogin()
	}
	return out
}

// noteLogin records a login. The new connection has not carried the field release yet.
func (l *link) noteLogin() {
	l.logins.Add(1)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lastErr, l.loggedInAt, l.released = nil, l.address, nil
}

// backoff returns the pause after connection failures. It is zero until every node was tried once.
func (l *link) backoff() time.Duration {
	rounds := l.failures / len(l.known)
	if rounds == 0 {
		return 0
	}
	return min(l.client.cluster.Pause<<min(rounds-1, 10), l.client.cluster.PauseMax)
}

// logOut ends the session and the connection of a link that gets no further request.
func (l *link) logOut(ctx context.Context) error {
	_, err := l.call(ctx, protocol.CodeLogout, nil, nil)
	go func() {
		<-l.turn
		l.close()
	}()
	return err
}

func (l *link) close() {
	if l.conn != nil {
		l.conn.fail(errDropped)
	}
	l.conn = nil
}

func (l *link) disconnect() Output {
	l.close()
	return l.session.Disconnected()
}

// noteError records a connection error. A timeout explains little, so it never replaces an earlier
// error.
func (l *link) noteError(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if e := net.Error(nil); l.lastErr == nil || !errors.As(err, &e) || !e.Timeout() {
		l.lastErr = err
	}
}

func (l *link) lastError() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lastErr
}

func (l *link) noteStatus(status protocol.Status) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lastStatus = status
}

func (l *link) status() protocol.Status {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lastStatus
}

// refused handles a node that does not accept the request, or cannot say whether it committed. The
// link asks that node for the roster, and moves if the roster shows a better node. After a refused
// login it tries the next node. Otherwise it pauses and retries, and after Options.Patience it
// tries the next node anyway.
func (l *link) refused(ctx context.Context, why protocol.Status) Output {
	options := l.client.cluster
	if l.refusedAt.IsZero() {
		l.refusedAt = time.Now()
	}
	l.firstRefusal = cmp.Or(l.firstRefusal, l.refusedAt)
	pause := options.retryPause(time.Since(l.firstRefusal))
	// With Apache Iggy's nodes (Unnumbered), stay if the request may have committed. The session would
	// end with its connection, and the outcome would then be unknown.
	stay := why == protocol.StatusNotCommitted && options.Unnumbered
	if !stay && l.session.Ready() && l.moves < movesMax {
		answer, ended := l.ask(Request{Code: protocol.CodeClusterMetadata})
		if l.conn == nil {
			return Output{Done: ended}
		}
		if to := l.betterNode(l.client.noteRoster(answer)); to != "" && to != l.address {
			l.moves++
			l.known = l.client.candidates()
			l.next = max(slices.Index(l.known, to), 0)
			return l.disconnect()
		}
	}
	if !l.session.Ready() && l.moves < movesMax && len(l.known) > 1 { // No roster before a login.
		l.moves++
		l.client.pause(ctx, pause)
		return l.disconnect()
	}
	if !stay && time.Since(l.refusedAt) > options.patience() {
		return l.disconnect()
	}
	l.client.pause(ctx, pause)
	return l.session.Retry()
}

// betterNode chooses another node from the roster that a node has sent after it refused a request.
// It prefers the metadata group's primary, and returns "" to stay.
func (l *link) betterNode(roster protocol.Roster) string {
	var healthy, unhealthy []string
	for _, m := range roster.Members {
		switch address := hostPort(m.Address, m.TCP); {
		case m.TCP == 0:
		case m.Health != protocol.Healthy:
			unhealthy = append(unhealthy, address)
		case m.Role == protocol.RolePrimary:
			return address
		default:
			healthy = append(healthy, address)
		}
	}
	switch {
	case slices.Contains(unhealthy, l.address) && len(healthy) > 0: // The node's own disk hangs.
		return healthy[l.moves%len(healthy)]
	case 2*len(unhealthy) > len(roster.Members):
		// This node reports a majority as unhealthy, so it cannot get a primary. Try one of those nodes.
		return unhealthy[l.moves%len(unhealthy)]
	}
	return ""
}

// ask sends a read-only query on the present connection, between two attempts at the pending
// request, if there is one. If that connection ends, the pending request may end with it, and ended
// is then its outcome.
func (l *link) ask(r Request) (answer Outcome, ended *Outcome) {
	out := l.session.Ask(r)
	if out.Answer != nil {
		return *out.Answer, nil
	}
	out, err := l.conn.step(l.session, out.Send, nil)
	if err != nil {
		l.noteError(err)
		out = l.disconnect()
	}
	if out.Drop {
		l.close()
	}
	return *out.Answer, out.Done
}
