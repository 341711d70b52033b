package membership

import (
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// ActionKind names an action of Membership.tla.
type ActionKind uint8

// The actions, in the order of Membership!Next.
const (
	Request ActionKind = iota + 1
	NoOp
	Store
	Commit
	Checkpoint
	Timeout
	Wipe
	Install
	Recover
	Rejoin
	Change
	Join
	Adopt
	Enter
	Tell
	JoinLate
	StartView
	PowerLoss
	Read
	Retire
	Fence
)

var actionNames = scaffold.Names[ActionKind]{
	"", "Request", "NoOp", "Store", "Commit", "Checkpoint", "Timeout", "Wipe", "Install", "Recover",
	"Rejoin", "Change", "Join", "Adopt", "Enter", "Tell", "JoinLate", "StartView", "PowerLoss",
	"Read", "Retire", "Fence",
}

// Action is an action with its arguments.
type Action struct {
	Kind ActionKind
	// Node takes the action. Retire and Fence have only their epoch, in Second.
	Node uint8
	// Second is a node, a view, an epoch, an op or a set of nodes.
	Second uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Tell(2,1).
func (a Action) String() string {
	arguments := lists.Map([]uint8{a.Node, a.Second}, scaffold.Number)
	if a.Kind == StartView {
		arguments[1] = scaffold.Bits(a.Second)
	}
	switch {
	case a.Kind == Retire, a.Kind == Fence:
		arguments = arguments[1:]
	case a.Kind <= Wipe, a.Kind == Read:
		arguments = arguments[:1]
	}
	return scaffold.Label(a.Name(), arguments...)
}

func (c Config) actions() (all []Action) {
	for r := range c.Nodes() {
		add := func(seconds uint8, kinds ...ActionKind) {
			for _, kind := range kinds {
				for second := range seconds {
					all = append(all, Action{kind, r, second})
				}
			}
		}
		add(1, Request, NoOp, Store, Commit, Checkpoint, Timeout, Wipe, Read)
		add(c.Nodes(), Install, Recover, Rejoin)
		add(c.Views(), Change, Join, Adopt, Enter)
		add(c.Epochs(), Tell, JoinLate)
		add(1<<c.N, StartView)
		add(uint8(c.MaxRequest+2*c.MaxEpoch+1), PowerLoss)
	}
	for e := range c.Epochs() {
		all = append(all, Action{Kind: Retire, Second: e}, Action{Kind: Fence, Second: e})
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}
