package wal_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/storage/witness"
)

// secondBatchEnd is where the boot's batch and that of one small prepare end.
const secondBatchEnd = 2048

// shortenFirstFile durably truncates the first file after its second batch.
func shortenFirstFile(t *testing.T, disk *memdisk.Disk) {
	t.Helper()
	f, err := disk.Open(firstFile)
	require.NoError(t, err)
	require.NoError(t, multierr.Combine(f.Truncate(secondBatchEnd), f.Sync(), f.Close()))
}

// zeroFirstFile does the same with zeros, so that the file keeps its size.
func zeroFirstFile(t *testing.T, disk *memdisk.Disk) {
	t.Helper()
	f, err := disk.Open(firstFile)
	require.NoError(t, err)
	_, err = f.WriteAt(make([]byte, config(1).FileBytes-secondBatchEnd), secondBatchEnd)
	require.NoError(t, multierr.Combine(err, f.Sync(), f.Close()))
}

// withEmptySecondFile returns a disk whose first file is full and synced. A power loss has taken
// the only batch of the second file, and has set the witness back.
func withEmptySecondFile(t *testing.T) *memdisk.Disk {
	t.Helper()
	disk := memdisk.New(1)
	l, _, err := witness.OpenLog(disk, config(1), nil)
	require.NoError(t, err)
	w := witness.New(disk, l)
	require.NoError(t, w.Update(true))
	for op := range wire.Op(15) {
		store(t, l, prepare(1, op+1, 317))
		require.NoError(t, w.Update(false))
	}
	mustAppend(t, l, prepare(1, 16, 317))
	disk.PowerLoss(memdisk.Nothing)
	return disk
}

// R15: the name of the second file shows how far the first one was synced.
func TestALogThatEndsBelowAnEmptyFileIsUntrusted(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		fault func(*testing.T, *memdisk.Disk)
		lost  bool
	}{
		"no fault":  {func(*testing.T, *memdisk.Disk) {}, false},
		"cut short": {shortenFirstFile, true},
		"zeroed":    {zeroFirstFile, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk := withEmptySecondFile(t)
			tc.fault(t, disk)
			_, report, err := witness.OpenLog(disk, config(2), nil)
			require.NoError(t, err)
			assert.Equal(t, tc.lost, report.Untrusted(1, true), "%s", report)
			assert.Equal(t, tc.lost, report.Contradiction != "", report.Contradiction)
		})
	}
}

// R15: a boot erases the evidence only after it has recorded the damage.
func TestALogThatWasCutStaysUntrustedAfterACrashInItsBoot(t *testing.T) {
	t.Parallel()
	withOneFile := func(t *testing.T) *memdisk.Disk {
		disk, l := withThreeOps(t)
		require.NoError(t, l.Close())
		return disk
	}
	for _, prepared := range []func(*testing.T) *memdisk.Disk{withOneFile, withEmptySecondFile} {
		for allowed, booted := 0, false; !booted; allowed++ {
			disk := prepared(t)
			shortenFirstFile(t, disk)
			dieAt(disk, allowed)
			_, _, err := wal.Open(disk, config(2))
			booted = err == nil
			disk.Inject(nil)
			disk.Kill()
			_, report := open(t, disk, 3)
			require.True(t, report.Untrusted(1, true), "crash after %d operations: %s", allowed, report)
		}
	}
}

func TestACorruptBodyLeavesTheOtherRecordsOfItsBatch(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	corrupt, last := prepare(1, 2, 2000), state(2, 4, false)
	store(t, l, prepare(1, 1, 317), corrupt, last)
	store(t, l, prepare(1, 3, 317))
	require.NoError(t, l.Close())
	flip(1024+2000)(t, disk)
	_, report := open(t, disk, 2)
	assert.True(t, report.Records[0].Present)
	assert.False(t, report.Records[1].Present)
	assert.Equal(t, corrupt.Body[:wire.HeaderBytes], report.Records[1].Remains)
	assert.Equal(t, string(last.Body), string(report.Records[2].Body))
}

func TestALogResumesAtABatchThatHasOnlyItsBackIndex(t *testing.T) {
	t.Parallel()
	disk, l := withThreeOps(t)
	require.NoError(t, l.Close())
	flip(2048, 3072-10, 3072)(t, disk) // Op 2 loses both indexes, and op 3 its front one.
	l, report := open(t, disk, 2)
	_, err := l.Read(1, prepare(1, 3, 317).ID())
	require.NoError(t, err, report.String())
}
