package socket_test

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/socket"
)

func pair(t *testing.T) (wrapped net.Conn, plain *net.TCPConn) {
	t.Helper()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	defer func() { _ = listener.Close() }()
	dialed, err := net.Dial("tcp", listener.Addr().String())
	require.NoError(t, err)
	plain, err = listener.AcceptTCP()
	require.NoError(t, err)
	t.Cleanup(func() { _, _ = dialed.Close(), plain.Close() })
	return socket.Wrap(dialed), plain
}

// Each write is larger than the socket's buffers.
func TestConcurrentWritesArriveWhole(t *testing.T) {
	t.Parallel()
	const size = 8 << 20
	writer, plain := pair(t)
	var writers sync.WaitGroup
	for letter := range byte(3) {
		writers.Go(func() {
			n, err := writer.Write(bytes.Repeat([]byte{letter}, size))
			assert.NoError(t, err)
			assert.Equal(t, size, n)
		})
	}
	reader, got := socket.Wrap(plain), make([]byte, size)
	for range 3 {
		_, err := io.ReadFull(reader, got)
		require.NoError(t, err)
		require.Equal(t, size, bytes.Count(got, got[:1]))
	}
	writers.Wait()
	require.NoError(t, writer.Close())
	_, err := reader.Read(got)
	require.Equal(t, io.EOF, err)
}

func TestErrorsAreThoseOfPackageNet(t *testing.T) {
	t.Parallel()
	conn, plain := pair(t)
	soon := time.Now().Add(10 * time.Millisecond) //nolint:forbidigo // Sockets have no other clock.
	require.NoError(t, conn.SetDeadline(soon))
	n, err := conn.Write(make([]byte, 64<<20))
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)
	require.Less(t, n, 64<<20)
	_, err = conn.Read(make([]byte, 1))
	require.ErrorIs(t, err, os.ErrDeadlineExceeded)
	require.Regexp(t, "^read tcp ", err.Error())

	require.NoError(t, conn.SetDeadline(time.Time{}))
	require.NoError(t, plain.SetLinger(0))
	require.NoError(t, plain.Close())
	_, err = conn.Read(make([]byte, 1))
	require.ErrorIs(t, err, syscall.ECONNRESET)
	require.NoError(t, conn.Close())
	_, err = conn.Write(make([]byte, 1))
	require.ErrorIs(t, err, net.ErrClosed)
}
