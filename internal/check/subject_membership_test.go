package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestClaimsOfMembership(t *testing.T) {
	if testing.Short() {
		t.Skip("long; make test-full runs it")
	}
	t.Parallel()
	outcome, err := Claims(t.Context(), "Membership", Options{})
	require.NoError(t, err)
	require.Equal(t, runner.Passed, outcome.Status, outcome.Reason)
}
