package memdisk_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

func TestNothingShowsOfADiskThatWasDiscarded(t *testing.T) {
	t.Parallel()
	const size = 32 << 10
	for seed := range uint64(8) {
		d := memdisk.New(seed)
		f := create(t, d, "a/x")
		write(t, f, size-1, []byte{0})
		require.Equal(t, make([]byte, size), d.Contents("a/x", false))
		write(t, f, 0, bytes.Repeat([]byte{1}, size))

		d.Discard()
		require.ErrorIs(t, f.Sync(), memdisk.ErrKilled)
		require.Nil(t, d.Contents("a/x", false))
	}
}
