package wal_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// A batch that was adopted by its back index must not look like the end of the log when that index
// and every later batch are corrupted (R15).
func TestCorruptionBehindAnEmptyFirstSectorIsDetected(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	mustAppend(t, l, prepare(1, 1, 2000))
	_, torn, size := l.NewestPlace()
	disk.PowerLoss(func(u memdisk.Unsynced) bool { return u.Sector != torn/wal.SectorBytes })

	l, report := open(t, disk, 2)
	require.Len(t, report.Records, 1, "adopted by its back index")
	require.False(t, report.Untrusted(1, true))
	store(t, l, prepare(1, 2, 100))
	_, last, lastSize := l.NewestPlace()
	disk.PowerLoss(memdisk.Nothing)

	require.NoError(t, disk.FlipBits(firstFile, torn+size-1, 1))
	for at := torn + size; at < last+lastSize; at += wal.SectorBytes {
		require.NoError(t, disk.FlipBits(firstFile, at+8, 1))
		require.NoError(t, disk.FlipBits(firstFile, at+wal.SectorBytes-1, 1))
	}
	_, report = open(t, disk, 3)
	require.Len(t, report.Records, 1, "op 2 is lost")
	require.True(t, report.Untrusted(1, true))
}

// withLostWrite returns a disk whose log has lost a synced batch, so that zeros lie before the
// batch behind it.
func withLostWrite(t *testing.T) (disk *memdisk.Disk, behind, end int64) {
	t.Helper()
	disk = memdisk.New(1)
	l, _ := open(t, disk, 1)
	disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		if op.Kind == memdisk.OperationWrite {
			return &memdisk.Fault{Lost: true}
		}
		return nil
	})
	store(t, l, prepare(1, 1, 100))
	disk.Inject(nil)
	store(t, l, prepare(1, 2, 100))
	_, behind, size := l.NewestPlace()
	disk.PowerLoss(memdisk.Nothing)
	return disk, behind, behind + size
}

// Once a boot has found a lost write, no damage to the batches behind it makes the log trusted
// again, although those batches carry the doubt flag (R15).
func TestALostWriteStaysDetectedWhenAllLaterBatchesAreDestroyed(t *testing.T) {
	t.Parallel()
	disk, behind, _ := withLostWrite(t)
	l, report := open(t, disk, 2)
	require.NotZero(t, report.Gap)
	_, last, size := l.NewestPlace()
	disk.PowerLoss(memdisk.Nothing)

	overwrite(t, disk, firstFile, behind, make([]byte, last+size-behind))
	_, report = open(t, disk, 3)
	require.Empty(t, report.Records)
	require.True(t, report.Untrusted(1, true))
}

// A lost write is no clean end if the remains of a later batch lie behind it (R14, R15).
func TestACorruptBatchBehindALostWriteIsDetected(t *testing.T) {
	t.Parallel()
	for name, offsets := range map[string][2]int64{
		"first magic": {0, -1}, "last magic": {8, -128}, "both indexes": {130, -130},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk, behind, end := withLostWrite(t)
			require.NoError(t, disk.FlipBits(firstFile, behind+offsets[0], 1))
			require.NoError(t, disk.FlipBits(firstFile, end+offsets[1], 1))
			_, report := open(t, disk, 2)
			require.Empty(t, report.Records)
			require.True(t, report.Untrusted(1, true))
		})
	}
}
