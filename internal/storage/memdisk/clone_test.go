package memdisk_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

func TestACloneHasTheSameUnsyncedWritesAndLosesThemAlone(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	file := create(t, disk, "a")
	write(t, file, 0, []byte("old"))
	require.NoError(t, file.Sync())
	require.NoError(t, disk.SyncDir("."))
	write(t, file, 0, []byte("newer"))
	require.NoError(t, disk.Rename("a", "b"))

	lost, kept := disk.Clone(2), disk.Clone(3)
	lost.PowerLoss(memdisk.Nothing)
	kept.PowerLoss(memdisk.Everything)
	assert.Equal(t, "old", string(lost.Contents("a", false)))
	assert.Nil(t, lost.Contents("b", false))
	assert.Equal(t, "newer", string(kept.Contents("b", true)))
	require.NoError(t, kept.FlipBits("b", 0, 1))
	file = open(t, disk.Clone(4), "b")
	write(t, file, 0, []byte("other"))
	disk.Clone(5).Discard()
	assert.Equal(t, "newer", string(disk.Contents("b", false)))
	assert.Equal(t, "old", string(disk.Contents("a", true)))
}
