package backoff

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// Bug is a mutant, by its name in BugNames of Backoff.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{"moves_at_once", "wait_stays_short", "lasting_move_counts", "restart_keeps_wait"}
}

// Config holds the constants of Backoff.tla.
type Config struct {
	Trial   int
	Factor  int
	MaxWait int
	Bugs    []Bug
}

// periodsMax bounds the numeric constants.
const periodsMax = 200

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Backoff",
		scaffold.In("Trial", c.Trial, 1, periodsMax),
		scaffold.In("Factor", c.Factor, 2, periodsMax),
		scaffold.In("MaxWait", c.MaxWait, c.Factor, periodsMax),
		scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// State is a state of Backoff.tla, which explains each variable.
type State struct {
	Away                bool
	Age, Wait, Failures int
}

func appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "age", Value: scaffold.Number(s.Age)},
		{Name: "away", Value: scaffold.Bool(s.Away)},
		{Name: "failures", Value: scaffold.Number(s.Failures)},
		{Name: "wait", Value: scaffold.Number(s.Wait)},
	})
}

// ActionKind names an action of Backoff.tla. No action has arguments.
type ActionKind uint8

// The actions, in the order of Backoff!Next.
const (
	Pass ActionKind = iota + 1
	HandOver
	Return
	Restart
)

// ActionNames are the module's names of the kinds.
var ActionNames = scaffold.Names[ActionKind]{"", "Pass", "HandOver", "Return", "Restart"}

// String returns the action's name in the module.
func (k ActionKind) String() string { return ActionNames.Of(k) }

// Name returns the same as String.
func (k ActionKind) Name() string { return k.String() }

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(Config) []scaffold.ActionCall {
	return lists.Map(ActionNames[1:], scaffold.Call)
}

// Step returns the state after an action, and whether the action is enabled.
func (c Config) Step(s State, k ActionKind) (State, bool) {
	t, enabled := s, true
	switch k {
	case Pass:
		enabled = s.Away && s.Age <= c.Trial || !s.Away && s.Age < c.MaxWait
		t.Age++
	case HandOver:
		enabled = c.MayMove(s)
		t.Away, t.Age = true, 0
	case Return:
		enabled = s.Away
		t = c.returned(s)
	case Restart:
		t = State{}
		if c.has("restart_keeps_wait") {
			t.Wait = s.Wait
		}
	}
	return t, enabled
}

// MayMove reports whether the primary has waited long enough to hand its group over.
func (c Config) MayMove(s State) bool {
	return !s.Away && (s.Age >= s.Wait || c.has("moves_at_once"))
}

func (c Config) returned(s State) State {
	var t State
	failed := s.Age <= c.Trial
	if failed || c.has("lasting_move_counts") {
		t.Wait = c.longer(s.Wait)
	}
	if failed {
		t.Failures = s.Failures
		if c.waitAfter(s.Failures) < c.MaxWait {
			t.Failures++
		}
	}
	return t
}

func (c Config) longer(wait int) int {
	if wait == 0 || c.has("wait_stays_short") {
		return c.Factor
	}
	return min(wait*c.Factor, c.MaxWait)
}

// waitAfter returns the wait that some failures in a row call for.
func (c Config) waitAfter(failures int) int {
	if failures == 0 {
		return 0
	}
	wait := 1
	for range failures {
		wait *= c.Factor
	}
	return min(wait, c.MaxWait)
}

// Model returns the model of Backoff.tla.
func Model(c Config) explore.Model[State, ActionKind] {
	hasWaited := func(s *State) bool { return s.Age >= c.waitAfter(s.Failures) }
	return explore.Model[State, ActionKind]{
		Name: "Backoff", Key: appendCanonical, Canonical: appendCanonical,
		Init: func() []State { return []State{{}} },
		Next: func(s State, yield func(ActionKind, State)) {
			for _, k := range ActionNames.All() {
				if t, enabled := c.Step(s, k); enabled {
					yield(k, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("FailedMovesGetRarer", "a group may move too soon after a failed move",
				func(s *State) bool { return !c.MayMove(*s) || hasWaited(s) }),
			scaffold.Holds("WaitsNoLonger", "a group is kept from its preferred node for too long",
				func(s *State) bool { return s.Away || !hasWaited(s) || c.MayMove(*s) }),
		},
		Sometimes: []explore.Goal[State]{{Name: "MovedAfterTheLongestWait", Reached: func(s State) bool {
			return s.Away && s.Wait == c.MaxWait
		}}},
	}
}
