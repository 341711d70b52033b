package paper

import (
	"math/bits"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// ActionKind names an action of Paper.tla.
type ActionKind uint8

// The actions.
const (
	ReceiveRequest ActionKind = iota + 1
	ReceivePrepare
	Commit
	ReceiveCommit
	StartViewChange
	DoViewChange
	StartView
	ReceiveStartView
	StateTransfer
	Crash
	AnswerRecovery
	Recover
)

var actionNames = scaffold.Names[ActionKind]{
	"", "ReceiveRequest", "ReceivePrepare", "Commit", "ReceiveCommit", "StartViewChange",
	"DoViewChange", "StartView", "ReceiveStartView", "StateTransfer", "Crash", "AnswerRecovery",
	"Recover",
}

// String returns the action's name in the module.
func (k ActionKind) String() string { return actionNames.Of(k) }

// Action is one labelled step of a replica.
type Action struct {
	Kind    ActionKind
	Replica uint8
	// Arg is the second parameter, or 0. The voters of StartView are a bit mask.
	Arg uint8
}

// Name returns the action's name without parameters.
func (a Action) Name() string { return a.Kind.String() }

// String returns the label, as in StartView(1,{1,2}).
func (a Action) String() string {
	replica := number(a.Replica)
	switch a.Kind { //nolint:exhaustive // The others have a number as their second parameter.
	case DoViewChange, Crash, Recover:
		return scaffold.Label(a.Name(), replica)
	case StartView:
		return scaffold.Label(a.Name(), replica, scaffold.Bits(a.Arg))
	}
	return scaffold.Label(a.Name(), replica, number(a.Arg))
}

var number = scaffold.Number[uint8]

// actions returns every action with all its parameters: Paper!Next.
func actions(c Config) []Action {
	var all []Action
	for r := range uint8(c.N) {
		each := func(from, to int, kinds ...ActionKind) {
			for _, kind := range kinds {
				for arg := uint8(from); int(arg) <= to; arg++ {
					self := (kind == StateTransfer || kind == AnswerRecovery) && arg == r
					if !self && (kind != StartView || bits.OnesCount8(arg) > c.N/2) {
						all = append(all, Action{kind, r, arg})
					}
				}
			}
		}
		each(1, c.MaxRequest, ReceiveRequest, ReceivePrepare, Commit, ReceiveCommit)
		each(1, c.MaxView, StartViewChange, ReceiveStartView)
		each(1, 1<<c.N-1, StartView)
		each(0, c.N-1, StateTransfer, AnswerRecovery)
		each(0, 0, DoViewChange, Crash, Recover)
	}
	return all
}

// ActionCalls returns every action that the module can take under c.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(actions(c), Action.String), scaffold.Call)
}
