package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestClaimsOfMemberList(t *testing.T) {
	t.Parallel()
	outcome, err := Claims(t.Context(), "MemberList", Options{})
	require.NoError(t, err)
	require.Equal(t, Passed, outcome.Status, outcome.Reason)
}
