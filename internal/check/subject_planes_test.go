package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestClaimsOfPlanes(t *testing.T) {
	t.Parallel()
	outcome, err := Claims(t.Context(), "Planes", Options{})
	require.NoError(t, err)
	require.Equal(t, Passed, outcome.Status, outcome.Reason)
}
