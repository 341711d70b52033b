package transport_test

import (
	"context"
	"encoding/binary"
	"math/rand/v2"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
)

func TestServerAnswersFramesOfEachSize(t *testing.T) {
	t.Parallel()
	server, address := openServer(t, inOrder{newEcho()}, transport.ServerLimits{})
	conn := dial(t, address)
	for _, body := range []int{0, 1, 1000, 64<<10 - 256, 64 << 10, 1 << 20, 5 << 20} {
		frame := request(body)
		require.Equal(t, frame, roundTrip(t, conn, frame))
	}
	assert.Equal(t, uint64(7), server.Stats().Requests)
	assert.Zero(t, server.Stats().MemoryBytes, "all memory is given back")
}

// An end in the middle of a frame, at each kind of place, costs that connection alone.
func TestServerSurvivesTruncatedFrames(t *testing.T) {
	t.Parallel()
	session := newEcho()
	server, address := openServer(t, inOrder{session}, transport.ServerLimits{})
	other := dial(t, address)
	frame := request(200_000)
	for _, n := range []int{0, 1, 47, 255, 256, 257, 65_536, len(frame) - 1} {
		conn := dial(t, address)
		send(t, conn, frame[:n])
		require.NoError(t, conn.Close())
		<-session.closed
		require.Equal(t, request(3), roundTrip(t, other, request(3)))
	}
	assert.Equal(t, uint64(7), server.Stats().Broken, "all but the one that sent nothing")
	assert.Zero(t, server.Stats().MemoryBytes)
}

func TestServerSurvivesRandomBytes(t *testing.T) {
	t.Parallel()
	session := newEcho()
	server, address := openServer(t, inOrder{session}, transport.ServerLimits{FrameBytes: 1 << 20})
	other := dial(t, address)
	random := rand.New(rand.NewPCG(1, 2))
	for range 50 {
		noise := make([]byte, 1+random.IntN(2000))
		for i := range noise {
			noise[i] = byte(random.Uint32())
		}
		conn := dial(t, address)
		send(t, conn, noise)
		require.NoError(t, conn.(*net.TCPConn).CloseWrite())
		ended(t, conn)
		<-session.closed
	}
	require.Equal(t, request(3), roundTrip(t, other, request(3)))
	assert.Zero(t, server.Stats().MemoryBytes)
}

// A size above the limit is answered and takes no memory, whatever the header declares.
func TestServerRefusesOversizeDeclarations(t *testing.T) {
	t.Parallel()
	for name, declared := range map[string]uint32{
		"one byte too many":   1<<20 + 1,
		"all that a u32 says": 1<<32 - 1,
		"less than a header":  255,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			session := newEcho()
			server, address := openServer(t, inOrder{session}, transport.ServerLimits{FrameBytes: 1 << 20})
			conn := dial(t, address)
			header := request(0)
			binary.LittleEndian.PutUint32(header[48:], declared)
			answer := roundTrip(t, conn, header)
			assert.Equal(t, byte(transport.RefusedSize), answer[61])
			require.NoError(t, conn.(*net.TCPConn).CloseWrite())
			ended(t, conn)
			<-session.closed
			assert.Equal(t, uint64(1), server.Stats().Refused[transport.RefusedSize])
		})
	}
}

// Who begins a frame has to go on with it. Nobody else waits for that.
func TestServerEndsSlowSenders(t *testing.T) {
	t.Parallel()
	session := newEcho()
	server, address := openServer(t, inOrder{session}, transport.ServerLimits{
		Pace: transport.Pace{Frame: 50 * time.Millisecond, BytesPerSecond: 1 << 30},
	})
	slow, other := dial(t, address), dial(t, address)
	send(t, slow, request(100)[:300])
	require.Equal(t, request(3), roundTrip(t, other, request(3)))
	ended(t, slow)
	assert.Equal(t, uint64(1), server.Stats().Broken)
	require.Equal(t, request(3), roundTrip(t, other, request(3)))
}

func TestServerEndsIdleConnections(t *testing.T) {
	t.Parallel()
	_, address := openServer(t, inOrder{newEcho()}, transport.ServerLimits{
		Pace: transport.Pace{Idle: 20 * time.Millisecond},
	})
	ended(t, dial(t, address))
}

// Declared sizes take no memory, bytes that arrive do, and where there is none left the
// request is refused and the connection goes on.
func TestServerBoundsMemory(t *testing.T) {
	t.Parallel()
	session := newEcho()
	server, address := openServer(t, inOrder{session}, transport.ServerLimits{
		FrameBytes: 8 << 20, MemoryBytes: 1 << 20,
	})
	idle := make([]net.Conn, 15)
	for i := range idle { // 15 frames of 8 MiB are declared, and hold 64 KiB each.
		idle[i] = dial(t, address)
		send(t, idle[i], request(8<<20 - 256)[:1000])
	}
	eventually(t, func() bool { return server.Stats().MemoryBytes == 15*64<<10 })
	conn := dial(t, address)
	frame := request(2 << 20)
	send(t, conn, frame)
	answer := make([]byte, wire.HeaderBytes)
	_, err := conn.Read(answer)
	require.NoError(t, err)
	assert.Equal(t, byte(transport.RefusedMemory), answer[61])
	require.Equal(t, request(1000), roundTrip(t, conn, request(1000)), "a small one fits")
	assert.LessOrEqual(t, server.Stats().MemoryBytes, int64(1<<20))
}

func TestServerHoldsAThousandIdleConnections(t *testing.T) {
	t.Parallel()
	server, address := openServer(t, inOrder{newEcho()}, transport.ServerLimits{Connections: 1001})
	for range 1000 {
		dial(t, address)
	}
	conn := dial(t, address)
	require.Equal(t, request(3), roundTrip(t, conn, request(3)))
	assert.Equal(t, 1001, server.Stats().Connections)
	assert.Zero(t, server.Stats().MemoryBytes, "idle connections hold no frames")
	ended(t, dial(t, address))
	assert.Equal(t, uint64(1), server.Stats().TurnedAway)
	require.Equal(t, request(3), roundTrip(t, conn, request(3)))
}

// stubborn holds each request until it is told to answer.
type stubborn struct{ entered, release chan struct{} }

func (s *stubborn) Serve(ctx context.Context, frame []byte) ([]byte, error) {
	s.entered <- struct{}{}
	select {
	case <-s.release:
	case <-ctx.Done():
	}
	return frame, nil
}
func (s *stubborn) Refuse([]byte, transport.Refusal) []byte { return nil }
func (s *stubborn) Close()                                  {}

// enter waits until so many further requests have begun.
func (s *stubborn) enter(t *testing.T, requests int) {
	t.Helper()
	for range requests {
		select {
		case <-s.entered:
		case <-time.After(patience):
			require.FailNow(t, "a request waits for the one before it")
		}
	}
}

// Shutting down answers what is under way and ends what waits.
func TestServerShutsDownGracefully(t *testing.T) {
	t.Parallel()
	session := &stubborn{entered: make(chan struct{}), release: make(chan struct{})}
	server, address := openServer(t, inOrder{session}, transport.ServerLimits{})
	idle, busy := dial(t, address), dial(t, address)
	send(t, busy, request(7))
	<-session.entered
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	down := make(chan error)
	go func() { down <- server.Shutdown(ctx) }()
	ended(t, idle)
	close(session.release)
	expect(t, busy, request(7))
	ended(t, busy)
	require.NoError(t, <-down)
	_, err := net.Dial("tcp", address)
	assert.Error(t, err, "nobody listens any more")
}

// A request that is never answered does not keep the process alive beyond the limit.
func TestServerShutdownIsBounded(t *testing.T) {
	t.Parallel()
	session := &stubborn{entered: make(chan struct{}), release: make(chan struct{})}
	server, address := openServer(t, inOrder{session}, transport.ServerLimits{})
	busy := dial(t, address)
	send(t, busy, request(7))
	<-session.entered
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Millisecond)
	defer cancel()
	require.NoError(t, server.Shutdown(ctx))
}

func TestASlowRequestDoesNotHoldUpAConnectionThatHasPipelined(t *testing.T) {
	t.Parallel()
	session := &stubborn{entered: make(chan struct{}, 8), release: make(chan struct{}, 8)}
	defer close(session.release)
	_, address := openServer(t, overlapping{inOrder{session}}, transport.ServerLimits{})
	conn, small := dial(t, address), request(1)
	earlier := slices.Concat(small, small, request(0)) // The last one waits until no other runs.
	send(t, conn, earlier)
	for range 3 {
		<-session.entered
		session.release <- struct{}{}
	}
	expect(t, conn, earlier)
	for range 2 {
		send(t, conn, small)
		session.enter(t, 1)
	}
}

func TestServerOverlapsPipelinedRequests(t *testing.T) {
	t.Parallel()
	session := &stubborn{entered: make(chan struct{}, 8), release: make(chan struct{})}
	server, address := openServer(t, overlapping{inOrder{session}}, transport.ServerLimits{})
	conn, large := dial(t, address), request(5000)
	answer := func(frame []byte) {
		session.release <- struct{}{}
		expect(t, conn, frame)
	}
	send(t, conn, large, large, request(0), large, large)
	session.enter(t, 2)
	answer(large)
	assert.Empty(t, session.entered, "another kind of request waits for those in flight")
	answer(large)
	session.enter(t, 1)
	answer(request(0))
	session.enter(t, 2)

	down := make(chan error)
	go func() { down <- server.Shutdown(t.Context()) }()
	answer(large)
	answer(large)
	ended(t, conn)
	require.NoError(t, <-down)
}
