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
	c := passed(t, ConformImported())
	require.Greater(t, c.Figures[runner.FigureRejected], 100.0)
	require.NotZero(t, c.Figures[FigureHeld])
}
