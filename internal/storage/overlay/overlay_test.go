package overlay_test

import (
	"io/fs"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/overlay"
)

func put(t *testing.T, disk storage.Disk, name, text string) {
	t.Helper()
	require.NoError(t, storage.WriteFile(disk, name, []byte(text)))
}

func get(t *testing.T, disk storage.Disk, name string) string {
	t.Helper()
	content, err := storage.ReadFile(disk, name)
	require.NoError(t, err)
	return string(content)
}

func TestChangesStayAbove(t *testing.T) {
	t.Parallel()
	base := memdisk.New(1)
	for _, name := range []string{"d/a", "d/b", "d/c"} {
		put(t, base, name, "below")
	}
	disk := overlay.New(base)
	f, err := disk.Open("d/a")
	require.NoError(t, err)
	_, err = f.WriteAt([]byte("AB"), 4)
	require.NoError(t, err)
	require.NoError(t, f.Allocate(8))
	require.NoError(t, disk.Rename("d/b", "d/n"))
	require.NoError(t, disk.Remove("d/c"))
	put(t, disk, "d/new", "above")

	assert.Equal(t, "beloAB\x00\x00", get(t, disk, "d/a"))
	assert.Equal(t, "below", get(t, disk, "d/n"))
	names, err := disk.List("d")
	require.NoError(t, err)
	assert.Equal(t, []string{"a", "n", "new"}, names)
	_, err = disk.Open("d/c")
	require.ErrorIs(t, err, fs.ErrNotExist)
	_, err = disk.Create("d/a")
	require.ErrorIs(t, err, fs.ErrExist)
	require.NoError(t, disk.Close())

	names, err = base.List("d")
	require.NoError(t, err)
	assert.Equal(t, []string{"a", "b", "c"}, names)
	assert.Equal(t, "below", get(t, base, "d/a"))
}

// countingBase counts the files of a disk that are open.
type countingBase struct {
	overlay.Base
	open int
}

type countedFile struct {
	storage.File
	base *countingBase
}

func (b *countingBase) Open(name string) (storage.File, error) {
	f, err := b.Base.Open(name)
	if err != nil {
		return nil, err
	}
	b.open++
	return countedFile{f, b}, nil
}

func (f countedFile) Close() error {
	f.base.open--
	return f.File.Close()
}

func TestCloseAlsoClosesRemovedAndReplacedFiles(t *testing.T) {
	t.Parallel()
	files := memdisk.New(1)
	for _, name := range []string{"d/removed", "d/renamed", "d/replaced"} {
		put(t, files, name, name)
	}
	base := &countingBase{Base: files}
	disk := overlay.New(base)
	require.NoError(t, disk.Remove("d/removed"))
	require.Equal(t, "d/replaced", get(t, disk, "d/replaced"))
	require.NoError(t, disk.Rename("d/renamed", "d/replaced"))
	require.Equal(t, 3, base.open)

	require.NoError(t, disk.Close())
	assert.Zero(t, base.open)
}
