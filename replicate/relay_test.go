package replicate_test

import (
	"context"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A replacement remembers no peer, so it admits a directory that the other node refuses. It must
// not bring the two together by relaying their messages (R29).
func TestABlankNodeRelaysForNoRefusedDirectory(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const stale, replaced, holder = 0, 1, 2
		earlier := started(t, 3, newCounter)
		for round := range 3 { // The earlier cluster gets the higher view and the longer log.
			earlier.submit(round, "")
			require.NoError(t, earlier.nodes[round].Close())
			earlier.open(round, newCounter)
			earlier.await(round, ready)
		}
		earlier.closeAll()

		c := started(t, 3, newCounter)
		c.submit(stale, "")
		require.Equal(t, 1, countAt(c, holder))
		require.NoError(t, c.nodes[stale].Close())
		require.NoError(t, os.RemoveAll(c.configs[stale].Dir))
		require.NoError(t, os.Rename(earlier.configs[stale].Dir, c.configs[stale].Dir))
		c.open(stale, newCounter)
		c.replaceDisk(replaced, newCounter)

		ctx, cancel := context.WithTimeout(c.ctx, 4*time.Second)
		defer cancel()
		err := c.nodes[holder].Read(ctx, func(m *counter) { t.Errorf("read the count %d", m.Count) })
		assert.Error(t, err, "only one node has this cluster's log")
	})
}
