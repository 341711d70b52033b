package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestClaimsOfCore(t *testing.T) {
	t.Parallel()
	outcome, err := Claims(t.Context(), "Core", Options{})
	require.NoError(t, err)
	require.Equal(t, Passed, outcome.Status, outcome.Reason)
}
