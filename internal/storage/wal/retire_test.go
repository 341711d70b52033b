package wal_test

import (
	"errors"
	"path"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// R14, R17: the flush of the directory fails as the oldest file goes. Whether the disk has the new
// name is left to its seed.
func TestAReleasedFileDoesNotComeBack(t *testing.T) {
	t.Parallel()
	for seed := range uint64(24) {
		disk := memdisk.New(seed)
		l, covered := releasable(t, disk, 6)
		failNth(disk, memdisk.OperationSyncDir, 1+seed%4, false) // Later files are too many spares.
		_, err := l.Release(covered)
		require.ErrorIs(t, err, errDisk)
		disk.Kill()
		l, _ = open(t, disk, 2)
		require.Positive(t, release(t, l, covered))
		disk.PowerLoss(memdisk.Nothing)
		_, report := open(t, disk, 3)
		require.False(t, report.Damaged, "seed %d: %s", seed, report)
	}
}

// releasable returns a log of so many files, and checkpoints by which all but the last may go.
func releasable(t *testing.T, disk *memdisk.Disk, files int) (*wal.Log, map[wire.GroupID]wire.Op) {
	l, _ := open(t, disk, 1)
	head := fillFiles(t, disk, l, files)
	store(t, l, state(1, head, false))
	return l, map[wire.GroupID]wire.Op{1: head}
}

// failNth lets an operation of a kind fail, the n-th from now, after its effect or instead of it.
func failNth(disk *memdisk.Disk, kind memdisk.OperationKind, n uint64, after bool) {
	disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		if op.Kind == kind {
			if n--; n == 0 {
				return &memdisk.Fault{Err: errDisk, After: after}
			}
		}
		return nil
	})
}

// dieAt lets so many operations succeed, and all later ones fail.
func dieAt(disk *memdisk.Disk, operations int) {
	disk.Inject(func(memdisk.Operation) *memdisk.Fault {
		if operations--; operations < 0 {
			return &memdisk.Fault{Err: errDisk}
		}
		return nil
	})
}

var errDisk = errors.New("the disk fails")

// A power loss brings back a spare that was removed, and the next boot dies at its first rename.
func TestOnlyTheLastFileIsRetiredAgain(t *testing.T) {
	t.Parallel()
	for seed := range uint64(40) {
		disk := memdisk.New(seed)
		l, covered := releasable(t, disk, 7)
		failNth(disk, memdisk.OperationRename, 4, true)
		_, err := l.Release(covered)
		require.ErrorIs(t, err, errDisk)
		disk.PowerLoss(nil)
		failNth(disk, memdisk.OperationRename, 1, true)
		_, _, err = wal.Open(disk, config(2))
		require.ErrorIs(t, err, errDisk)
		disk.Kill()
		_, report := open(t, disk, 3)
		require.False(t, report.Damaged, "seed %d: %s", seed, report)
	}
}

// R14: a death leaves a file without a batch, and a flush of the directory fails in the next boot.
func TestAFileWithoutABatchDoesNotComeBack(t *testing.T) {
	t.Parallel()
	for seed := range uint64(30) {
		disk := memdisk.New(seed)
		l, _ := open(t, disk, 1)
		failNth(disk, memdisk.OperationSyncDir, 1, true)
		_, err := l.Append(prepare(1, 1, 15_500))
		require.ErrorIs(t, err, errDisk)
		disk.Kill()
		failNth(disk, memdisk.OperationSyncDir, 1+seed%3, false)
		_, _, err = wal.Open(disk, config(2))
		require.ErrorIs(t, err, errDisk)
		disk.Kill()
		l, _ = open(t, disk, 3)
		fillFiles(t, disk, l, 4)
		disk.PowerLoss(memdisk.Nothing)
		_, report := open(t, disk, 4)
		require.False(t, report.Damaged, "seed %d: %s", seed, report)
	}
}

// The two reasons for which a boot removes a last file without a batch.
func cutFirstFile(disk *memdisk.Disk) {
	_ = disk.Tear(path.Join(config(1).Directory, "0000000000000001.wal"), 1024)
}
func leaveNoRoom(disk *memdisk.Disk) { disk.Limit(2 * config(1).FileBytes) }

// dropping returns a log whose boot before has died of a flush of the directory in such a removal,
// the first or the second.
func dropping(t *testing.T, disk *memdisk.Disk, reason func(*memdisk.Disk), flush uint64) *wal.Log {
	l, _ := open(t, disk, 1)
	store(t, l, prepare(2, 1, 10))
	store(t, l, prepare(2, 2, 10))
	failNth(disk, memdisk.OperationSyncDir, 1, true)
	_, err := l.Append(prepare(1, 1, 15_500))
	require.ErrorIs(t, err, errDisk)
	disk.Kill()
	reason(disk)
	failNth(disk, memdisk.OperationSyncDir, 2+flush, false)
	_, _, err = wal.Open(disk, config(2))
	require.ErrorIs(t, err, errDisk)
	disk.Kill()
	disk.Limit(0)
	l, _ = open(t, disk, 3)
	return l
}

func TestADroppedFileDoesNotComeBack(t *testing.T) {
	t.Parallel()
	for i, reason := range []func(*memdisk.Disk){cutFirstFile, leaveNoRoom} {
		for seed := range uint64(40) {
			disk := memdisk.New(seed)
			fillFiles(t, disk, dropping(t, disk, reason, 1+seed%2), 4)
			disk.PowerLoss(memdisk.Nothing)
			_, report := open(t, disk, 4)
			assert.False(t, report.Damaged, "reason %d, seed %d: %s", i, seed, report)
		}
	}
}

// A power loss brings back the other name of the file, and the boot dies after its first rename.
func TestAFileThatTheLogHasPassedIsNotDroppedAgain(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		disk := memdisk.New(seed)
		l := dropping(t, disk, cutFirstFile, 2)
		store(t, l, prepare(2, 1, 10))
		store(t, l, prepare(2, 2, 10))
		disk.PowerLoss(memdisk.Nothing)
		failNth(disk, memdisk.OperationRename, 1, true)
		_, _, err := wal.Open(disk, config(4))
		require.ErrorIs(t, err, errDisk)
		names, err := disk.List(config(1).Directory)
		require.NoError(t, err)
		assert.NotContains(t, names, "0000000000000004.wal", "seed %d", seed)
	}
}
