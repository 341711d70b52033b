package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestClaimsOfHistories(t *testing.T) {
	t.Parallel()
	outcome, err := Claims(t.Context(), "Histories", Options{})
	require.NoError(t, err)
	require.Equal(t, Passed, outcome.Status, outcome.Reason)
}
