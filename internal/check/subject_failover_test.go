package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestClaimsOfFailover(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("long; make test-full and verify --full run it")
	}
	outcome, err := Claims(t.Context(), "Failover", Options{})
	require.NoError(t, err)
	require.Equal(t, runner.Passed, outcome.Status, outcome.Reason)
}
