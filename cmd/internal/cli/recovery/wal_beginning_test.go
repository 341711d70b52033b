package recovery_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
)

// Release 0.7.0 releases WAL files without recording where the log begins. A record that survived
// its run would make the next upgrade take those releases for a loss.
func TestTheRecordOfTheFirstBatchSurvivesAReturnToTheLastReleaseWithoutIt(t *testing.T) {
	next, old := drill(t), clitest.BuildRelease(t, "e812be0a")
	const node = 2
	c := startCluster(t, old)
	load := c.startLoad()
	record := filepath.Join(c.dirs[node], "groups/0000000000000000/incoming/wal-first")
	walFiles := func() []string {
		files, err := filepath.Glob(filepath.Join(c.dirs[node], "wal", "*.wal"))
		require.NoError(t, err)
		return files
	}
	for _, program := range []string{next, old, next} {
		c.nodes[node].Stop()
		report, _ := c.runAs(nil, next, "inspect", c.dirs[node])
		assert.NotContains(t, report, "which is missing")
		c.start(node, program)
		c.ready()
		for oldest := walFiles()[0]; walFiles()[0] == oldest || len(walFiles()) < 2; {
			load.advance(50)
		}
		_, err := os.Stat(record)
		assert.Equal(t, program == next, err == nil)
	}
	load.stop()

	c.nodes[node].Kill()
	require.NoError(t, os.Remove(walFiles()[0]))
	c.start(node, next)
	c.nodes[node].AwaitLog("which is missing")
	c.ready()
	c.holds(load.acknowledged())
}
