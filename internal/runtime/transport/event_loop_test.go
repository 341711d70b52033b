package transport_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
)

// looped is a session that only begins its requests. The test answers them, as an event loop would.
// A frame with a body overlaps others.
type looped struct {
	*echo
	begun chan *begunRequest
}

func newLooped() looped { return looped{newEcho(), make(chan *begunRequest, 100)} }

func (l looped) Begin(_ context.Context, frame []byte, to exchange.Responder) func() {
	r := &begunRequest{frame: frame, to: to}
	to.Watch(r)
	l.begun <- r
	return nil
}

func (looped) Order(frame []byte) exchange.Order {
	if len(frame) > len(request(0)) {
		return exchange.Overlapping
	}
	return exchange.Exclusive
}

func (looped) LoggedIn() bool { return true }

func (l looped) Fork(exchange.Session) exchange.Session { return l }

// next returns the next request that begins.
func (l looped) next(t *testing.T) *begunRequest {
	t.Helper()
	select {
	case r := <-l.begun:
		return r
	case <-time.After(patience):
		require.FailNow(t, "no request begins")
		return nil
	}
}

// none checks that no further request begins for a while.
func (l looped) none(t *testing.T) {
	t.Helper()
	time.Sleep(50 * time.Millisecond)
	require.Empty(t, l.begun)
}

type begunRequest struct {
	frame []byte
	to    exchange.Responder
	once  sync.Once
}

func (r *begunRequest) answer(reply exchange.Reply) {
	r.once.Do(func() {
		if output := r.to.Queue(reply); output != nil {
			output.Flush()
		}
	})
}

func (r *begunRequest) echo() { r.answer(exchange.Reply{Frame: r.frame}) }

func (r *begunRequest) GiveUp() { r.echo() }

func send(t *testing.T, conn net.Conn, frames ...[]byte) {
	t.Helper()
	_, err := conn.Write(slices.Concat(frames...))
	require.NoError(t, err)
}

func expect(t *testing.T, conn net.Conn, frames ...[]byte) {
	t.Helper()
	want := slices.Concat(frames...)
	got := make([]byte, len(want))
	_, err := io.ReadFull(conn, got)
	require.NoError(t, err)
	require.True(t, bytes.Equal(want, got))
}

func TestAConnectionHasAtMost64RequestsInFlight(t *testing.T) {
	t.Parallel()
	session := newLooped()
	server, address := openServer(t, session, transport.ServerLimits{})
	defer server.GiveUp()
	conn := dial(t, address)
	send(t, conn, bytes.Repeat(request(1), 63), request(2), request(3))
	var last *begunRequest
	for range 64 {
		last = session.next(t)
	}
	session.none(t)
	last.echo()
	expect(t, conn, request(2))
	session.next(t).echo()
	expect(t, conn, request(3))
}

func TestAnExclusiveRequestRunsAlone(t *testing.T) {
	t.Parallel()
	session := newLooped()
	_, address := openServer(t, session, transport.ServerLimits{})
	conn, frames := dial(t, address), [][]byte{request(1), request(0), request(0), request(2)}
	send(t, conn, frames...)
	for range frames {
		r := session.next(t)
		session.none(t)
		r.echo()
	}
	expect(t, conn, frames...)
}

// The replies are far larger than the socket's buffers, and the client reads none before all are
// flushed. A flush that waited for the client would therefore never return.
func TestAClientThatDoesNotReadHoldsUpNoFlush(t *testing.T) {
	t.Parallel()
	for _, secure := range []bool{false, true} {
		session := newLooped()
		server, conn := connectTo(t, session, secure)
		send(t, conn, bytes.Repeat(request(1), 16))
		var replies [][]byte
		for i := range 16 {
			reply := bytes.Repeat([]byte{byte(i)}, 100+i%2<<20)
			replies = append(replies, reply)
			session.next(t).answer(exchange.Reply{Frame: reply})
		}
		expect(t, conn, replies...)
		require.NoError(t, server.Shutdown(t.Context()))
		assert.EqualValues(t, 16, server.Stats().Replies)
	}
}

func TestAClientThatNeverReadsLosesItsConnection(t *testing.T) {
	t.Parallel()
	session := newLooped()
	server, address := openServer(t, session, transport.ServerLimits{
		Write: 20 * time.Millisecond,
		Pace:  transport.Pace{Frame: time.Millisecond, BytesPerSecond: 1 << 30},
	})
	send(t, dial(t, address), request(1))
	session.next(t).answer(exchange.Reply{Frame: make([]byte, 32<<20)})
	<-session.closed
	assert.Zero(t, server.Stats().Replies)
	assert.EqualValues(t, 1, server.Stats().Broken)
	assert.Zero(t, server.Stats().MemoryBytes)
}

func TestAServerThatGivesUpAnswersWhatAStoppedLoopHolds(t *testing.T) {
	t.Parallel()
	session := newLooped()
	server, address := openServer(t, session, transport.ServerLimits{})
	conn := dial(t, address)
	send(t, conn, request(1))
	session.next(t)
	server.GiveUp()
	expect(t, conn, request(1))
	require.Equal(t, request(2), roundTrip(t, conn, request(2)), "and those that come later")
}

func TestAClientThatWaitsForAReplyIsNotIdle(t *testing.T) {
	t.Parallel()
	session := newLooped()
	_, address := openServer(t, session, transport.ServerLimits{
		Pace: transport.Pace{Idle: 500 * time.Millisecond},
	})
	conn := dial(t, address)
	send(t, conn, request(1))
	first := session.next(t)
	time.Sleep(700 * time.Millisecond)
	send(t, conn, request(2))
	session.next(t).echo()
	first.echo()
	expect(t, conn, request(2), request(1))
	ended(t, conn)
}

func TestNoRequestBeginsAfterAReplyThatEndsTheConnection(t *testing.T) {
	t.Parallel()
	session := newLooped()
	server, address := openServer(t, session, transport.ServerLimits{})
	conn := dial(t, address)
	send(t, conn, request(0), request(0))
	session.next(t).answer(exchange.Reply{Frame: request(5), Err: errors.New("evicted")})
	expect(t, conn, request(5))
	<-session.closed
	assert.Empty(t, session.begun)
	assert.Zero(t, server.Stats().MemoryBytes)
}

// anonymous is a session whose login never completes.
type anonymous struct{ inOrder }

func (anonymous) LoggedIn() bool { return false }

// A login that the client has replaced on another connection gets no reply from the primary.
func TestAShutdownWaitsForNoLogin(t *testing.T) {
	t.Parallel()
	session := &stubborn{entered: make(chan struct{})}
	server, address := openServer(t, anonymous{inOrder{session}}, transport.ServerLimits{})
	conn := dial(t, address)
	send(t, conn, request(7))
	<-session.entered
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	require.NoError(t, server.Shutdown(ctx))
	require.NoError(t, ctx.Err())
	expect(t, conn, request(7))
}
