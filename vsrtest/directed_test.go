package vsrtest

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/model/paper"
)

func TestEveryMutantOfThePaperHasADirectedSchedule(t *testing.T) {
	t.Parallel()
	for _, bug := range paper.Bugs() {
		require.True(t, slices.ContainsFunc(scripts, func(s script) bool {
			return s.name == bug.String()
		}), bug)
	}
}
