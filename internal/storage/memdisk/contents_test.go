package memdisk_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

func TestAFileIsFlushedOnceNameAndContentAre(t *testing.T) {
	t.Parallel()
	d := memdisk.New(1)
	require.False(t, d.Flushed("a/x"))
	require.Nil(t, d.Contents("a/x", false))
	f := create(t, d, "a/x")
	write(t, f, 0, []byte("one"))
	require.Equal(t, "one", string(d.Contents("a/x", false)))
	require.Nil(t, d.Contents("a/x", true))
	require.NoError(t, f.Sync())
	require.False(t, d.Flushed("a/x"), "its name is not")
	require.NoError(t, d.SyncDir("a"))
	require.True(t, d.Flushed("a/x"))
	write(t, f, 0, []byte("two"))
	require.False(t, d.Flushed("a/x"))
	require.Equal(t, "one", string(d.Contents("a/x", true)))
	require.NoError(t, f.Sync())
	require.NoError(t, d.Rename("a/x", "a/y"))
	require.False(t, d.Flushed("a/y"))
	require.NoError(t, d.SyncDir("a"))
	require.True(t, d.Flushed("a/y"))
}

func TestTheDiskHasWhatWasSyncedWhileItIsWrittenOver(t *testing.T) {
	t.Parallel()
	disk := memdisk.New(1)
	f := create(t, disk, "f")
	require.NoError(t, disk.SyncDir("."))
	write(t, f, 0, []byte("aaaaaaaa"))
	require.NoError(t, f.Sync())
	write(t, f, 0, []byte("bb"))
	require.NoError(t, f.Sync())
	write(t, f, 1, []byte("ccc"))
	write(t, f, 2, []byte("ddd"))
	write(t, f, 7, []byte("ee"))
	require.Equal(t, "bbaaaaaa", string(disk.Contents("f", true)))
	require.Equal(t, "bcdddaaee", string(disk.Contents("f", false)))
}
