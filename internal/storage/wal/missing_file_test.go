package wal_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

func TestAMissingFileInTheMiddleIsProofButCorruptionIsNot(t *testing.T) {
	t.Parallel()
	for _, isDeleted := range []bool{true, false} {
		for file := 1; file <= 2; file++ {
			disk, _, _ := fourFiles(t)
			disk.Kill()
			name := liveFiles(t, disk)[file]
			require.NoError(t, disk.Remove(name))
			if !isDeleted {
				require.NoError(t, storage.WriteFile(disk, name, bytes.Repeat([]byte{0xAB}, 4096)))
			}
			_, report := openRecording(t, disk, 2)
			assert.True(t, report.Damaged)
			assert.Equal(t, isDeleted, report.LostWrites, "file %d", file)
		}
	}
}

// Each boot in between appends a batch, which may have the number of a missing one.
func TestAnyFileThatComesBackGivesAllItsRecords(t *testing.T) {
	t.Parallel()
	for file := range 4 {
		for boots := range uint64(4) {
			disk, _, checkpoints := fourFiles(t)
			disk.Kill()
			name := liveFiles(t, disk)[file]
			content := slices.Clone(disk.Contents(name, false))
			require.NoError(t, disk.Remove(name))
			for boot := range boots {
				openRecording(t, disk, 2+boot)
				disk.Kill()
			}
			require.NoError(t, storage.WriteFile(disk, name, content))
			for boot := range uint64(2) {
				_, report := openRecording(t, disk, 10+boot)
				require.Len(t, report.Records, int(checkpoints[1])+1, "file %d, %d boots", file, boots)
				disk.Kill()
			}
		}
	}
}

func TestALogStaysUntrustedIfOnlyOneOfTwoFilesComesBack(t *testing.T) {
	t.Parallel()
	for failing, booted := 0, false; !booted; failing++ {
		disk, _, _ := fourFiles(t)
		disk.Kill()
		files := liveFiles(t, disk)
		content := slices.Clone(disk.Contents(files[2], false))
		require.NoError(t, multierr.Combine(disk.Remove(files[2]), disk.Remove(files[3])))
		lostEnd := func(wal.Sequence, *wal.Report) (string, error) { return "the witness is ahead", nil }
		_, _, err := wal.OpenChecked(disk, recording(2), lostEnd)
		require.NoError(t, err)
		disk.Kill()
		require.NoError(t, storage.WriteFile(disk, files[2], content))
		dieAt(disk, failing)
		_, _, err = wal.Open(disk, recording(3))
		booted = err == nil
		disk.Inject(nil)
		disk.Kill()
		_, report := openRecording(t, disk, 4)
		require.True(t, report.Untrusted(1, true), "operation %d", failing)
	}
}
