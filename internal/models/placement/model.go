package placement

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// Bug is a mutant, by its name in BugNames of Placement.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{"backlog_ignored", "lag_ignored", "unstable_successor", "unstable_hands_over"}
}

// Config holds the constants of Placement.tla.
type Config struct {
	MaxOp    int
	Lag      int
	Pipeline int
	Bugs     []Bug
}

// OpsMax bounds the numeric constants.
const OpsMax = 200

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Placement",
		scaffold.In("MaxOp", c.MaxOp, 1, OpsMax),
		scaffold.In("Lag", c.Lag, 1, OpsMax),
		scaffold.In("Pipeline", c.Pipeline, 1, OpsMax),
		scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// State is a state of Placement.tla, which explains each variable.
type State struct {
	Head, Stored, Known, Executed, Reported   int
	PrimaryUnstable, SuccessorUnstable, Moved bool
}

func appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "executed", Value: scaffold.Number(s.Executed)},
		{Name: "head", Value: scaffold.Number(s.Head)},
		{Name: "known", Value: scaffold.Number(s.Known)},
		{Name: "moved", Value: scaffold.Bool(s.Moved)},
		{Name: "primary_unstable", Value: scaffold.Bool(s.PrimaryUnstable)},
		{Name: "reported", Value: scaffold.Number(s.Reported)},
		{Name: "stored", Value: scaffold.Number(s.Stored)},
		{Name: "successor_unstable", Value: scaffold.Bool(s.SuccessorUnstable)},
	})
}

// ActionKind names an action of Placement.tla. No action has arguments.
type ActionKind uint8

// The actions, in the order of Placement!Next.
const (
	Prepare ActionKind = iota + 1
	Store
	Learn
	Execute
	Acknowledge
	JudgePrimary
	JudgeSuccessor
	HandOver
)

var actionNames = scaffold.Names[ActionKind]{
	"", "Prepare", "Store", "Learn", "Execute", "Acknowledge", "JudgePrimary", "JudgeSuccessor",
	"HandOver",
}

// String returns the action's name in the module.
func (k ActionKind) String() string { return actionNames.Of(k) }

// Name returns the same as String.
func (k ActionKind) Name() string { return k.String() }

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(Config) []scaffold.ActionCall {
	return lists.Map(actionNames[1:], scaffold.Call)
}

// Step returns the state after an action, and whether the action is enabled.
func (c Config) Step(s State, k ActionKind) (State, bool) {
	t, enabled := s, true
	switch k {
	case Prepare:
		enabled = s.Head < c.MaxOp
		t.Head++
	case Store:
		enabled = s.Stored < s.Head && s.Stored < s.Known+c.Pipeline
		t.Stored++
	case Learn:
		enabled = s.Known < s.Head
		t.Known++
	case Execute:
		enabled = s.Executed < s.Known && s.Executed < s.Stored
		t.Executed++
	case Acknowledge:
		enabled = s.Stored > 0
		t.Reported = max(s.Stored-c.backlog(s), 0)
	case JudgePrimary:
		t.PrimaryUnstable = !s.PrimaryUnstable
	case JudgeSuccessor:
		t.SuccessorUnstable = !s.SuccessorUnstable
	case HandOver:
		enabled = c.keepsUp(s) &&
			(!s.PrimaryUnstable || c.has("unstable_hands_over")) &&
			(!s.SuccessorUnstable || c.has("unstable_successor"))
		t.Moved = true
	}
	return t, enabled && !s.Moved
}

func (c Config) backlog(s State) int {
	if c.has("backlog_ignored") {
		return 0
	}
	return s.Known - s.Executed
}

func (c Config) keepsUp(s State) bool {
	isClose := s.Reported+c.Lag >= s.Head || c.has("lag_ignored")
	return s.Executed == s.Head || s.Reported > 0 && isClose
}

// Model returns the model of Placement.tla.
func Model(c Config) explore.Model[State, ActionKind] {
	return explore.Model[State, ActionKind]{
		Name: "Placement", Key: appendCanonical, Canonical: appendCanonical,
		Init: func() []State { return []State{{}} },
		Next: func(s State, yield func(ActionKind, State)) {
			for _, k := range actionNames.All() {
				if t, enabled := c.Step(s, k); enabled {
					yield(k, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("MoveIsShort", "the successor has too many ops left to execute",
				func(s *State) bool { return !s.Moved || s.Head <= s.Executed+c.Lag+c.Pipeline }),
			scaffold.Holds("MoveIsBetweenStableNodes", "a group moves from or to an unstable node",
				func(s *State) bool { return !s.Moved || !s.PrimaryUnstable && !s.SuccessorUnstable }),
		},
		Sometimes: []explore.Goal[State]{{Name: "MovedUnderLoad", Reached: func(s State) bool {
			return s.Moved && s.Executed < s.Head
		}}},
	}
}
