package wal_test

import (
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// R14: the files of a gap are read into the memory in which the batch behind it was found.
func TestAStateRecordBehindAGapOfFilesKeepsItsBytes(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	for range 3 {
		store(t, l, prepare(1, 1, 15_500))
		name, _, bytes := l.NewestPlace()
		for _, at := range []int64{0, bytes - 1} {
			require.NoError(t, disk.FlipBits(path.Join(config(1).Directory, name), at, 1))
		}
	}
	record := wal.Record{Head: wal.Head{Kind: wal.KindState, Group: 1}, Body: []byte("headers")}
	store(t, l, record)
	disk.Kill()
	_, report := open(t, disk, 2)
	require.Len(t, report.Records, 1)
	require.Equal(t, record.Body, report.Records[0].Body)
}
