package wal_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

func TestALogVouchesForItsLastBatchIfItsFileHasRoom(t *testing.T) {
	t.Parallel()
	for bytes, room := range map[int]bool{10: true, 14_800: false} {
		disk := memdisk.New(1)
		l, _ := open(t, disk, 1)
		_, err := l.Append(prepare(1, 1, bytes))
		require.NoError(t, err)
		require.NoError(t, l.WriteSyncMarker())
		assert.Equal(t, 1, l.Files())
		disk.Kill()
		_, report := open(t, disk, 2)
		assert.Equal(t, room, report.Flushed(&report.Records[0]), "%d bytes", bytes)
	}
}
