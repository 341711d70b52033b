package check

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestAccountOfASearch(t *testing.T) {
	t.Parallel()
	outcome := byGo(t, lookup(t, "ci-110"), Options{Workers: 1})
	require.Equal(t, runner.Passed, outcome.Status)
	for _, text := range []string{
		"successors of a state: 3.1 on average", "beyond the state itself",
		"fingerprint collisions: ", "taken: ClientRequest ",
		"never taken: PipelineExecute, StallTruncate, Restart, AnswerProbe, Recover, PrimaryStore\n",
	} {
		assert.Contains(t, outcome.Detail, text)
	}
	assert.NotContains(t, outcome.Detail, "not reached")
}
