package replicate_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
)

// In these tests, a user installs a database after the founders' first start.

func TestDatabaseThatIsInstalledBeforeTheFirstCommandStays(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := formatted[undigested](t, 3)
		for _, rows := range []int{0, 1000} {
			c.closeAll()
			for i := range c.nodes {
				files := &volume{ledger: ledger{Count: rows}}
				c.open(i, files.withLayout(fmt.Sprint(i)))
			}
			requireRows(c, rows, rows, rows)
		}
		assert.Equal(t, "1001", c.submit(0, ""))
	})
}

// installAt restarts a node with an existing database in place of its machine's files.
func installAt(c *cluster[onDisk], i int) {
	c.t.Helper()
	require.Zero(c.t, rowsAt(c, i))
	require.NoError(c.t, c.nodes[i].Close())
	c.open(i, existing().open)
	c.await(i, ready)
}

// With two early founders, node 2 has the database at its first start.
func TestDigesterTakesADatabaseThatIsInstalledNodeByNode(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		for _, early := range []int{3, 2} {
			c := formatted[onDisk](t, 3)
			for i := range early {
				c.open(i, new(volume).open)
			}
			for i := range early {
				c.await(i, ready)
			}
			for i := range early {
				installAt(c, i)
			}
			if early == 2 {
				c.open(2, existing().open)
			}
			assert.Equal(t, "1001", c.submit(0, ""))
			for i := range c.nodes {
				assert.Equal(t, 1001, rowsAt(c, i))
			}
		}
	})
}

func TestDigesterThatAloneGetsADatabaseStopsAtTheFirstCommand(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, onNewVolume)
		c.awaitReady()
		installAt(c, 2)
		c.submit(0, "")
		require.ErrorIs(t, c.await(2, stopped).Err, replicate.ErrDiverged)
		requireSetAside(c, 2, 1000)
	})
}

// Nodes 0 and 1 have begun empty, and were killed. Their logs still name the empty state when all
// three founders get the database.
func TestLateFounderJoinsADatabaseThatWasInstalledAfterAKill(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		for name, open := range map[string]func(*volume) replicate.Durable{
			"a digest":  func(v *volume) replicate.Durable { return v.open() },
			"no digest": func(v *volume) replicate.Durable { return v.withLayout("")() },
		} {
			c := formatted[replicate.Durable](t, 3)
			for i := range 2 {
				c.open(i, func() replicate.Durable { return open(new(volume)) })
			}
			for i := range 2 {
				c.await(i, ready)
				c.configs[i] = c.killedCopy(i)
			}
			c.closeAll()
			for i := range c.nodes {
				c.open(i, func() replicate.Durable { return open(existing()) })
				c.eventually(func() bool { return i == 0 || c.nodes[i].Status().Ready })
			}
			assert.Equal(t, "1001", c.submit(2, ""), name)
			c.read(2, func(m replicate.Durable) {
				var snapshot strings.Builder
				assert.NoError(t, m.Snapshot(&snapshot))
				assert.Contains(t, snapshot.String(), `"Count": 1001,`, name)
			})
		}
	})
}

// foundEmpty starts three founders without rows. Node 2 has other bytes, so its checkpoint is a
// copy of a peer's empty database.
func foundEmpty(t *testing.T) *cluster[undigested] {
	t.Helper()
	c := formatted[undigested](t, 3)
	c.open(0, new(volume).withLayout("a"))
	c.open(1, new(volume).withLayout("a"))
	requireRows(c, 0, 0)
	c.open(2, new(volume).withLayout("b"))
	requireRows(c, 0, 0, 0)
	c.awaitMetric(2, "transfers_total")
	return c
}

func installEverywhere(c *cluster[undigested]) {
	c.t.Helper()
	c.closeAll()
	for i := range c.nodes {
		c.open(i, existing().withLayout(""))
	}
}

func TestLateDatabaseStaysOnAFounderThatHasFetchedTheEmptyOne(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := foundEmpty(t)
		installEverywhere(c)
		requireRows(c, 1000, 1000, 1000)
	})
}

// The new disk asks a backup for the state, and node 2 is the only other one.
func TestReplacedDiskGetsALateDatabaseFromAFounderThatHasFetchedTheEmptyOne(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := foundEmpty(t)
		installEverywhere(c)
		requireRows(c, 1000, 1000, 1000)
		require.NoError(t, c.nodes[0].HandOverTo(c.ctx, 0))
		c.replaceDisk(1, new(volume).withLayout(""))
		requireRows(c, 1000, 1000, 1000)
	})
}

// The checkpoint before the first command has index 0, as the empty machine does.
func TestFilesThatAreLostAfterTheFirstCommandAreNoLateDatabase(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := foundEmpty(t)
		checkpoints := func() float64 { return c.nodes[2].Metrics()["snapshots_total"] }
		before := checkpoints()
		c.submit(0, "")
		c.eventually(func() bool { return checkpoints() > before })
		killed := c.killedCopy(2)
		c.closeAll()
		killed.Listener = newInbox()
		_, err := replicate.Open(killed, new(volume).withLayout(""))
		require.ErrorContains(t, err, "the machine lacks it")
	})
}

// No majority has agreed, so the log has a snapshot of an empty database. Node 2 has never run.
func TestLateFounderJoinsALateDatabaseAfterADisputedFirstState(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := formatted[undigested](t, 3)
		c.open(0, new(volume).withLayout("a"))
		c.open(1, new(volume).withLayout("b"))
		requireRows(c, 0, 0)
		installEverywhere(c)
		requireRows(c, 1000, 1000, 1000)
	})
}
