package superblock_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// On the operating system, with what people and other programs leave in a directory. Each
// is one clear line, and nothing is changed.
func TestBadDirectories(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		make func(t *testing.T, dir string)
		want string
	}{
		"a file of something else": {func(t *testing.T, dir string) {
			require.NoError(t, os.WriteFile(dir+"/superblock.a", []byte("hello"), 0o600))
		}, "superblock node/superblock.a cannot be trusted (foreign), and there is no valid copy: " +
			"restore both files from one copy, or give this replica an empty directory with " +
			"'viewstamp format --replace'; " + advice.KeepDirectory},
		"files, and no superblock": {func(t *testing.T, dir string) {
			require.NoError(t, os.WriteFile(dir+"/notes", []byte("hello"), 0o600))
		}, "no superblock, although node has files: expected a directory that " +
			"'viewstamp format' made; if the superblock is lost, give this replica an empty " +
			"directory with " +
			"'viewstamp format --replace'; " + advice.KeepDirectory},
		"a newer version": {func(t *testing.T, dir string) {
			require.NoError(t, os.WriteFile(dir+"/superblock.a", newer(t), 0o600))
		}, "superblock node/superblock.a has version 3, expected 1 or 2: start the program that " +
			"wrote it"},
		"another cluster": {func(t *testing.T, dir string) {
			b := image(t, 0)
			require.NoError(t, os.WriteFile(dir+"/superblock.a", b, 0o600))
		}, "superblock in node belongs to cluster 0f0e0d0c0b0a09080706050403020100, " +
			"expected 00000000000000000000000000000009"},
		"a loop of links": {func(t *testing.T, dir string) {
			require.NoError(t, os.Symlink("superblock.b", dir+"/superblock.a"))
			require.NoError(t, os.Symlink("superblock.a", dir+"/superblock.b"))
		}, "open superblock: open node/superblock.a: not a regular file: L---------"},
		"a link to another place": {func(t *testing.T, dir string) {
			require.NoError(t, os.WriteFile(filepath.Dir(dir)+"/real", image(t, 0), 0o600))
			require.NoError(t, os.Symlink("../real", dir+"/superblock.a"))
		}, "open superblock: open node/superblock.a: not a regular file: L---------"},
		"a directory in place of the file": {func(t *testing.T, dir string) {
			require.NoError(t, os.Mkdir(dir+"/superblock.b", 0o700))
		}, "open superblock: open node/superblock.b: not a regular file: d---------"},
		"a file that we may not read": {func(t *testing.T, dir string) {
			if os.Getuid() == 0 {
				t.Skip("root may read everything; TestADiskThatRefuses has the same in memory")
			}
			require.NoError(t, os.WriteFile(dir+"/superblock.a", image(t, 0), 0o000))
		}, "open superblock: open node/superblock.a: openat superblock.a: permission denied"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			root := t.TempDir()
			require.NoError(t, os.Mkdir(root+"/node", 0o755))
			tc.make(t, root+"/node")
			before := tree(t, root)
			disk, err := storage.OpenDirectory(root)
			require.NoError(t, err)
			_, err = superblock.Open(disk, "node", wire.ClusterID{Lo: 9})
			require.EqualError(t, err, tc.want)
			_, err = superblock.Format(disk, "node", wire.ClusterID{Lo: 9})
			require.Error(t, err)
			require.NoError(t, disk.Close())
			assert.Equal(t, before, tree(t, root))
		})
	}
}

// tree is all that lies below a directory.
func tree(t *testing.T, root string) map[string]string {
	files := map[string]string{}
	require.NoError(t, filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		content := ""
		if info.Mode().IsRegular() {
			b, err := os.ReadFile(name)
			if err != nil {
				return err
			}
			content = string(b)
		}
		files[name] = fmt.Sprint(info.Mode(), info.ModTime(), content)
		return nil
	}))
	return files
}
