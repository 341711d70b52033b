package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestClaimsOfMembership(t *testing.T) {
	if testing.Short() {
		t.Skip("long; make test-full runs it")
	}
	t.Parallel()
	outcome, err := Claims(t.Context(), "Membership", Options{})
	require.NoError(t, err)
	require.Equal(t, Passed, outcome.Status, outcome.Reason)
}
