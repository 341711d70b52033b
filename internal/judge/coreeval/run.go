package coreeval

import (
	"math"
	"slices"

	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// Run has the steps that the Go model has taken in one group. The zero value has none.
type Run struct {
	// Group names the group in errors.
	Group string
	// config has the constants. The validator learns some of them only during the run.
	config *core.Config
	// steps are in their order.
	steps []core.Step
	// views has each view that a step or a state has named, with repeats.
	views []core.View
}

// Add records a step. The state is the one after it.
func (run *Run) Add(s *core.State, step *core.Step) {
	r, kept := &s.Replicas[step.Replica], *step
	kept.Named = slices.Clone(step.Named)
	if step.Report != nil {
		kept.Report = new(*step.Report)
	}
	if step.Kind == core.Request {
		kept.Entry = r.Tip // Later steps name the new prepare by this address.
	}
	run.config, run.steps = s.Config, append(run.steps, kept)
	run.views = append(run.views, step.View, r.View)
}

// Len counts the steps.
func (run *Run) Len() int { return len(run.steps) }

// Record makes a new validator record its steps. The function returns those of each group.
func Record(checker *corecheck.Checker) (runs func() []*Run) {
	var all []*Run
	byGroup := map[string]*Run{}
	checker.Margin = math.MaxInt32 / 2 // The text forgets nothing.
	checker.OnStep = func(group string, s *core.State, step *core.Step) {
		if byGroup[group] == nil {
			byGroup[group] = &Run{Group: group}
			all = append(all, byGroup[group])
		}
		byGroup[group].Add(s, step)
	}
	return func() []*Run { return all }
}

// numberedViews returns the views that the text gets, in ascending order. The text compares views,
// and adds 1 to a view or to the first of an epoch. So it needs those, and none between them.
func (run *Run) numberedViews() (all []core.View) {
	named := slices.Concat(run.views, []core.View{0, run.config.Born})
	slices.Sort(named)
	for _, v := range slices.Compact(named) {
		first := run.config.First(v)
		all = append(all, v, v+1, first, first+1)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// renaming maps the entries of a run to those that the model makes when it takes the steps again.
type renaming map[*core.Entry]*core.Entry

func (to renaming) set(s core.Set) core.Set {
	return lists.Map(s, func(e *core.Entry) *core.Entry { return to[e] })
}

func (to renaming) step(step core.Step) *core.Step {
	step.Entry, step.Named = to[step.Entry], to.set(step.Named)
	if step.Report != nil {
		b := *step.Report
		b.Log, b.Checkpoint, b.Stored = to[b.Log], to[b.Checkpoint], to.set(b.Stored)
		b.Faulty, b.Doubtful, b.Detached = to.set(b.Faulty), to.set(b.Doubtful), to.set(b.Detached)
		step.Report = &b
	}
	return &step
}
