package levels

import (
	"math/bits"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// Bug is a mutant, by its name in BugNames of Levels.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{
		"enable_by_quorum", "level_skips_learner", "boot_ignores_pin", "handshake_ignores_level",
	}
}

// Config holds the constants of Levels.tla.
type Config struct {
	NodeCount int
	Bugs      []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Levels",
		scaffold.In("NodeCount", c.NodeCount, 1, 7), scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// State is a state of Levels.tla. Bit n of a set stands for node n.
type State struct {
	Proposed                                    bool
	Holders, Upgraded, Pinned, Replaced, Stored uint8
}

func appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "holders", Value: scaffold.Bits(s.Holders)},
		{Name: "pinned", Value: scaffold.Bits(s.Pinned)},
		{Name: "proposed", Value: scaffold.Bool(s.Proposed)},
		{Name: "replaced", Value: scaffold.Bits(s.Replaced)},
		{Name: "stored", Value: scaffold.Bits(s.Stored)},
		{Name: "upgraded", Value: scaffold.Bits(s.Upgraded)},
	})
}

// ActionKind names an action of Levels.tla.
type ActionKind uint8

// The actions, in the order of Levels!Next.
const (
	Upgrade ActionKind = iota + 1
	Downgrade
	ReplaceDisk
	Propose
	Pin
	Confirm
	Use
	Replicate
)

var actionNames = scaffold.Names[ActionKind]{
	"", "Upgrade", "Downgrade", "ReplaceDisk", "Propose", "Pin", "Confirm", "Use", "Replicate",
}

// Action is an action with its node. Propose has none.
type Action struct {
	Kind ActionKind
	Node uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Pin(2).
func (a Action) String() string {
	if a.Kind == Propose {
		return a.Name()
	}
	return scaffold.Label(a.Name(), scaffold.Number(a.Node))
}

func (c Config) actions() (all []Action) {
	for _, kind := range actionNames.All() {
		for n := range uint8(c.NodeCount) {
			all = append(all, Action{kind, n})
		}
	}
	return lists.Filter(all, func(a Action) bool { return a.Kind != Propose || a.Node == 0 })
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}

// step returns the state after an action, and whether the action is enabled.
func (c Config) step(s State, a Action) (t State, enabled bool) {
	n, nodes := uint8(1)<<a.Node, uint8(1)<<c.NodeCount-1
	in := func(set uint8) bool { return set&n != 0 }
	switch t = s; a.Kind {
	case Upgrade:
		t.Upgraded, enabled = s.Upgraded|n, !in(s.Upgraded)
	case Downgrade:
		t.Upgraded &^= n
		enabled = in(s.Upgraded&^s.Replaced) && (!in(s.Pinned) || c.has("boot_ignores_pin"))
	case ReplaceDisk:
		t.Upgraded, t.Pinned, t.Stored = s.Upgraded&^n, s.Pinned&^n, s.Stored&^n
		t.Replaced, enabled = n, s.Proposed && s.Replaced&^n == 0
	case Propose:
		t.Proposed, enabled = true, !s.Proposed && s.Upgraded == nodes
	case Pin:
		t.Pinned, t.Replaced = s.Pinned|n, s.Replaced&^n
		enabled = s.Proposed && in(s.Upgraded&^s.Pinned)
	case Confirm:
		t.Holders, enabled = s.Holders|n, in(s.Pinned&^s.Holders)
	case Use:
		byQuorum := c.has("enable_by_quorum") && 2*bits.OnesCount8(s.Holders) > c.NodeCount
		byVoters := c.has("level_skips_learner") && s.Holders == nodes>>1
		levelEnabled := s.Holders == nodes || byQuorum || byVoters
		t.Stored, enabled = s.Stored|n, levelEnabled && in(s.Upgraded&^s.Stored)
	case Replicate:
		sent := s.Stored&^s.Pinned != 0 || in(s.Upgraded) || c.has("handshake_ignores_level")
		t.Stored, enabled = s.Stored|n, s.Stored != 0 && sent && !in(s.Stored)
	}
	return t, enabled
}

// Model returns the model of Levels.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.actions()
	return explore.Model[State, Action]{
		Name: "Levels", Key: appendCanonical, Canonical: appendCanonical,
		Init: func() []State { return []State{{}} },
		Next: func(s State, yield func(Action, State)) {
			for _, a := range actions {
				if t, enabled := c.step(s, a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("BuildKnowsLog", "an old build has an operation of level 2 in its log",
				func(s *State) bool { return s.Stored&^s.Upgraded == 0 }),
		},
		Sometimes: []explore.Goal[State]{
			{Name: "LevelUsed", Reached: func(s State) bool { return s.Stored != 0 }},
		},
	}
}
