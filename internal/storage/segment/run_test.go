package segment

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// batchesOf returns consecutive batches with random bodies of these sizes, each in two parts.
func batchesOf(sizes ...int) (all []Batch) {
	random := rand.NewChaCha8([32]byte{}) //nolint:forbidigo // Its seed is fixed.
	for i, size := range sizes {
		body := make([]byte, size)
		_, _ = random.Read(body)
		all = append(all, Batch{
			Op: 1, Offset: uint64(i), Messages: 1, Body: body[:size/3], Rest: body[size/3:],
		})
	}
	return all
}

// appendRest appends the batches that the store does not have yet.
func appendRest(s *Store, batches []Batch) error {
	return s.Update(func(l *Log) (err error) {
		for err == nil && l.mark.Next < uint64(len(batches)) {
			_, err = l.AppendRun(batches[l.mark.Next:])
		}
		return err
	})
}

func requireBodies(t *testing.T, s *Store, batches []Batch) {
	t.Helper()
	n := 0
	require.NoError(t, s.View().From(0, func(b Batch) bool {
		want := batches[n]
		require.True(t, bytes.Equal(append(bytes.Clone(want.Body), want.Rest...), b.Body), "batch %d", n)
		n++
		return true
	}))
	require.Equal(t, len(batches), n)
}

// The runs begin and end on a page boundary and off it, fill the memory, and cross a segment's end.
func TestDirectRunsAreReadBack(t *testing.T) {
	t.Parallel()
	disk, err := storage.OpenDirectory(t.TempDir())
	require.NoError(t, err)
	defer func() { require.NoError(t, disk.Close()) }()
	s := NewStore(disk, Config{Directory: "p", Group: 1, SegmentBytes: 8 << 20, IndexBytes: 4096})
	s.Unread.Store(true)
	batches := batchesOf(directMinBytes-BatchHeaderBytes, 600_001, 7, 100, 3<<20, 1<<20, 9, 5<<20)
	for _, end := range []int{1, 2, 3, 6, 8} {
		require.NoError(t, appendRest(s, batches[:end]))
		requireBodies(t, s, batches[:end])
	}
	require.Len(t, s.View().segments, 2)
}

// The disk fills in the first partial page, in the whole pages, or in the last partial page.
func TestADirectRunOnAFullDiskIsUndone(t *testing.T) {
	t.Parallel()
	batches := batchesOf(100, directMinBytes+2000)
	for _, limit := range []int64{1024, 100_000, directMinBytes + 512} {
		disk := memdisk.New(1)
		s := NewStore(disk, DefaultConfig("p", 1))
		s.Unread.Store(true)
		require.NoError(t, appendRest(s, batches[:1]))
		disk.Limit(limit)
		require.ErrorIs(t, appendRest(s, batches), storage.ErrFull)
		require.Len(t, disk.Contents("p/"+logName(0), false), BatchHeaderBytes+100)
		disk.Limit(1 << 30)
		require.NoError(t, appendRest(s, batches))
		requireBodies(t, s, batches)
	}
}
