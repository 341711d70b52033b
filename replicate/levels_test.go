package replicate_test

import (
	"os"
	"path/filepath"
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
