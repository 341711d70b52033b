package replicate_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

// pin returns the file that pins a node's directory to a level.
func (c *cluster[M]) pin(node, level int) string {
	return filepath.Join(c.configs[node].Dir, fmt.Sprint("feature-level-", level))
}

// formattedAt returns a cluster as an earlier release has formatted it.
func formattedAt(t *testing.T, size, level int) *cluster[*echo] {
	t.Helper()
	c := formatted[*echo](t, size)
	for i := range size {
		require.NoError(t, os.Rename(c.pin(i, 5), c.pin(i, level)))
	}
	return c
}

func TestNodesAdoptLevel5FromOnePeer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formattedAt(t, 3, 4)
		c.configs[0].FeatureLevel = 5
		c.open(0, newEcho)
		c.open(1, newEcho)
		c.awaitLog(1, "this node now requires a feature level")
		require.FileExists(t, c.pin(1, 5))
	})
}

func TestAClusterAdoptsLevel5OnceAllMembersRun(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formattedAt(t, 3, 2) // Release 0.3.0 has that level, and gives a cluster no identity.
		c.open(0, newEcho)
		c.open(1, newEcho)
		c.submit(0, "first")
		require.Regexp(t, "level=INFO .* feature_level=2", c.awaitLog(0, "keeps its feature level"))
		require.Equal(t, 2, c.nodes[0].Status().FeatureLevel)
		require.NoFileExists(t, c.pin(0, 5))

		c.open(2, newEcho)
		for i := range c.nodes {
			c.awaitLog(i, "is up to date")
			require.Equal(t, 5, c.nodes[i].Status().FeatureLevel)
			require.FileExists(t, c.pin(i, 5))
		}
		require.InDelta(t, 5, c.nodes[0].Metrics()["feature_level"], 0)
		c.awaitLog(1, "the cluster has its identity")
		c.submit(2, "second")
	})
}
