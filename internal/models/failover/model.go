package failover

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// ActionKind names an action of Failover.tla.
type ActionKind uint8

// The actions, in the order of Failover!Next.
const (
	Leave ActionKind = iota + 1
	Start
	CatchUp
	Join
	Follow
)

var actionNames = scaffold.Names[ActionKind]{"", "Leave", "Start", "CatchUp", "Join", "Follow"}

// Action is an action with the replica that takes it. Only Join and Follow have a sender.
type Action struct {
	Kind            ActionKind
	Replica, Sender uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Join(2,0).
func (a Action) String() string {
	if a.Kind != Join && a.Kind != Follow {
		return scaffold.Label(a.Name(), scaffold.Number(a.Replica))
	}
	return scaffold.Label(a.Name(), scaffold.Number(a.Replica), scaffold.Number(a.Sender))
}

// Actions lists each action within the bounds.
func (c Config) Actions() (all []Action) {
	for r := range uint8(c.N) {
		all = append(all, Action{Kind: Leave, Replica: r}, Action{Kind: Start, Replica: r},
			Action{Kind: CatchUp, Replica: r})
		for s := range uint8(c.N) {
			all = append(all, Action{Join, r, s}, Action{Follow, r, s})
		}
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.Actions(), Action.String), scaffold.Call)
}

// Step returns the state after an action, and whether the action is enabled.
func (c *Cluster) Step(a Action) (State, bool) {
	r, s, t := a.Replica, a.Sender, c.State
	view, enabled := c.View[r], false
	switch a.Kind {
	case Leave:
		alone := !c.PreVote || c.has("leaves_alone")
		enabled = c.timedOut(r) && int(view) < c.N && (alone || c.isViewChangeQuorum(c.granting(r)))
		t.View[r], t.Changing = view+1, t.Changing|1<<r
	case Join:
		enabled = In(c.Changing, s) && c.View[s] > view && c.Reaches(s, r)
		t.View[r], t.Changing = c.View[s], t.Changing|1<<r
	case Start:
		entered := c.Where(func(s uint8) bool { return c.View[s] == view })
		enabled = In(c.Changing, r) && c.primary(view) == r && In(c.voters(view), r) &&
			c.isViewChangeQuorum(c.voters(view)&entered)
		t.Changing &^= 1 << r
	case CatchUp:
		told := c.sendsHeartbeats(0) || c.timedOut(r) && !c.has("commit_withheld")
		enabled = In(c.Behind, r) && c.View[0] == 0 && c.Exchanges(r, 0) && told
	case Follow:
		behind := c.View[s] > view || c.View[s] == view && In(c.Changing, r)
		enabled = c.IsPrimary(s) && behind && c.Reaches(s, r)
		t.View[r], t.Changing = c.View[s], t.Changing&^(1<<r)
	}
	t.Behind &^= 1 << r
	return t, enabled && c.Working(r)
}

func (c *Cluster) viewStaysPut() bool {
	healthy := c.healthy()
	passedHealthy := c.Where(func(r uint8) bool {
		return scaffold.Exists(c.View[r], func(v uint8) bool {
			return In(healthy, c.primary(v)) && (!c.Lag || v > 0) && (!c.Split || v > 1)
		})
	})
	return healthy&passedHealthy == 0
}

func (c *Cluster) serves(actions []Action) bool {
	enabled := func(a Action) bool { _, is := c.Step(a); return is }
	return c.Where(func(p uint8) bool { return c.IsPrimary(p) && c.CanCommit(p) }) != 0 ||
		slices.ContainsFunc(actions, enabled)
}

// Model returns the model of Failover.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.Actions()
	return explore.Model[State, Action]{
		Name: "Failover", Key: c.appendKey, Canonical: c.AppendCanonical, Init: c.Initial,
		Next: func(s State, yield func(Action, State)) {
			now := Cluster{c, s}
			for _, a := range actions {
				if t, enabled := now.Step(a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("ViewStaysPut", "a healthy replica has left the view of a healthy primary",
				func(s *State) bool { return (&Cluster{c, *s}).viewStaysPut() }),
			scaffold.Holds("Serves", "no step is left, and no primary can commit",
				func(s *State) bool { return (&Cluster{c, *s}).serves(actions) }),
		},
		Sometimes: []explore.Goal[State]{{Name: "FailedOver", Reached: func(s State) bool {
			return (&Cluster{c, s}).IsPrimary(1)
		}}},
	}
}
