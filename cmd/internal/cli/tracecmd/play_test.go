package tracecmd_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestPlayShowsWhereTheCoresRefuse(t *testing.T) {
	t.Parallel()
	status, stdout, _ := program.Do(t, "trace", "play", "core_no_nonce")
	require.Equal(t, cli.StatusPassed, status)
	require.Contains(t, stdout, "23. BeginAdopt(2) view=1 head=none")
	require.Contains(t, stdout, "The cores refuse this step.")
	require.Contains(t, stdout, "With the defect no_nonce, Core refuses r2 BeginAdopt")

	status, _, stderr := program.Do(t, "trace", "play", "no_nonse")
	require.Equal(t, cli.StatusUsage, status)
	require.Contains(t, stderr, "no_nonce")
}
