package suggest_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

var names = []string{"ci-110", "ci-111", "ci-211-lazy", "bug-no_nonce", "sessions", "journal"}

func TestPickIgnoresCaseAndDashes(t *testing.T) {
	t.Parallel()
	got, err := suggest.Pick("cfg", "Bug-No-Nonce", names)
	require.NoError(t, err)
	require.Equal(t, "bug-no_nonce", got)
	got, err = suggest.Pick("cfg", "A", []string{"a", "A"})
	require.NoError(t, err)
	require.Equal(t, "A", got, "the exact spelling wins")
}

func TestAnUnknownNameGetsTheNearest(t *testing.T) {
	t.Parallel()
	_, err := suggest.Pick("cfg", "ci-11", names)
	require.EqualError(t, err, `unknown cfg "ci-11", did you mean ci-110, ci-111 or ci-211-lazy?`)
	require.Contains(t, suggest.Hint("nonce", names), "mean bug-no_nonce,")
	require.Contains(t, suggest.Hint("sesion", names), "mean sessions,")
	require.Equal(t, "expected go, tlc or both", suggest.Hint("z3", []string{"go", "tlc", "both"}))
	_, err = suggest.Pick("cfg", strings.Repeat("x", 1<<20), names)
	require.Less(t, len(err.Error()), 200)
}

func TestASlipIsToldFromARelatedName(t *testing.T) {
	t.Parallel()
	for pair, want := range map[[2]string]bool{
		{"MaxStep", "MaxSteps"}: true, {"max_steps", "MaxSteps"}: true, {"Gte", "Get"}: true,
		{"Get", "Set"}: false, {"phase1", "phase2"}: false, {"connected", "reconnected"}: false,
		{"MinSteps", "MaxSteps"}: false, {"stored", "sorted"}: false, {"stored", "started"}: false,
	} {
		assert.Equal(t, want, suggest.IsSlip(pair[0], pair[1]), pair)
		assert.Equal(t, want, suggest.IsNear(pair[0], pair[1]), pair)
	}
	assert.True(t, suggest.IsNear("MaxRetry", "MaxRetries"))
	assert.False(t, suggest.IsSlip("fetch", "fetched"))
	assert.True(t, suggest.IsNear("fetch", "fetched"))
}
