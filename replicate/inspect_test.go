package replicate_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/inspect"
)

func inspected(t *testing.T, directory string) inspect.Report {
	t.Helper()
	report, err := inspect.Directory(directory, wire.ClusterID{})
	require.NoError(t, err)
	require.NotNil(t, report.Library)
	require.False(t, report.Log.Damaged)
	return report
}

// submitAndClose leaves a checkpoint with one command. A result reaches its caller before the node
// counts the op as executed, and Close covers only such ops. A read waits for that.
func (c *cluster[M]) submitAndClose() {
	c.submit(0, "")
	c.read(0, func(M) {})
	require.NoError(c.t, c.nodes[0].Close())
}

func TestInspectVerifiesTheSnapshotOfAMachineInMemory(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, newCounter)
		c.submitAndClose()
		directory := c.configs[0].Dir
		report := inspected(t, directory)
		assert.False(t, report.Refused())
		assert.Equal(t, inspect.Library{FeatureLevel: 5, StateBytes: 12}, *report.Library)

		for _, pattern := range []string{"*.state", "*.snapshot"} {
			files, _ := filepath.Glob(filepath.Join(directory, "groups", "*", "*", pattern))
			require.NotEmpty(t, files)
			for _, file := range files {
				require.NoError(t, os.Truncate(file, 3))
			}
			refusal := inspected(t, directory).Groups[0].Refused
			assert.Contains(t, refusal, pattern[1:])
			assert.Contains(t, refusal, "Replace a lost disk")
		}
	})
}

func TestInspectReadsTheDirectoryOfAMachineOnDisk(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		files := new(volume)
		c := started(t, 1, files.open)
		c.submitAndClose()
		directory := c.configs[0].Dir
		report := inspected(t, directory)
		assert.False(t, report.Refused())
		assert.Equal(t, inspect.Library{FeatureLevel: 5, Durable: true, Index: files.Index},
			*report.Library)

		markDiverged(t, c.configs[0])
		assert.Contains(t, inspected(t, directory).Groups[0].Refused, "set-aside/diverged")
	})
}
