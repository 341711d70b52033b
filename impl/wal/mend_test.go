package wal_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/storage/memdisk"
	"github.com/viewstamp/viewstamp/impl/wal"
)

// A batch that was adopted by its back index must not look like the end of the log when that index
// and every later batch are corrupted (R15).
func TestCorruptionBehindAnEmptyFirstSectorIsDetected(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	l, _ := open(t, disk, 1)
	_, err := l.Append(prepare(1, 1, 2000))
	require.NoError(t, err)
	_, torn, size := l.NewestPlace()
	disk.PowerLoss(func(u memdisk.Unsynced) bool { return u.Sector != torn/wal.SectorBytes })

	l, report := open(t, disk, 2)
	require.Len(t, report.Records, 1, "adopted by its back index")
	require.False(t, report.InDoubt(1, true))
	store(t, l, prepare(1, 2, 100))
	_, last, lastSize := l.NewestPlace()
	disk.PowerLoss(memdisk.Nothing)

	require.NoError(t, disk.Rot(firstFile, torn+size-1, 1))
	for at := torn + size; at < last+lastSize; at += wal.SectorBytes {
		require.NoError(t, disk.Rot(firstFile, at+8, 1))
		require.NoError(t, disk.Rot(firstFile, at+wal.SectorBytes-1, 1))
	}
	_, report = open(t, disk, 3)
	require.Len(t, report.Records, 1, "op 2 is lost")
	require.True(t, report.InDoubt(1, true))
}
