package wal_test

import (
	"fmt"
	"path"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

const beginningPath = "elsewhere/first"

func recording(boot uint64) wal.Config {
	c := config(boot)
	c.BeginningPath = beginningPath
	return c
}

func openRecording(t *testing.T, disk *memdisk.Disk, boot uint64) (*wal.Log, wal.Report) {
	t.Helper()
	return openWith(t, disk, recording(boot))
}

// fourFiles returns a log that records its beginning, and checkpoints that free three of its files.
func fourFiles(t *testing.T) (*memdisk.Disk, *wal.Log, map[wire.GroupID]wire.Op) {
	t.Helper()
	disk := memdisk.New(1)
	l, _ := openRecording(t, disk, 1)
	head := fillFiles(t, disk, l, 4)
	store(t, l, state(1, head, false))
	return disk, l, map[wire.GroupID]wire.Op{1: head}
}

func liveFiles(t require.TestingT, disk storage.Disk) (files []string) {
	names, err := disk.List(directory)
	require.NoError(t, err)
	for _, name := range names {
		if path.Ext(name) == ".wal" {
			files = append(files, path.Join(directory, name))
		}
	}
	return files
}

// R15: a deleted file must not pass for a released one.
func TestDeletedOldestFilesAreDamageAtEachBoot(t *testing.T) {
	t.Parallel()
	for deleted := 1; deleted <= 3; deleted++ {
		disk, _, _ := fourFiles(t)
		disk.Kill()
		for _, name := range liveFiles(t, disk)[:deleted] {
			require.NoError(t, disk.Remove(name))
		}
		for boot := range uint64(2) {
			l, report := openRecording(t, disk, 2+boot)
			assert.True(t, report.Damaged && l.ShowsDamage())
			assert.EqualValues(t, 1, report.Gap)
			assert.Contains(t, report.Contradiction, "0000000000000001.wal, which is missing")
			disk.Kill()
		}
	}
}

func TestAFileThatIsPutBackIsReadAgain(t *testing.T) {
	t.Parallel()
	disk, _, checkpoints := fourFiles(t)
	disk.Kill()
	oldest := liveFiles(t, disk)[0]
	content := slices.Clone(disk.Contents(oldest, false))
	require.NoError(t, disk.Remove(oldest))
	openRecording(t, disk, 2)
	disk.Kill()

	f, err := disk.Create(oldest)
	require.NoError(t, err)
	_, err = f.WriteAt(content, 0)
	require.NoError(t, err)
	_, report := openRecording(t, disk, 3)
	assert.Zero(t, report.Gap)
	assert.Len(t, report.Records, int(checkpoints[1])+1)
}

func TestWithoutTheRecordTheLowestFileIsTheBeginningAndIsRecorded(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(*memdisk.Disk) error{
		"missing": func(d *memdisk.Disk) error { return d.Remove(beginningPath) },
		"corrupt": func(d *memdisk.Disk) error { return d.FlipBits(beginningPath, 5, 1) },
		"cut":     func(d *memdisk.Disk) error { return d.Tear(beginningPath, 10) },
	} {
		disk, _, _ := fourFiles(t)
		disk.Kill()
		require.NoError(t, lose(disk))
		for boot, damaged := range []bool{false, true} {
			require.NoError(t, disk.Remove(liveFiles(t, disk)[0]))
			_, report := openRecording(t, disk, uint64(2+boot))
			assert.Equal(t, damaged, report.Damaged, name)
			disk.PowerLoss(memdisk.Everything)
		}
	}
}

// The process dies at each operation of a release, and then at each operation of the next boot.
func TestNoCrashInAReleaseLooksLikeALoss(t *testing.T) {
	t.Parallel()
	for inRelease, finished := 0, false; !finished; inRelease++ {
		disk, l, checkpoints := fourFiles(t)
		dieAt(disk, inRelease)
		_, err := l.Release(checkpoints)
		finished = err == nil
		for inBoot, booted := 0, false; !booted; inBoot++ {
			place := fmt.Sprintf("operations %d and %d", inRelease, inBoot)
			copied := disk.Clone(uint64(inBoot))
			copied.Kill()
			dieAt(copied, inBoot)
			_, _, err := wal.Open(copied, recording(2))
			booted = err == nil
			copied.Inject(nil)
			copied.PowerLoss([]memdisk.Survival{memdisk.Nothing, memdisk.Everything}[inBoot%2])
			l, report := openRecording(t, copied, 3)
			require.False(t, report.Damaged, place)
			require.Len(t, liveFiles(t, copied), l.Files(), place)
		}
	}
}

func TestDamageBelowTheRecordIsNoFault(t *testing.T) {
	t.Parallel()
	disk, l, checkpoints := fourFiles(t)
	files := liveFiles(t, disk)
	failNth(disk, memdisk.OperationRename, 1, false)
	_, err := l.Release(checkpoints)
	require.Error(t, err)
	disk.Kill()
	require.NoError(t, disk.Tear(files[0], 100))
	_, report := openRecording(t, disk, 2)
	assert.False(t, report.Damaged)
	assert.Equal(t, files[1:], liveFiles(t, disk))
}

func TestWithoutSpaceForTheRecordTheLogRemovesItAndReleases(t *testing.T) {
	t.Parallel()
	disk, l, checkpoints := fourFiles(t)
	disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		if op.Path == beginningPath && op.Kind == memdisk.OperationWrite {
			return &memdisk.Fault{Err: storage.ErrFull}
		}
		return nil
	})
	assert.Equal(t, 3, release(t, l, checkpoints))
	disk.Inject(nil)
	disk.PowerLoss(memdisk.Nothing)
	_, report := openRecording(t, disk, 2)
	assert.False(t, report.Damaged)
}
