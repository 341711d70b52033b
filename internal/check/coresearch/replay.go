package coresearch

import (
	"fmt"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	coremodel "github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/model/explore"
)

// This file has the model of CoreReplay.tla, which restricts Core to some runs.

// ReplayConfig holds the constants of CoreReplay.tla.
type ReplayConfig struct {
	Config

	// Followed has the names of the runs.
	Followed []string
	// Runs has the steps of all runs, as [ParseRuns] returns them.
	Runs map[string][]Action
}

// Validate returns an error for the first constant that the model does not support.
func (c ReplayConfig) Validate() error {
	for _, name := range c.Followed {
		if c.Runs[name] == nil {
			return fmt.Errorf("CoreReplay: Followed has %q, expected the name of a run of CoreRuns", name)
		}
	}
	return c.Config.Validate()
}

// ReplayState is a state of CoreReplay.tla.
type ReplayState struct {
	// core has the variables of Core.
	core State
	// run is the name of the run.
	run string
	// taken counts the steps of the run so far.
	taken int
}

// ReplayCalls returns the TLA+ call of every action, for the comparison with TLC.
func ReplayCalls(c ReplayConfig) []scaffold.ActionCall {
	return lists.Map(c.actions(), func(a Action) scaffold.ActionCall {
		call := scaffold.Call(a.String())
		call.Call = fmt.Sprintf("Turn(%q, %d)", a.Name(), a.Replica)
		return call
	})
}

// ReplayModel returns the model of CoreReplay.tla. It panics on a configuration that Validate
// refuses.
func ReplayModel(c ReplayConfig) explore.Model[ReplayState, Action] {
	scaffold.MustValidate(c)
	whole := Model(c.Config)
	constants := whole.Init()[0].Config
	return explore.Model[ReplayState, Action]{
		Name: "CoreReplay",
		Init: func() []ReplayState {
			return lists.Map(c.Followed, func(name string) ReplayState {
				return ReplayState{core: whole.Init()[0], run: name}
			})
		},
		Next: func(s ReplayState, yield func(Action, ReplayState)) {
			s.core = s.core.with(constants)
			c.turn(s, yield)
		},
		Key: func(dst []byte, s ReplayState) []byte {
			return appendKey(fmt.Appendf(dst, "%s %d ", s.run, s.taken), s.core)
		},
		Canonical: func(dst []byte, s ReplayState) []byte {
			variables := c.variables(s.core)
			variables["run"], variables["taken"] = strconv.Quote(s.run), number(s.taken)
			return scaffold.AppendRecord(dst, variables.fields())
		},
		Format: func(s ReplayState) []string { return c.format(s.core) },
		Always: lists.Map(whole.Always, func(p explore.Property[State]) explore.Property[ReplayState] {
			check := func(s ReplayState) error { return p.Check(s.core) }
			return explore.Property[ReplayState]{Name: p.Name, Check: check}
		}),
	}
}

// turn yields each outcome of the run's next step, and a loop for each other action that the same
// replica could take.
func (c ReplayConfig) turn(s ReplayState, yield func(Action, ReplayState)) {
	steps := c.Runs[s.run]
	if s.taken == len(steps) || steps[s.taken].Replica >= c.N {
		return
	}
	next := steps[s.taken]
	for _, kind := range coremodel.Kinds() {
		a, isEnabled := Action{kind, next.Replica}, false
		switch {
		case a == next:
			c.outcomes(s.core, []Action{a}, func(_ Action, after State) {
				yield(a, ReplayState{after, s.run, s.taken + 1})
			})
		case kind != coremodel.Restart:
			c.outcomes(s.core, []Action{a}, func(Action, State) { isEnabled = true })
		}
		if isEnabled {
			yield(a, s)
		}
	}
}
