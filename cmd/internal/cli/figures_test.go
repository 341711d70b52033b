package cli

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestOneOfAFigureIsSingular(t *testing.T) {
	t.Parallel()
	figures := runner.Figures{
		"histories": 1, "traces": 2, "committed": 1, "crashes": 1, "view_changes": 1,
	}
	assert.Equal(t, "1 history, 2 traces, 1 committed, 1 crash, 1 view change", Figures(figures))
}

func TestTheFiguresOfTheModelCheckerHaveTheirWords(t *testing.T) {
	t.Parallel()
	figures := runner.Figures{
		check.FigureDistinct: 2, check.FigureTransitions: 3, check.FigureDepth: 4,
		check.FigureSometimesHit: 5, check.FigureSometimesTotal: 6, check.FigureActionsCovered: 7,
		check.FigureActionsTotal: 8, check.FigureMutantsCaught: 9, check.FigureMutants: 10,
		check.FigureGoPerCPUSecond: 11, check.FigureRatio: 12, check.FigureStatesPerCPUSecond: 13,
		check.FigureTLCPerCPUSecond: 14,
	}
	assert.Equal(t, "2 states, 3 transitions, depth 4, 5/6 goals, 7/8 actions, 9/10 mutants caught, "+
		"Go 11 states/CPU-s, ratio 12.0, 13 states/CPU-s, TLC 14 states/CPU-s", Figures(figures))
}
