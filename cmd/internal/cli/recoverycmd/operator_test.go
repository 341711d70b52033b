package recoverycmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
)

func (c *cluster) killAll() {
	for _, node := range c.nodes {
		node.Kill()
	}
}

func (c *cluster) awaitLog(i int, text string) {
	c.t.Helper()
	spawn.Eventually(c.t, "the log has "+text, func() bool {
		return strings.Contains(c.nodes[i].Log(), text)
	})
}

func TestADeclaredCopyShowsInStatusAndHeals(t *testing.T) {
	program := drill(t)
	c := startCluster(t, program)
	saved := filepath.Join(t.TempDir(), "data")
	c.refused("another process uses it", "declare-copy", c.dirs[1])
	c.killAll()
	require.NoError(t, os.CopyFS(saved, os.DirFS(c.dirs[1])))
	c.start(0, program)
	c.start(1, program)
	c.ready()
	load := c.startLoad()
	load.stop()
	c.nodes[0].Kill()
	c.nodes[1].Kill()

	c.dirs[1] = saved
	c.must("declare-copy", saved)
	assert.Contains(t, c.must("inspect", saved), "old copy")
	c.refused("MAY BE LOST", "rebuild", "--from", saved, "--from", c.dirs[2], "new")
	c.start(1, program)
	c.start(2, program)
	c.awaitLog(1, "have reported their views")
	c.refused("the data directory is an old copy", "status", c.admins[1], c.admins[2])
	assert.Equal(t, []int{0}, c.awaitVerdict("start").Next.Nodes)
	c.start(0, program)
	c.awaitVerdict("nothing")
	c.holds(load.acknowledged())
}

func TestNoViewStartsWhileEachVoterLacksAFileOfItsWAL(t *testing.T) {
	program := drill(t)
	c := startCluster(t, program)
	load := c.startLoad()
	filesOf := func(i int) []string {
		files, err := filepath.Glob(filepath.Join(c.dirs[i], "wal", "*.wal"))
		require.NoError(t, err)
		return files
	}
	for len(filesOf(0)) < 2 || len(filesOf(1)) < 2 || len(filesOf(2)) < 2 {
		load.advance(10)
	}
	load.stop()
	c.killAll()
	var oldest [3]string
	aside := func(i int) string { return c.dirs[i] + ".wal" }
	for i := range 3 {
		oldest[i] = filesOf(i)[0]
		require.NoError(t, os.Rename(oldest[i], aside(i)))
		c.start(i, program)
	}
	c.awaitLog(0, "every voter")
	c.refused("every voter has lost synced writes", append([]string{"status"}, c.admins...)...)
	assert.Equal(t, []int{0, 1, 2}, c.awaitVerdict("rebuild").Next.Nodes)

	c.killAll()
	for i := range 3 {
		require.NoError(t, os.Rename(aside(i), oldest[i]))
	}
	report := c.must("rebuild", "--yes", "--from", c.dirs[0], "--from", c.dirs[1], "--from", c.dirs[2],
		"new0", "new1", "new2")
	assert.NotContains(t, report, "; LOST")
}
