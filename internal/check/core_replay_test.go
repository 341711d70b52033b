package check

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/spec"
)

// The validator trusts the Go model of Core. Each of these changes to it leaves the complete graphs
// of Core as they are, because those have at most two voters.
func TestAWrongModelOfCoreChangesAGraphOfThreeReplicas(t *testing.T) {
	t.Parallel()
	cfg := lookup(t, "replay-three")
	golden, err := spec.ReadGolden(cfg)
	require.NoError(t, err)
	digest := func(bugs ...string) string {
		graph, err := graphByGo(t.Context(), cfg, bugs, false)
		require.NoError(t, err)
		return graph.Digest()
	}
	require.Equal(t, golden.Graph.Digest, digest())
	for _, bug := range []string{
		"core_longest_log", "core_nack_quorum_minus_one", "core_commit_quorum_minus_one",
	} {
		assert.NotEqual(t, golden.Graph.Digest, digest(bug), bug)
	}
}
