package wal_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestALogVouchesForItsLastBatchIfItsFileHasRoom(t *testing.T) {
	t.Parallel()
	for bytes, room := range map[int]bool{10: true, 14_800: false} {
		disk, l := fresh(t)
		mustAppend(t, l, prepare(1, 1, bytes))
		require.NoError(t, l.WriteSyncMarker())
		assert.Equal(t, 1, l.Files())
		disk.Kill()
		_, report := open(t, disk, 2)
		assert.Equal(t, room, report.Flushed(&report.Records[0]), "%d bytes", bytes)
	}
}
