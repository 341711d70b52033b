package verify

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestImportedLogsAreCheckedAndTheirDefectsRejected(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	checks := ConformImported().Run(t.Context())
	require.Len(t, checks, 1)
	require.Equal(t, runner.Passed, checks[0].Status, checks[0].Reason)
	require.Greater(t, checks[0].Figures[runner.FigureRejected], 100.0)
	require.NotZero(t, checks[0].Figures[FigureHeld])
}
