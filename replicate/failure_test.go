package replicate_test

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
)

// skewed returns counters that count each command wrongly.
func skewed(extra int) func() *counter {
	return func() *counter {
		return &counter{before: func(c *counter, _ replicate.Command) { c.Count += extra }}
	}
}

func TestDivergedNodeStopsAndTheOthersGoOn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 3)
		c.open(0, newCounter)
		c.open(1, newCounter)
		c.open(2, skewed(1))
		c.await(2, ready)
		commands := c.fillLog(0)

		require.ErrorIs(t, c.await(2, stopped).Err, replicate.ErrDiverged)
		require.ErrorIs(t, c.nodes[2].Wait(), replicate.ErrDiverged)
		require.ErrorIs(t, c.nodes[2].ReadLocal(c.ctx, func(*counter) {}), replicate.ErrDiverged)
		assert.Contains(t, c.log.String(), `"this node has diverged, and stops" node=2`)
		c.awaitMetric(0, "snapshot_mismatches_total")
		assert.Equal(t, commands, countAt(c, 1))

		_, err := replicate.Open(c.listening(2), newCounter)
		require.ErrorIs(t, err, replicate.ErrDiverged)
		c.replaceDisk(2, newCounter)
		assert.Equal(t, commands, countAt(c, 2))
	})
}

// The steps are those of docs/library/operate.md.
func TestClusterRecoversAfterAllNodesHaveDiverged(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 3)
		for i := range 3 {
			c.open(i, skewed(i))
		}
		c.awaitReady()
		c.fillLog(0)
		for i := range 3 {
			require.ErrorIs(t, c.nodes[i].Wait(), replicate.ErrDiverged)
			require.NoError(t, os.Remove(filepath.Join(c.configs[i].Dir, "set-aside", "diverged")))
			c.configs[i].Version = "diverged " + strconv.Itoa(i)
		}
		c.openAll(newCounter)
		// A node may have stopped before its snapshot was durable, so the states need not differ now.
		for i := range 3 {
			before := countAt(c, i)
			c.submit(i, "")
			assert.Equal(t, before+1, countAt(c, i), "node %d serves again", i)
		}
	})
}

func TestSnapshotsOfDifferentVersionsAreNotCompared(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 3)
		c.configs[2].Version = "2"
		c.open(0, newCounter)
		c.open(1, newCounter)
		c.open(2, skewed(1))
		c.await(2, ready)
		commands := c.fillLog(0) + c.fillLog(0)
		assert.Equal(t, 2*commands, countAt(c, 2))
		assert.Zero(t, c.nodes[0].Metrics()["snapshot_mismatches_total"])
	})
}

func TestPanicInApplyNamesTheOpAndACorrectedBuildGoesOn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var op uint64
		c := started(t, 1, func() *counter {
			return &counter{before: func(c *counter, command replicate.Command) {
				if string(command.Data) == "poison" {
					op, c.Count = command.Op, -100
					panic("index out of range")
				}
			}}
		})
		c.submit(0, "")
		_, err := c.nodes[0].Submit(c.ctx, []byte("poison"))
		require.ErrorIs(t, err, replicate.ErrUnknown)
		err = c.nodes[0].Wait()
		require.EqualError(t, err, fmt.Sprintf("Apply panicked at op %d: index out of range", op))
		assert.Contains(t, c.log.String(), "failure_test.go", "the log has the stack")

		c.open(0, newCounter)
		assert.Equal(t, 2, countAt(c, 0), "the half-applied state was not stored")
	})
}

type unwritable struct{ counter }

func (u *unwritable) Snapshot(w io.Writer) error {
	if u.Count > 0 {
		return errors.New("unsupported type")
	}
	return u.counter.Snapshot(w)
}

func TestCloseReturnsTheErrorOfItsSnapshotAndLosesNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 1)
		node, err := replicate.Open(c.listening(0), func() *unwritable { return &unwritable{} })
		require.NoError(t, err)
		_, _ = node.Submit(c.ctx, nil) // A snapshot may be due at once, so its outcome may be unknown.
		require.ErrorContains(t, node.Close(), "Snapshot failed at op")
		c.open(0, newCounter)
		assert.Equal(t, 1, countAt(c, 0))
	})
}

func TestCorruptSnapshotIsRefusedAtTheBoot(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, newCounter)
		c.submit(0, "")
		require.NoError(t, c.nodes[0].Close())
		files, err := filepath.Glob(filepath.Join(c.configs[0].Dir, "*", "*", "*", "*.state"))
		require.NoError(t, err)
		require.NotEmpty(t, files)
		require.NoError(t, os.WriteFile(files[len(files)-1], []byte(`{"Count":7}`+"\n"), 0o600))
		_, err = replicate.Open(c.listening(0), newCounter)
		require.ErrorContains(t, err, "fails its checksum")
		require.ErrorContains(t, err, "call Join")
	})
}

func TestBlockedLogStopsNoNodeOnSockets(t *testing.T) {
	t.Parallel()
	c := formattedOnSockets[*counter](t, 3)
	c.log.mu.Lock()
	defer c.log.mu.Unlock()
	c.openAll(newCounter)
	c.submit(1, "")
	require.NoError(t, c.nodes[0].Close()) // The others log the change of primary.
	assert.Equal(t, "2", c.submit(1, ""))
}
