package wal_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// rebooted opens the log under a kernel that no other boot has.
func rebooted(t *testing.T, disk *memdisk.Disk, boot uint64) (*wal.Log, wal.Report) {
	t.Helper()
	disk.PowerLoss(memdisk.Nothing)
	c := config(boot)
	c.Kernel = wire.Uint128{Hi: boot}
	return openWith(t, disk, c)
}

func TestASealedLogIsTrustedAfterAReboot(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	for boot := uint64(2); boot <= 3; boot++ {
		mustAppend(t, l, prepare(1, wire.Op(boot-1), 100))
		require.NoError(t, l.MarkCleanShutdown())
		var report wal.Report
		l, report = rebooted(t, disk, boot)
		require.Len(t, report.Records, int(boot-1))
		require.False(t, report.Untrusted(1, false))
	}
	l, report := rebooted(t, disk, 4)
	require.True(t, report.Untrusted(1, false), "the last boot was not sealed")
	require.NoError(t, l.MarkCleanShutdown())
	_, report = rebooted(t, disk, 5)
	require.True(t, report.Untrusted(1, false), "a seal does not make up for an earlier loss")
}

// A copy-on-write file system can refuse to overwrite allocated space, after any part of the write.
func TestAnOverwriteWithoutSpaceIsAFullLog(t *testing.T) {
	t.Parallel()
	for _, written := range []int{0, wal.SectorBytes, 1 << 20} {
		disk, l := fresh(t)
		first, retried := prepare(1, 1, 3000), prepare(1, 2, 15_000) // The retry needs a new file.
		store(t, l, first)
		refused := false
		disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
			if op.Kind != memdisk.OperationWrite || refused {
				return nil
			}
			refused = true
			return &memdisk.Fault{Err: storage.ErrFull, Bytes: written}
		})
		_, err := l.Append(prepare(2, 1, 2000))
		require.ErrorIs(t, err, wal.ErrFull)
		store(t, l, retried)
		disk.PowerLoss(memdisk.Everything)
		l, report := open(t, disk, 2)
		requireHolds(t, l, report, first, retried)
		require.False(t, report.Damaged)
	}
}
