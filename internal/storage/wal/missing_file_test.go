package wal_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage"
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
