package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestClaimsOfPaper(t *testing.T) {
	t.Parallel()
	outcome, err := Claims(t.Context(), "Paper", Options{})
	require.NoError(t, err)
	require.Equal(t, runner.Passed, outcome.Status, outcome.Reason)
}

func TestGoldenCfgsOfPaperShowEachMutant(t *testing.T) {
	t.Parallel()
	cfgs := manifest(t).Select(func(c spec.Cfg) bool { return c.Module == "Paper" && c.Golden })
	outcome, err := Adequacy(t.Context(), cfgs, AdequacyOptions{First: true})
	require.NoError(t, err)
	require.Equal(t, runner.Passed, outcome.Status, outcome.Reason)
}
