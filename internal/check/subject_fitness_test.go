package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestClaimsOfTheModulesOnWhoMayLead(t *testing.T) {
	t.Parallel()
	for _, module := range []string{"Fitness", "Penalty", "Placement", "Backoff"} {
		outcome, err := Claims(t.Context(), module, Options{})
		require.NoError(t, err)
		require.Equal(t, runner.Passed, outcome.Status, "%s: %s", module, outcome.Reason)
	}
}
