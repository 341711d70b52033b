package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestClaimsOfIdle(t *testing.T) {
	t.Parallel()
	outcome, err := Claims(t.Context(), "Idle", Options{})
	require.NoError(t, err)
	require.Equal(t, Passed, outcome.Status, outcome.Reason)
}
