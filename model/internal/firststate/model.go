package firststate

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// Bug is a mutant, by its name in BugNames of FirstState.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{
		"command_on_other_rows", "command_before_majority", "other_digest_is_replaced",
		"replaced_without_copy",
	}
}

const nodesMax = 5

// Config holds the constants of FirstState.tla.
type Config struct {
	N       int
	Digests bool
	Bugs    []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("FirstState", scaffold.In("N", c.N, 1, nodesMax),
		scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// none stands for no database.
const none = 0

// Nodes is a set in which bit n stands for node n.
type Nodes uint8

func only(n uint8) Nodes { return 1 << n }

func (s Nodes) has(n uint8) bool { return s&only(n) != 0 }

// State is a state of FirstState.tla, which explains the fields.
type State struct {
	Given, Rows                    [nodesMax]uint8
	Chosen                         uint8
	Committed                      bool
	Aside, Reported, Applied, Lost Nodes
}

func (c Config) appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "applied", Value: scaffold.Bits(s.Applied)},
		{Name: "aside", Value: scaffold.Bits(s.Aside)},
		{Name: "chosen", Value: scaffold.Number(s.Chosen)},
		{Name: "committed", Value: scaffold.Bool(s.Committed)},
		{Name: "given", Value: scaffold.Function(0, s.Given[:c.N], scaffold.Number)},
		{Name: "lost", Value: scaffold.Bits(s.Lost)},
		{Name: "reported", Value: scaffold.Bits(s.Reported)},
		{Name: "rows", Value: scaffold.Function(0, s.Rows[:c.N], scaffold.Number)},
	})
}

// ActionKind names an action of FirstState.tla.
type ActionKind uint8

// The actions, in the order of FirstState!Next.
const (
	Propose ActionKind = iota + 1
	Copy
	Commit
	Apply
	LoseDisk
)

var actionNames = scaffold.Names[ActionKind]{"", "Propose", "Copy", "Commit", "Apply", "LoseDisk"}

// Action is an action with its arguments. Commit has none, and only Copy has a peer.
type Action struct {
	Kind       ActionKind
	Node, Peer uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Copy(1, 2).
func (a Action) String() string {
	if a.Kind == Commit {
		return a.Name()
	}
	if a.Kind == Copy {
		return scaffold.Label(a.Name(), scaffold.Number(a.Node), scaffold.Number(a.Peer))
	}
	return scaffold.Label(a.Name(), scaffold.Number(a.Node))
}

func (c Config) actions() []Action {
	all := []Action{{Kind: Commit}}
	for n := range uint8(c.N) {
		all = append(all, Action{Kind: Propose, Node: n}, Action{Kind: Apply, Node: n},
			Action{Kind: LoseDisk, Node: n})
		for peer := range uint8(c.N) {
			all = append(all, Action{Copy, n, peer})
		}
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}

func (c Config) isMajority(nodes Nodes) bool {
	return 2*scaffold.Count(uint8(c.N), nodes.has) > c.N
}

func (c Config) holders(s *State, database uint8) Nodes {
	return scaffold.Where[Nodes](uint8(c.N), func(n uint8) bool { return s.Rows[n] == database })
}

// initial returns a state for each way to give databases to the founders.
func (c Config) initial() []State {
	states := []State{{}}
	for n := range c.N {
		var extended []State
		for _, s := range states {
			for _, database := range scaffold.Range(1, c.N) {
				s.Given[n], s.Rows[n] = database, database
				extended = append(extended, s)
			}
		}
		states = extended
	}
	return states
}

// step returns the state after an action, and whether the action is enabled.
func (c Config) step(s State, a Action) (t State, enabled bool) {
	t = s
	n := a.Node
	switch a.Kind {
	case Propose:
		t.Chosen, t.Reported = s.Rows[n], c.holders(&s, s.Rows[n])
		return t, s.Chosen == none && t.Chosen != none && (!c.Digests || c.isMajority(t.Reported))
	case Copy:
		return c.copyFrom(s, n, a.Peer)
	case Commit:
		t.Committed = true
		spread := c.isMajority(s.Reported) || c.has("command_before_majority")
		return t, s.Chosen != none && !s.Committed && spread
	case Apply:
		t.Applied |= only(n)
		fits := s.Rows[n] == s.Chosen || c.has("command_on_other_rows")
		return t, s.Committed && !s.Applied.has(n) && fits
	case LoseDisk:
		t.Rows[n] = none
		t.Lost |= only(n)
		t.Aside &^= only(n)
		t.Applied &^= only(n)
		return t, !s.Lost.has(n) && c.isMajority(^t.Lost)
	}
	return s, false
}

func (c Config) copyFrom(s State, n, peer uint8) (t State, enabled bool) {
	database := s.Rows[peer]
	wanted := database == s.Chosen || s.Chosen == none && s.Rows[n] == none
	refuses := c.Digests && !s.Lost.has(n) && !c.has("other_digest_is_replaced")
	if database == none || database == s.Rows[n] || !wanted || refuses {
		return s, false
	}
	t = s
	t.Rows[n] = database
	if !s.Lost.has(n) && !c.has("replaced_without_copy") {
		t.Aside |= only(n)
	}
	if s.Chosen != none {
		t.Reported |= only(n)
	}
	return t, true
}

func (c Config) keepsDatabases(s *State) bool {
	return scaffold.ForAll(uint8(c.N), func(n uint8) bool {
		return s.Lost.has(n) || s.Rows[n] == s.Given[n] || !c.Digests && s.Aside.has(n)
	})
}

// Model returns the model of FirstState.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.actions()
	var goals scaffold.Goals[State]
	goals.Add(c.N > 2, "OneHolderIsLeft", func(s *State) bool {
		return s.Committed && scaffold.Count(uint8(c.N), c.holders(s, s.Chosen).has) == 1
	})
	goals.Add(c.N > 1 && !c.Digests, "AppliesToACopy", func(s *State) bool {
		return s.Applied&s.Aside != 0
	})
	return explore.Model[State, Action]{
		Name: "FirstState", Key: c.appendCanonical, Canonical: c.appendCanonical, Init: c.initial,
		Next: func(s State, yield func(Action, State)) {
			for _, a := range actions {
				if t, enabled := c.step(s, a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("SameFirstState", "a node has applied a command to another database",
				func(s *State) bool { return s.Applied&^c.holders(s, s.Chosen) == 0 }),
			scaffold.Holds("FirstStateSurvives", "no node has the database of a committed command",
				func(s *State) bool { return !s.Committed || c.holders(s, s.Chosen) != 0 }),
			scaffold.Holds("KeepsDatabases", "a founder's database is replaced", c.keepsDatabases),
		},
		Sometimes: goals,
	}
}
