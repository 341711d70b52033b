package replicate_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNodesAdoptLevel5FromOnePeer(t *testing.T) {
	t.Parallel()
	c := formatted[*echo](t, 2)
	for _, config := range c.configs { // Release 0.5.0 pins a new directory to level 4.
		require.NoError(t, os.Rename(filepath.Join(config.Dir, "feature-level-5"),
			filepath.Join(config.Dir, "feature-level-4")))
	}
	c.configs[0].FeatureLevel = 5
	c.open(0, newEcho)
	c.open(1, newEcho)
	c.awaitLog(1, "this node now requires a feature level")
	require.FileExists(t, filepath.Join(c.configs[1].Dir, "feature-level-5"))
}

func TestStatusAndLogShowTheFeatureLevel(t *testing.T) {
	t.Parallel()
	c := formatted[*echo](t, 1)
	pin := filepath.Join(c.configs[0].Dir, "feature-level-")
	require.NoError(t, os.Rename(pin+"5", pin+"4"))
	c.open(0, newEcho)
	require.Equal(t, 4, c.nodes[0].Status().FeatureLevel)
	require.Regexp(t, "level=WARN .* feature_level=4", c.awaitLog(0, "below feature level 5"))

	require.NoError(t, c.nodes[0].Close())
	c.configs[0].FeatureLevel = 5
	c.open(0, newEcho)
	require.Equal(t, 5, c.nodes[0].Status().FeatureLevel)
	require.InDelta(t, 5, c.nodes[0].Metrics()["feature_level"], 0)
	require.Regexp(t, "level=INFO .* feature_level=5", c.awaitLog(0, "uses the highest feature level"))
	require.Equal(t, 1, strings.Count(c.log.String(), "below feature level 5"))
}
