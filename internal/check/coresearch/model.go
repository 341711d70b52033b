package coresearch

import (
	"errors"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/model/explore"
)

// Bug is a mutant, by its name in BugNames of CoreMutants.tla.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug { return scaffold.BugsOf[core.Bugs, Bug]() }

// Config holds the constants of CoreState.tla, which explains them.
type Config struct {
	N, Founders, Leavers, Born             int
	Replicated, Checkpoints, Exact         bool
	Seals, Upgrades, HiddenDamage          bool
	FormerCheckpoints, FewerReports        bool
	Faults                                 []string
	MaxEpoch, MaxView, MaxRequest, MaxRead int
	MaxRestart, MaxFault, MaxVictim        int
	Bugs                                   []Bug
}

// faultNames has the name of each bit of [core.Faults].
var faultNames = []string{"log", "cache", "snapshot", "read", faultCopy}

// faultDisk and faultCopy are the two faults of [core.Wipe].
const faultDisk, faultCopy = "disk", "copy"

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	const most = 9 // Canonical functions rely on single digits.
	unknownFault := slices.ContainsFunc(c.Faults, func(name string) bool {
		return name != faultDisk && !slices.Contains(faultNames, name)
	})
	span := max(c.MaxView+1, 1)
	isOfLaterEpoch := c.Born > span && c.Born < int(c.views()) && c.Born%span != 0
	return scaffold.First("Core",
		scaffold.In("N", c.N, 1, core.ReplicasMax), scaffold.In("Founders", c.Founders, 1, c.N),
		scaffold.In("Leavers", c.Leavers, 0, c.N-1), scaffold.In("MaxEpoch", c.MaxEpoch, 0, 4),
		scaffold.In("MaxView", c.MaxView, min(c.MaxEpoch, 1), (most+1)/max(1, c.MaxEpoch+1)-1),
		scaffold.In("MaxRequest", c.MaxRequest, 0, most), scaffold.In("MaxRead", c.MaxRead, 0, most),
		scaffold.In("MaxRestart", c.MaxRestart, 0, most), scaffold.In("MaxFault", c.MaxFault, 0, most),
		scaffold.In("MaxVictim", c.MaxVictim, 0, c.N),
		scaffold.Refuse(c.Born != 0 && !isOfLaterEpoch,
			"Born is %d, expected 0 or a view of a later epoch that has a primary", c.Born),
		scaffold.Refuse(unknownFault, "Faults is %q, expected a subset of FaultNames", c.Faults),
		scaffold.Known(c.Bugs, Bugs()),
	)
}

// views returns the number of views in all epochs.
func (c *Config) views() view { return view((c.MaxEpoch + 1) * (c.MaxView + 1)) }

// State is a state of Core.tla.
type State struct {
	*core.State
	// used counts towards the bounds.
	used used
}

// with returns s under the given constants. A state refers to the constants of the model that made
// it. A mutated model that is given a clean model's state must still take its own steps.
func (s State) with(constants *core.Config) State {
	if s.Config != constants {
		s.State = s.Clone()
		s.Config = constants
	}
	return s
}

type used struct {
	requests, reads, restarts, faults int
	victims                           core.Replicas
}

func appendKey(dst []byte, s State) []byte {
	u := s.used
	return s.AppendKey(append(dst, byte(u.requests), byte(u.reads), byte(u.restarts), byte(u.faults),
		byte(u.victims)))
}

// Action is one labelled step. The label leaves out the choices, as Core!Next does.
type Action struct {
	// Kind is the action of the module.
	Kind core.Kind
	// Replica takes the step.
	Replica int
}

// Name returns the action's name without its argument.
func (a Action) Name() string { return a.Kind.String() }

// String returns the label, as in Merge(1).
func (a Action) String() string { return scaffold.Label(a.Name(), strconv.Itoa(a.Replica)) }

// actions returns every action of every replica, in the order of Core!Next.
func (c *Config) actions() (all []Action) {
	for replica := range c.N {
		for _, kind := range core.Kinds() {
			all = append(all, Action{kind, replica})
		}
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}

// Model returns the model of Core.tla. It panics on a configuration that Validate refuses.
func Model(c Config) explore.Model[State, Action] {
	scaffold.MustValidate(c)
	span := core.View(c.MaxView + 1)
	constants := &core.Config{
		Replicated: c.Replicated, FirstSpan: span, Span: span, Born: core.View(c.Born),
		Voters: map[core.View]core.Replicas{},
		Bugs:   scaffold.Switches[core.Bugs](c.Bugs), Exact: c.Exact,
		Seals: c.Seals, Upgrades: c.Upgrades, HiddenDamage: c.HiddenDamage,
		FormerCheckpoints: c.FormerCheckpoints, FewerReports: c.FewerReports,
		Copies: slices.Contains(c.Faults, faultCopy),
	}
	alternating := [2]core.Replicas{1<<c.Founders - 1, 1<<c.N - 1<<c.Leavers}
	for epoch := range view(c.MaxEpoch + 1) {
		constants.Voters[epoch*span] = alternating[epoch%2]
	}
	actions := c.actions()
	return explore.Model[State, Action]{
		Name: "Core",
		Init: func() []State { return []State{{State: core.New(constants)}} },
		Next: func(s State, yield func(Action, State)) { c.outcomes(s.with(constants), actions, yield) },
		Key:  appendKey, Canonical: c.appendCanonical, Format: c.format,
		Always: invariants(), Sometimes: c.goals(),
	}
}

// outcomes yields the state after each step that some actions can take.
func (c *Config) outcomes(s State, actions []Action, yield func(Action, State)) {
	var next *core.State // A refused step changes nothing, so a copy serves until one is taken.
	try := func(step core.Step) {
		if next == nil {
			next = s.Clone()
		}
		if next.Apply(&step) == "" {
			yield(Action{step.Kind, step.Replica}, State{next, s.after(&step)})
			next = nil
		}
	}
	for _, a := range actions {
		c.candidates(&s, core.Step{Kind: a.Kind, Replica: a.Replica}, try)
	}
}

// isFreeBoot reports whether a boot is the first of a learner, which MaxRestart does not count.
func (s *State) isFreeBoot(replica int) bool {
	return s.Replicas[replica].Status == "" && !s.VotersOf(0).Has(replica)
}

// after returns the counters after a step from s.
func (s *State) after(step *core.Step) used {
	u := s.used
	switch step.Kind { //nolint:exhaustive // No bound counts the others.
	case core.Request:
		u.requests++
	case core.ReceiveRead:
		u.reads++
	case core.Restart:
		if !s.isFreeBoot(step.Replica) {
			u.restarts++
		}
	case core.Damage, core.Wipe:
		u.faults++
		u.victims |= core.Only(step.Replica)
	}
	return u
}

func invariants() []explore.Property[State] {
	return lists.Map(core.Invariants(), func(name string) explore.Property[State] {
		return explore.Property[State]{Name: name, Check: func(s State) error {
			for _, violation := range s.Violations() {
				if violation.Invariant == name {
					return errors.New(violation.Reason)
				}
			}
			return nil
		}}
	})
}

// goals are situations that show that the bounds let the features act.
func (c *Config) goals() []explore.Goal[State] {
	var goals scaffold.Goals[State]
	add := func(possible bool, name string, holds func(r *core.Replica) bool) {
		goals.Add(possible, name, func(s *State) bool {
			return scaffold.Exists(c.N, func(replica int) bool { return holds(&s.Replicas[replica]) })
		})
	}
	add(c.MaxRequest > 0, "Executed", func(r *core.Replica) bool { return r.CommitMin > 0 })
	add(c.MaxView > 0, "LaterViewStarted", func(r *core.Replica) bool {
		return r.Status == core.Normal && r.View > 0
	})
	add(c.MaxRequest > 0 && c.Checkpoints && c.N > 1, "Installing",
		func(r *core.Replica) bool { return r.Installing != nil })
	add(c.MaxRequest > 0 && c.MaxEpoch > 0, "LaterEpochStarted", func(r *core.Replica) bool {
		return r.Status == core.Normal && int(r.View) > c.MaxView
	})
	return goals
}
