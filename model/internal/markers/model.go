package markers

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// Bug is a mutant, by its name in BugNames of Markers.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug { return []Bug{"acts_before_sync", "boot_trusts_folder"} }

const changesMax = 100

// Config holds the constants of Markers.tla.
type Config struct {
	MaxChange int
	Bugs      []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Markers", scaffold.In("MaxChange", c.MaxChange, 0, changesMax),
		scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// State is a state of Markers.tla, which explains the fields.
type State struct {
	Shown, Stored, Acted uint8
	Running, Trusted     bool
}

func appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "acted", Value: scaffold.Number(s.Acted)},
		{Name: "running", Value: scaffold.Bool(s.Running)},
		{Name: "shown", Value: scaffold.Number(s.Shown)},
		{Name: "stored", Value: scaffold.Number(s.Stored)},
		{Name: "trusted", Value: scaffold.Bool(s.Trusted)},
	})
}

// ActionKind names an action of Markers.tla.
type ActionKind uint8

// The actions, in the order of Markers!Next.
const (
	Boot ActionKind = iota + 1
	Change
	Sync
	Act
	Kill
	CutPower
)

var actionNames = scaffold.Names[ActionKind]{
	"", "Boot", "Change", "Sync", "Act", "Kill", "CutPower",
}

// Action is an action with its argument.
type Action struct {
	Kind ActionKind
	// Kept is the number of changes that survive a power cut.
	Kept uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in CutPower(2).
func (a Action) String() string {
	if a.Kind != CutPower {
		return a.Name()
	}
	return scaffold.Label(a.Name(), scaffold.Number(a.Kept))
}

func (c Config) actions() []Action {
	all := []Action{{Kind: Boot}, {Kind: Change}, {Kind: Sync}, {Kind: Act}, {Kind: Kill}}
	for _, kept := range scaffold.Range(0, c.MaxChange) {
		all = append(all, Action{CutPower, kept})
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}

// step returns the state after an action, and whether the action is enabled.
func (c Config) step(s State, a Action) (_ State, enabled bool) {
	switch a.Kind {
	case Boot:
		enabled = !s.Running
		s.Running, s.Trusted = true, c.has("boot_trusts_folder")
	case Change:
		enabled = s.Running && int(s.Shown) < c.MaxChange
		s.Shown, s.Trusted = s.Shown+1, c.has("acts_before_sync")
	case Sync:
		enabled = s.Running && !s.Trusted
		s.Stored, s.Trusted = s.Shown, true
	case Act:
		enabled = s.Trusted && s.Acted != s.Shown
		s.Acted = s.Shown
	case Kill:
		enabled = s.Running
		s.Running, s.Trusted = false, false
	case CutPower:
		enabled = s.Stored <= a.Kept && a.Kept <= s.Shown
		s = State{Shown: a.Kept, Stored: a.Kept, Acted: s.Acted}
	}
	return s, enabled
}

// Model returns the model of Markers.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.actions()
	var goals scaffold.Goals[State]
	goals.Add(c.MaxChange > 0, "AChangeOutlivesItsProcess", func(s *State) bool {
		return !s.Running && s.Stored < s.Shown
	})
	return explore.Model[State, Action]{
		Name: "Markers", Key: appendCanonical, Canonical: appendCanonical,
		Init: func() []State { return []State{{}} },
		Next: func(s State, yield func(Action, State)) {
			for _, a := range actions {
				if t, enabled := c.step(s, a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("NothingActedOnIsUndone", "a power cut has undone what a process acted on",
				func(s *State) bool { return s.Acted <= s.Shown }),
		},
		Sometimes: goals,
	}
}
