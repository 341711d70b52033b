package socket_test

import (
	"crypto/tls"
	"io"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/viewstamp/viewstamp/internal/util/socket"
)

func control(t *testing.T, conn *net.TCPConn, do func(descriptor int)) {
	t.Helper()
	raw, err := conn.SyscallConn()
	require.NoError(t, err)
	require.NoError(t, raw.Control(func(descriptor uintptr) { do(int(descriptor)) }))
}

func TestRetransmitSoonerEnablesLinearTimeouts(t *testing.T) {
	t.Parallel()
	_, conn := pair(t)
	raw, err := conn.SyscallConn()
	require.NoError(t, err)
	socket.RetransmitSooner(raw)
	control(t, conn, func(descriptor int) {
		linear, err := unix.GetsockoptInt(descriptor, unix.IPPROTO_TCP, unix.TCP_THIN_LINEAR_TIMEOUTS)
		if err != nil {
			t.Skipf("this kernel has no linear timeouts: %v", err)
		}
		assert.Equal(t, 1, linear)
		name, err := unix.GetsockoptString(descriptor, unix.IPPROTO_TCP, unix.TCP_CONGESTION)
		require.NoError(t, err)
		assert.NotContains(t, name, "bbr")
	})
}

func TestOnlyATCPConnectionHasARoundTrip(t *testing.T) {
	t.Parallel()
	_, conn := pair(t)
	assert.Positive(t, socket.RoundTripBound(conn))
	assert.Equal(t, socket.RoundTripBound(conn), socket.RoundTripBound(tls.Client(conn, nil)))
	pipe, _ := net.Pipe()
	assert.Zero(t, socket.RoundTripBound(pipe))
}

func TestHasUnreadSeesBytesUntilTheyAreRead(t *testing.T) {
	t.Parallel()
	conn, other := pair(t)
	assert.False(t, socket.HasUnread(conn))
	_, err := other.Write([]byte("a"))
	require.NoError(t, err)
	require.Eventually(t, func() bool { return socket.HasUnread(conn) }, time.Minute, time.Millisecond)
	assert.True(t, socket.HasUnread(tls.Client(conn, nil)))
	_, err = conn.Read(make([]byte, 1))
	require.NoError(t, err)
	assert.False(t, socket.HasUnread(conn))
	require.NoError(t, conn.Close())
	assert.False(t, socket.HasUnread(conn))
}

func TestPacketsCountsWhatTheReceiverDrops(t *testing.T) {
	t.Parallel()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	defer func() { _ = listener.Close() }()
	sender, err := net.Dial("tcp", listener.Addr().String())
	require.NoError(t, err)
	receiver, err := listener.AcceptTCP()
	require.NoError(t, err)
	defer func() { _, _ = sender.Close(), receiver.Close() }()
	before, lost := socket.Packets(sender)
	if before == 0 {
		t.Skip("this kernel does not count delivered packets")
	}
	require.Zero(t, lost)

	// No packet has the highest time to live, so the receiver drops all while it requires that.
	requireTTL := func(ttl int) {
		control(t, receiver, func(descriptor int) {
			require.NoError(t, unix.SetsockoptInt(descriptor, unix.IPPROTO_IP, unix.IP_MINTTL, ttl))
		})
	}
	requireTTL(255)
	_, err = io.WriteString(sender, "text")
	require.NoError(t, err)
	require.Eventually(t, func() bool {
		delivered, lost := socket.Packets(socket.Wrap(sender))
		return delivered == before && lost > 0
	}, time.Minute, 10*time.Millisecond)
	requireTTL(0)
	require.Eventually(t, func() bool {
		delivered, _ := socket.Packets(tls.Client(sender, nil))
		return delivered > before
	}, time.Minute, 10*time.Millisecond)
}
