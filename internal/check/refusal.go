package check

import (
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/vsr"
)

// RefusalOfStep says why the model of VSR with the constants clean does not take a step from the
// state before. It returns "" if the model takes that step.
func RefusalOfStep(
	clean vsr.Config, before vsr.State, step explore.Step[vsr.State, vsr.Action],
) string {
	model := vsr.Model(clean).Unreduced()
	var outcomes [][]string
	vsr.Step(clean, before, step.Action.Kind, step.Action.Replica, func(a vsr.Action, s vsr.State) {
		if a == step.Action {
			outcomes = append(outcomes, model.Format(s))
		}
	})
	if len(outcomes) == 0 {
		return "Without the mutant, " + step.Action.String() + " is not enabled."
	}
	taken := model.Format(step.State)
	if slices.ContainsFunc(outcomes, func(o []string) bool { return slices.Equal(o, taken) }) {
		return ""
	}
	differs := lists.Filter(outcomes[0], func(line string) bool {
		return !slices.Contains(taken, line)
	})
	return "Without the mutant, the step leads to:\n" + strings.Join(differs, "\n")
}

// isStepOfMutant reports whether the correct model of Core or VSR refuses the step that leads to
// the state with index i.
func (c *Counterexample) isStepOfMutant(i int) bool {
	switch {
	case i == 0:
		return false
	case c.Core != nil:
		return c.Core.Steps[i-1].Objection != ""
	case c.VSR != nil:
		return RefusalOfStep(c.VSRConfig.Clean(), c.VSR[i-1].State, c.VSR[i]) != ""
	}
	return false
}
