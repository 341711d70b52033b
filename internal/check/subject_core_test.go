package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestClaimsOfCore(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("long; make test-full and verify --full run it")
	}
	outcome, err := Claims(t.Context(), "Core", Options{})
	require.NoError(t, err)
	require.Equal(t, runner.Passed, outcome.Status, outcome.Reason)
}

// A state of Core refers to its constants, and the mutants are among them.
func TestAdequacySeesTheMutantsOfCore(t *testing.T) {
	t.Parallel()
	for name, mutant := range map[string]string{
		"replay-three":    "core_commit_quorum_minus_one",
		"core-graph-view": "lone_vote",
	} {
		seen := MutantSeen{Module: "Core", Mutant: mutant}
		// Only a changed step counts here. The method look would also accept a violation.
		require.NoError(t, seen.search(t.Context(), []spec.Cfg{lookup(t, name)}, true, 0))
		require.Len(t, seen.At, 1, mutant)
	}
}
