package replicate_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// existing returns a database that has rows, and that no command has written.
func existing() *volume { return &volume{ledger: ledger{Count: 1000}} }

func rowsAt(c *cluster[onDisk], i int) (rows int) {
	c.t.Helper()
	c.read(i, func(d onDisk) { rows = d.Count })
	return rows
}

func TestAddedNodeGetsTheRowsOfAnExistingDatabase(t *testing.T) {
	t.Parallel()
	for _, commands := range []int{0, 5} {
		c := started(t, 1, existing().open)
		for range commands {
			c.submit(0, "")
		}
		add := func(address string) error { return c.nodes[0].AddMember(c.ctx, address) }
		added := c.join(0, new(volume).open, add)
		assert.Equal(t, 1000+commands, rowsAt(c, added))
	}
}

func TestReplacedDiskGetsTheRowsThatAllFoundersBeganWith(t *testing.T) {
	t.Parallel()
	c := formatted[onDisk](t, 3)
	for i := range c.nodes {
		c.open(i, existing().open)
	}
	c.submit(0, "")
	c.awaitCheckpoints(0, 1)
	c.replaceDisk(2, new(volume).open)
	assert.Equal(t, 1001, rowsAt(c, 2))
}

func TestFounderWithAnotherFirstStateStops(t *testing.T) {
	t.Parallel()
	c := formatted[onDisk](t, 3)
	for i, files := range []*volume{existing(), {}, {}} {
		c.open(i, files.open)
	}
	err := c.await(0, stopped).Err
	require.ErrorIs(t, err, replicate.ErrDiverged)
	require.ErrorContains(t, err, "keep the machine's files")
}

func TestBackupOfAnEmptyLogHasTheExistingRows(t *testing.T) {
	t.Parallel()
	c, file := started(t, 1, existing().open), filepath.Join(t.TempDir(), "backup")
	require.NoError(t, c.nodes[0].Backup(c.ctx, file))
	next := restored[onDisk](t, 1, file)
	next.open(0, new(volume).open)
	assert.Equal(t, "1001", next.submit(0, ""))
}

func TestImportedDatabaseIsTheFirstStateOfAllNodes(t *testing.T) {
	t.Parallel()
	for name, index := range map[string]uint64{"no index": 0, "of a lost cluster": 70<<16 + 3} {
		file, source := filepath.Join(t.TempDir(), "backup"), existing()
		source.Index = index
		require.NoError(t, replicate.Import(source.open(), file), name)
		c := restored[onDisk](t, 3, file)
		for i := range c.nodes {
			c.open(i, new(volume).open)
		}
		assert.Equal(t, "1001", c.submit(1, ""), name)
		assert.Equal(t, 1001, rowsAt(c, 0), name)
		c.replaceDisk(2, new(volume).open)
		assert.Equal(t, 1001, rowsAt(c, 2), name)
	}
}

func TestImportTakesAMachineInMemoryAndRefusesBadInput(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "backup")
	require.ErrorContains(t, replicate.Import(nil, file), "the machine is nil")
	foreign := &volume{ledger: ledger{Index: 1 << 60}}
	require.ErrorContains(t, replicate.Import(foreign.open(), file), "the Index of a command")
	left, err := os.ReadDir(filepath.Dir(file))
	require.NoError(t, err)
	require.Empty(t, left)

	require.NoError(t, replicate.Import(&counter{Count: 7}, file))
	c := restored[*counter](t, 1, file)
	c.open(0, newCounter)
	assert.Equal(t, "8", c.submit(0, ""))
}

// The state has no index until its first command, so an empty machine looks as if it had it.
func TestCheckpointWithoutAnIndexDoesNotTrustTheFiles(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "backup")
	require.NoError(t, replicate.Import(existing().open(), file))
	c := restored[onDisk](t, 1, file)
	c.open(0, new(volume).open)
	c.eventually(func() bool { return c.nodes[0].Status().Applied > 1 }) // The cluster's identity.
	require.NoError(t, c.nodes[0].Close())
	c.open(0, new(volume).open)
	assert.Equal(t, 1000, rowsAt(c, 0))
}
