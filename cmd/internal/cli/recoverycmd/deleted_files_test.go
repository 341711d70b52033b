package recoverycmd_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
)

// irreplaceable matches the paths without which a node may refuse to start.
var irreplaceable = regexp.MustCompile(`^(wal(/.*\.wal)?|groups(/0{16}(/snapshots.*)?)?)$`)

// identity matches the paths without which the peers may take a directory for another one.
var identity = regexp.MustCompile(`^groups/f{16}(/incoming(/directory-2-.*)?)?$`)

// The sweep of internal/drive/diskfaults has no real processes. This test deletes each file and
// each folder of one, also its lock and its roster. It restores the directory after a refusal.
func TestARealNodeRepairsOrRefusesEachDeletedFile(t *testing.T) {
	program := drill(t)
	const node = 2
	c := startCluster(t, program)
	load := c.startLoad()
	load.advance(700) // The partitions then have checkpoints, and the WAL has released a file.
	load.stop()

	var paths []string
	dir := c.dirs[node]
	note := func(name string, _ fs.DirEntry, err error) error {
		paths = append(paths, name)
		return err
	}
	require.NoError(t, fs.WalkDir(os.DirFS(dir), ".", note))
	repaired := 0
	for _, name := range paths[1:] {
		c.nodes[node].Kill()
		saved := filepath.Join(t.TempDir(), "data")
		require.NoError(t, os.CopyFS(saved, os.DirFS(dir)))
		require.NoError(t, os.RemoveAll(filepath.Join(dir, name)))
		c.nodes[node].ClearLog()
		c.start(node, program)
		refuses := func() bool { return strings.Contains(c.nodes[node].Log(), "keep the old directory") }
		require.Eventually(t, func() bool { return spawn.IsReady(c.admins[node]) || refuses() },
			spawn.Patience, 20*time.Millisecond, "without %s", name)
		if !refuses() {
			repaired++
			continue
		}
		if strings.Contains(c.nodes[node].Log(), "a data directory is refused") {
			assert.Regexp(t, identity, name)
			assert.False(t, spawn.IsReady(c.admins[node]), "without %s", name)
			c.nodes[node].Kill()
		} else {
			assert.Regexp(t, irreplaceable, name)
			assert.Equal(t, 1, c.nodes[node].Wait())
		}
		require.NoError(t, os.RemoveAll(dir))
		require.NoError(t, os.Rename(saved, dir))
		c.start(node, program)
		c.ready()
	}
	t.Logf("the node has repaired %d of %d paths", repaired, len(paths)-1)
	c.nodes[0].Kill() // The node is needed for each quorum.
	c.holds(load.acknowledged())
}
