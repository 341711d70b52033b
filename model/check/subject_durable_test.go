package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestClaimsOfDurable(t *testing.T) {
	t.Parallel()
	for _, module := range []string{"Durable", "FirstState", "Markers"} {
		outcome, err := Claims(t.Context(), module, Options{})
		require.NoError(t, err)
		require.Equal(t, Passed, outcome.Status, outcome.Reason)
	}
}
