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
		f, err := d.Create("a/x")
		require.NoError(t, err)
		_, err = f.WriteAt([]byte{0}, size-1)
		require.NoError(t, err)
		require.Equal(t, make([]byte, size), d.Contents("a/x", false))
		_, err = f.WriteAt(bytes.Repeat([]byte{1}, size), 0)
		require.NoError(t, err)

		d.Discard()
		require.ErrorIs(t, f.Sync(), memdisk.ErrKilled)
		require.Nil(t, d.Contents("a/x", false))
	}
}
