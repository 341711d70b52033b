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
	file, err := disk.Create("a")
	require.NoError(t, err)
	_, err = file.WriteAt([]byte("old"), 0)
	require.NoError(t, err)
	require.NoError(t, file.Sync())
	require.NoError(t, disk.SyncDir("."))
	_, err = file.WriteAt([]byte("newer"), 0)
	require.NoError(t, err)
	require.NoError(t, disk.Rename("a", "b"))

	lost, kept := disk.Clone(2), disk.Clone(3)
	lost.PowerLoss(memdisk.Nothing)
	kept.PowerLoss(memdisk.Everything)
	assert.Equal(t, "old", string(lost.Contents("a", false)))
	assert.Nil(t, lost.Contents("b", false))
	assert.Equal(t, "newer", string(kept.Contents("b", true)))
	require.NoError(t, kept.FlipBits("b", 0, 1))
	file, err = disk.Clone(4).Open("b")
	require.NoError(t, err)
	_, err = file.WriteAt([]byte("other"), 0)
	require.NoError(t, err)
	disk.Clone(5).Discard()
	assert.Equal(t, "newer", string(disk.Contents("b", false)))
	assert.Equal(t, "old", string(disk.Contents("a", true)))
}
