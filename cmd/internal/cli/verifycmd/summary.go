package verifycmd

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/tla/prove"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
)

// headline lists the figures that a summary line may show, most telling first. The figures of a
// group stand or fall together, such as a count and its total.
var headline = [][]string{
	{"cfgs"},
	{prove.FigureObligations},
	{runner.FigureRejected},
	{runner.FigureTraces},
	{runner.FigureHistories},
	{runner.FigureScenarios},
	{verify.FigureCases},
	{verify.FigureWalks},
	{check.FigureDistinct},
	{check.FigureMutantsCaught, check.FigureMutants},
	{runner.FigureSeeds},
	{runner.FigureOperations},
	{check.FigureActionsCovered, check.FigureActionsTotal},
	{check.FigureSometimesHit, check.FigureSometimesTotal},
}

// headlineMax is the number of groups of figures on a summary line.
const headlineMax = 2

// summary returns a section's line, followed by its checks that did not pass. Skipped checks
// with the same reason share one line.
func summary(name string, checks []runner.Check) string {
	sum, seconds := runner.Figures{}, 0.0
	var rows strings.Builder
	var reasons []string
	skipped := map[string]int{}
	for _, c := range checks {
		switch {
		case c.Status == runner.Skipped:
			if skipped[c.Reason]++; skipped[c.Reason] == 1 {
				reasons = append(reasons, c.Reason)
			}
		case c.Status != runner.Passed && !c.NotBegun:
			rows.WriteString(cli.Row(c) + cli.Indent(c.Detail))
		}
		if !c.Minor { // Another check of the section includes the figures of a minor one.
			seconds += c.Seconds
			sum.Add(c.Figures)
		}
	}
	if len(checks) > 1 { // The cfgs of a module share their actions and goals, so a sum misleads.
		delete(sum, check.FigureActionsCovered)
		delete(sum, check.FigureSometimesHit)
	}
	for _, reason := range reasons {
		rows.WriteString(cli.Indent(fmt.Sprintf("%d skipped: %s", skipped[reason], reason)))
	}
	passed := fmt.Sprintf("%d/%d", runner.Count(checks)[runner.Passed], len(checks))
	return fmt.Sprintf("%-9s  %-22s %9s  %-47s %6.1f s\n%s", runner.Judge(checks), name, passed,
		cli.Figures(headlineOf(sum)), seconds, &rows)
}

func headlineOf(sum runner.Figures) runner.Figures {
	shown, groups := runner.Figures{}, 0
	for _, keys := range headline {
		if sum[keys[0]] > 0 && groups < headlineMax {
			groups++
			for _, key := range keys {
				shown[key] = sum[key]
			}
		}
	}
	return shown
}
