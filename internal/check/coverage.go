package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Coverage judges runs of the Go model ([Go]) together: each action of their
// modules must have been taken, by some cfg or mutant, and each goal of the models
// must have been reached in a clean cfg. Properties that hold where nothing happens
// prove nothing.
//
// Outcomes of other checks are left out; without any run of the Go model the
// status is Failed.
func Coverage(outcomes []Outcome) Outcome { return CoverageOf(Reached(outcomes)) }

// CoverageName is the name of the outcome of [Coverage].
const CoverageName = "check/coverage"

const actionPrefix = "action "

// Reached says, for each "action NAME" and "goal NAME" of the modules of some runs, whether the
// runs reached it. The union of several such maps is the map of all their runs.
func Reached(outcomes []Outcome) map[string]bool {
	items := map[string]bool{}
	for _, o := range outcomes {
		if len(o.names) == 0 {
			continue
		}
		for _, name := range o.names {
			items[actionPrefix+name] = items[actionPrefix+name] || o.actions[name] > 0
		}
		clean := o.Counterexample == nil
		for _, name := range slices.Sorted(maps.Keys(o.goals)) {
			items["goal "+name] = items["goal "+name] || clean && o.goals[name]
		}
	}
	return items
}

// CoverageOf is [Coverage] for what [Reached] returned.
func CoverageOf(items map[string]bool) Outcome {
	run := found{actions: map[string]int{}, goals: map[string]bool{}}
	var actions []string
	for _, item := range slices.Sorted(maps.Keys(items)) {
		if !strings.HasPrefix(item, actionPrefix) {
			run.goals[item] = items[item]
		} else if actions = append(actions, item); items[item] {
			run.actions[item] = 1
		}
	}
	result := newOutcome(CoverageName, runner.EngineGo, "viewstamp check --all")
	result.Status = runner.Passed
	result.countCoverage(run, actions)
	switch missing := unreached(items); {
	case len(items) == 0:
		result.Status, result.Reason = runner.Failed, "no run of the Go model to measure coverage on, "+
			"expected at least one"
	case len(missing) > 0:
		result.Status = runner.Failed
		result.Reason = fmt.Sprintf("never reached: %s", strings.Join(missing, ", "))
	}
	return result
}
