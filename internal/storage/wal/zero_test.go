package wal_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// growingLog is a log with files of 14 MiB.
type growingLog struct {
	*wal.Log
	t      *testing.T
	disk   *memdisk.Disk
	config wal.Config
	head   wire.Op
}

// withNewSpare returns a log whose last append has created a spare.
func withNewSpare(t *testing.T, bodyBytes int) *growingLog {
	t.Helper()
	g := &growingLog{t: t, disk: memdisk.New(1), config: config(1)}
	g.config.FileBytes, g.config.RecordsMax = 14<<20, 16 // A file ends after four records.
	g.Log, _ = openWith(t, g.disk, g.config)
	for range 9 {
		require.Empty(t, g.store(bodyBytes))
	}
	return g
}

// store stores a prepare, and returns the offset and size in MiB of each write to a spare.
func (g *growingLog) store(bodyBytes int) (writes []int64) {
	before := len(g.disk.Operations())
	g.head++
	store(g.t, g.Log, prepare(1, g.head, bodyBytes))
	for _, op := range g.disk.Operations()[before:] {
		if op.Kind == memdisk.OperationWrite && strings.HasSuffix(op.Path, ".spare") {
			writes = append(writes, op.Offset>>20, op.Bytes>>20)
		}
	}
	return writes
}

func (g *growingLog) failSpares(kind memdisk.OperationKind, err error) {
	g.disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		if op.Kind == kind && strings.HasSuffix(op.Path, ".spare") {
			return &memdisk.Fault{Err: err}
		}
		return nil
	})
}

func (g *growingLog) requireSurvivesPowerLoss() {
	g.disk.Inject(nil)
	g.disk.PowerLoss(memdisk.Nothing)
	g.config.Incarnation = config(2).Incarnation
	_, report := openWith(g.t, g.disk, g.config)
	require.False(g.t, report.Damaged, "%s", report)
	require.EqualValues(g.t, g.head, prepares(report))
}

func TestAGrowingLogZeroesItsSpareInSteps(t *testing.T) {
	t.Parallel()
	g := withNewSpare(t, 100)
	for _, want := range [][]int64{{0, 4}, {4, 4}, {8, 4}, {12, 2}, {0, 4}} {
		assert.Equal(t, want, g.store(100))
	}
	g.requireSurvivesPowerLoss()
}

func TestLargeBatchesNeedNoZeroedSpare(t *testing.T) {
	t.Parallel()
	assert.Empty(t, withNewSpare(t, 200<<10).store(100))
}

func TestARemovedSpareIsNotZeroed(t *testing.T) {
	t.Parallel()
	g := withNewSpare(t, 100)
	freed, err := g.MakeRoom()
	require.NoError(t, err)
	require.Positive(t, freed)
	assert.Empty(t, g.store(100))
}

func TestAFullDiskOnlyEndsTheZeroing(t *testing.T) {
	t.Parallel()
	g := withNewSpare(t, 100)
	g.failSpares(memdisk.OperationWrite, storage.ErrFull)
	assert.NotEmpty(t, g.store(100))
	assert.Empty(t, g.store(100))
	g.requireSurvivesPowerLoss()
}

func TestADiskErrorDuringTheZeroingPoisonsTheLog(t *testing.T) {
	t.Parallel()
	for _, kind := range []memdisk.OperationKind{
		memdisk.OperationOpen, memdisk.OperationWrite, memdisk.OperationSync,
	} {
		g := withNewSpare(t, 100)
		g.failSpares(kind, errDisk)
		_, err := g.Append(prepare(1, g.head+1, 100))
		require.ErrorIs(t, err, errDisk, kind)
		require.ErrorIs(t, g.Sync(), wal.ErrPoisoned, kind)
		g.requireSurvivesPowerLoss()
	}
}
