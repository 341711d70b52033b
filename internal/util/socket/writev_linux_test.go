package socket_test

import (
	"bytes"
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/socket"
)

func TestWritevWritesInOrderAndNeverWaits(t *testing.T) {
	t.Parallel()
	reader, plain := pair(t)
	raw, err := plain.SyscallConn()
	require.NoError(t, err)
	write := func(parts ...[]byte) (n int) {
		require.NoError(t, raw.Control(func(descriptor uintptr) { n = socket.Writev(descriptor, parts) }))
		return n
	}
	const text = "more parts than the stack has vectors for"
	require.Equal(t, len(text), write(append(bytes.Split([]byte(text), nil), nil)...))
	got := make([]byte, len(text))
	_, err = io.ReadFull(reader, got)
	require.NoError(t, err)
	assert.Equal(t, text, string(got))

	block, last := make([]byte, 1<<20), 1
	for i := 0; i < 1000 && last > 0; i++ {
		last = write(block)
	}
	assert.Zero(t, last, "a full socket takes nothing")
}
