package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestClaimsOfIdle(t *testing.T) {
	t.Parallel()
	outcome, err := Claims(t.Context(), "Idle", Options{})
	require.NoError(t, err)
	require.Equal(t, runner.Passed, outcome.Status, outcome.Reason)
}
