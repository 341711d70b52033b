package replicate_test

import (
	"path/filepath"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
)

const indexesPerOp = 1 << 16

// The cluster passes op 2^32, as after 16 months at 100 commands a second. Import saves that wait.
// A step that kept an entry for each past op would run out of memory.
func TestAnOldClusterReplacesADiskGrowsAndIsRestored(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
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
			pass(5 * time.Millisecond)
		}
		require.Equal(t, count, rowsAt(c, 2))

		added := c.add(new(volume).open)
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
	})
}

func TestImportTakesTheDatabaseOfAnOldCluster(t *testing.T) {
	t.Parallel()
	old := &volume{ledger: ledger{Index: 1 << 40 * indexesPerOp}}
	file, done := filepath.Join(t.TempDir(), "import"), make(chan error, 1)
	go func() { done <- replicate.Import(old.open(), file) }()
	select {
	case err := <-done:
		require.NoError(t, err)
	case <-time.After(time.Minute): //nolint:forbidigo // At 1 ns for each op it takes 18 minutes.
		t.Fatal("the time of an import grows with the index")
	}
}

// replacementCost sums what some replacements of a disk have taken.
type replacementCost struct {
	elapsed time.Duration
	// allocated counts the bytes of all three nodes, and so bounds the growth of their heap.
	allocated uint64
}

// measure starts a cluster at an op, and replaces the disk of a backup while commands arrive.
func (cost *replacementCost) measure(b *testing.B, op uint64) {
	b.Helper()
	const rows, commands = 1000, 100
	file := filepath.Join(b.TempDir(), "import")
	source := &volume{ledger: ledger{Count: rows, Index: op * indexesPerOp}}
	require.NoError(b, replicate.Import(source.open(), file))
	c := restored[onDisk](b, 3, file)
	defer c.closeAll()
	c.openAll(onNewVolume)
	for i := range c.nodes {
		c.submit(i, "")
	}
	primary := c.await(0, ready).Primary
	lost := (primary + 1) % len(c.nodes)
	require.NoError(b, c.nodes[lost].Close())

	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	began := b.Elapsed()
	c.replaceDisk(lost, new(volume).open)
	for range commands {
		c.submit(primary, "")
	}
	c.await(lost, ready)
	require.Equal(b, rows+len(c.nodes)+commands, rowsAt(c, lost))
	cost.elapsed += b.Elapsed() - began
	runtime.ReadMemStats(&after)
	cost.allocated += after.TotalAlloc - before.TotalAlloc
}

// BenchmarkReplaceDisk compares a cluster at op 2^32 with one at op 1,000. Both have the same small
// state, so that its transfer hides no cost of the age.
func BenchmarkReplaceDisk(b *testing.B) {
	var young, old replacementCost
	for b.Loop() {
		young.measure(b, 1000)
		old.measure(b, 1<<32)
	}
	for name, cost := range map[string]replacementCost{"young": young, "old": old} {
		b.ReportMetric(cost.elapsed.Seconds()/float64(b.N), "s-"+name)
		b.ReportMetric(float64(cost.allocated)/float64(b.N<<20), "MiB-"+name)
	}
	b.ReportMetric(float64(old.elapsed)/float64(young.elapsed), "time-ratio")
	b.ReportMetric(float64(old.allocated)/float64(young.allocated), "memory-ratio")
}
