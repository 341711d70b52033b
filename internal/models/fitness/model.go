package fitness

import (
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// ActionKind names an action of Fitness.tla.
type ActionKind uint8

// Lapse is the only action.
const Lapse ActionKind = 1

var actionNames = scaffold.Names[ActionKind]{"", "Lapse"}

// Action is an action with the node that takes it.
type Action struct {
	Kind     ActionKind
	Observer uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Lapse(2).
func (a Action) String() string { return scaffold.Label(a.Name(), scaffold.Number(a.Observer)) }

// Actions lists each action within the bounds.
func (c Config) Actions() []Action {
	return lists.Map(scaffold.Range(0, c.N-1), func(o uint8) Action { return Action{Lapse, o} })
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.Actions(), Action.String), scaffold.Call)
}

// Initial returns each choice of links and slow disks.
func (c Config) Initial() (all []State) {
	networks := []State{{}}
	for a := range uint8(c.N) {
		for b := range a {
			for _, s := range networks { // Each stays in the list too, without this link.
				s.Linked[a], s.Linked[b] = s.Linked[a]|1<<b, s.Linked[b]|1<<a
				networks = append(networks, s)
				if c.Delays {
					s.Late[a], s.Late[b] = s.Late[a]|1<<b, s.Late[b]|1<<a
					networks = append(networks, s)
				}
			}
		}
	}
	for _, s := range networks {
		for s.Slow = 0; s.Slow == 0 || c.Disks && s.Slow < 1<<c.N; s.Slow++ {
			all = append(all, s)
		}
	}
	return all
}

// Step returns the state after an action, and whether the action is enabled.
func (c *Cluster) Step(a Action) (State, bool) {
	t := c.State
	t.Blames[a.Observer] = c.Unfit(a.Observer)
	return t, t != c.State
}

func (c *Cluster) someVoterLeads() bool { return c.primaries() != 0 }

func (c *Cluster) primariesArePrompt() bool {
	if !c.settled() || !c.hasHealthyQuorum() {
		return true
	}
	late := c.where(func(p uint8) bool { return !c.isQuorum(c.prompt(p)) })
	return c.primaries()&(c.Slow|late) == 0
}

func (c *Cluster) primariesReachEachOther() bool {
	hubs := c.Voters() & c.where(func(h uint8) bool { return c.isQuorum(c.Near(h)) })
	if c.Slow != 0 || c.Late != [nodesMax]uint8{} || hubs == 0 || !c.settled() {
		return true
	}
	primaries := c.primaries()
	return primaries&c.where(func(p uint8) bool { return primaries&^c.Up(p) != 0 }) == 0
}

func (c *Cluster) overloadBlamesNoNode() bool {
	return !c.isQuorum(c.Slow) || c.Blames == [nodesMax]uint8{}
}

// Model returns the model of Fitness.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.Actions()
	always := func(name, violation string, holds func(*Cluster) bool) explore.Property[State] {
		return scaffold.Holds(name, violation, func(s *State) bool { return holds(&Cluster{c, *s}) })
	}
	return explore.Model[State, Action]{
		Name: "Fitness", Key: appendKey, Canonical: c.appendCanonical, Init: c.Initial,
		Next: func(s State, yield func(Action, State)) {
			now := Cluster{c, s}
			for _, a := range actions {
				if t, enabled := now.Step(a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			always("SomeVoterLeads", "a quorum asks to end the view of every voter",
				(*Cluster).someVoterLeads),
			always("LeadersArePrompt", "a slow node keeps its views beside a healthy quorum",
				(*Cluster).primariesArePrompt),
			always("LeadersReachEachOther", "two nodes without a route both keep their views",
				(*Cluster).primariesReachEachOther),
			always("OverloadBlamesNoNode", "a node is blamed although most disks are slow",
				(*Cluster).overloadBlamesNoNode),
		},
		Sometimes: []explore.Goal[State]{{Name: "Deposed", Reached: func(s State) bool {
			now := Cluster{c, s}
			return s.Blames[0]&^now.primaries() != 0
		}}},
	}
}
