package replicate_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// The cluster passes op 2^32, as after 16 months at 100 commands a second. Import saves that wait.
// A step that kept an entry for each past op would run out of memory.
func TestAnOldClusterReplacesADiskGrowsAndIsRestored(t *testing.T) {
	t.Parallel()
	long(t)
	const indexesPerOp = 1 << 16
	file := filepath.Join(t.TempDir(), "import")
	old := &volume{ledger: ledger{Index: (1<<32 - 10) * indexesPerOp}}
	require.NoError(t, replicate.Import(old.open(), file))
	c, volumes := restored[onDisk](t, 3, file), [3]volume{}
	for i := range volumes {
		c.open(i, volumes[i].open)
	}
	count := 0
	submit := func() {
		c.submit(0, "")
		count++
	}
	for range 20 {
		submit()
	}
	c.closeAll()
	for i := range volumes {
		c.open(i, volumes[i].open)
	}
	submit()

	c.replaceDisk(2, new(volume).open)
	for !c.nodes[2].Status().Ready { // The new disk stores these ops above a hole of 2^32.
		submit()
	}
	require.Equal(t, count, rowsAt(c, 2))

	add := func(address string) error { return c.nodes[0].AddMember(c.ctx, address) }
	added := c.join(0, new(volume).open, add)
	require.Equal(t, count, rowsAt(c, added))

	file = filepath.Join(t.TempDir(), "backup")
	require.NoError(t, c.nodes[added].Backup(c.ctx, file))
	c, last := formatted[onDisk](t, 1), new(volume)
	c.configs[0].Dir = t.TempDir()
	require.NoError(t, replicate.Restore(c.configs[0], file))
	c.open(0, last.open)
	submit()
	require.Equal(t, count, rowsAt(c, 0))
	require.Greater(t, last.copy().Index, uint64(1<<32*indexesPerOp))
}
