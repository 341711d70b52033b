package penalty

import (
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// ActionKind names an action of Penalty.tla.
type ActionKind uint8

// The actions, in the order of Penalty!Next.
const (
	Work ActionKind = iota + 1
	Delay
	Hang
	Fill
	Leave
	Fail
)

var actionNames = scaffold.Names[ActionKind]{"", "Work", "Delay", "Hang", "Fill", "Leave", "Fail"}

// Action is an action with the node whose condition it sets.
type Action struct {
	Kind ActionKind
	Node uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Fail(2).
func (a Action) String() string { return scaffold.Label(a.Name(), scaffold.Number(a.Node)) }

func (c Config) actions() (all []Action) {
	for _, node := range scaffold.Range(1, c.N-1) {
		for _, kind := range actionNames.All() {
			all = append(all, Action{kind, node})
		}
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}

// Initial returns the initial state.
func (c Config) Initial() State { return State{Age: 2 * c.Memory} }

// Step returns the state after an action. Every action is always enabled.
func (c Config) Step(s State, a Action) State {
	t := s
	t.Condition[a.Node] = Condition(a.Kind - Work)
	limit := 3 * c.Memory
	if c.has("penalty_too_high") {
		limit = 4 * c.Memory
	}
	lapsing := c.lapsing(s.Condition, t.Condition)
	for node := range c.N {
		t.Penalty[node] = max(s.Penalty[node]-1, 0)
		if lapsing&(1<<node) != 0 {
			t.Penalty[node] = min(t.Penalty[node]+c.Memory, limit)
		}
	}
	t.Age, t.Repeated = min(s.Age+1, 2*c.Memory), false
	if (c.unfit(t.Condition)|c.failed(s.Condition, t.Condition))&watched != 0 {
		t.Lapses, t.Age, t.Repeated = min(s.Lapses+1, 2), 0, s.Age+1 < c.Memory
	}
	return t
}

func (c Config) oneLapseIsForgiven(s *State) bool {
	return s.Lapses > 1 || c.Unstable(s)&watched == 0
}

func (c Config) repeatedLapsesDepose(s *State) bool {
	if !s.Repeated {
		return true
	}
	good := c.able(s) &^ c.in(s.Condition, Short) &^ c.Unstable(s)
	return c.Unstable(s)&watched != 0 && (!c.isQuorum(good) || c.Candidates(s)&watched == 0)
}

func (c Config) repairedNodeLeads(s *State) bool {
	return s.Age < 2*c.Memory || s.Condition[1] != Sound || c.Candidates(s)&watched != 0
}

func (c Config) quorumRemains(s *State) bool {
	return !c.isQuorum(c.able(s)) || c.isQuorum(c.Candidates(s))
}

// Model returns the model of Penalty.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.actions()
	return explore.Model[State, Action]{
		Name: "Penalty", Key: appendKey, Canonical: c.appendCanonical,
		Init: func() []State { return []State{c.Initial()} },
		Next: func(s State, yield func(Action, State)) {
			for _, a := range actions {
				yield(a, c.Step(s, a))
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("OneLapseIsForgiven", "a node is unstable after at most one lapse",
				c.oneLapseIsForgiven),
			scaffold.Holds("RepeatedLapsesDepose", "a node that keeps lapsing may lead",
				c.repeatedLapsesDepose),
			scaffold.Holds("RepairedNodeLeads", "a node may not lead long after its repair",
				c.repairedNodeLeads),
			scaffold.Holds("QuorumRemains", "the candidates are too few for a view change",
				c.quorumRemains),
		},
		Sometimes: []explore.Goal[State]{{Name: "Deposed", Reached: func(s State) bool {
			return s.Condition[1] == Sound && c.Candidates(&s)&watched == 0
		}}},
	}
}
