package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// In this run a node's disk is slow, but fit. The node stores each op in time, and falls more than
// 200 ops behind in executing them.
func TestNoGroupReturnsToANodeThatIsFarBehindInExecution(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("the run has 256 clients")
	}
	result, err := Run(Options{Seed: 1530})
	require.NoError(t, err)
	assert.Nil(t, result.Failure)
}
