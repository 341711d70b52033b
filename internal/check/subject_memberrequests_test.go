package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestClaimsOfMemberRequests(t *testing.T) {
	t.Parallel()
	outcome, err := Claims(t.Context(), "MemberRequests", Options{})
	require.NoError(t, err)
	require.Equal(t, Passed, outcome.Status, outcome.Reason)
}
