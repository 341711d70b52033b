package reads

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// ActionKind names an action of Reads.tla.
type ActionKind uint8

// The actions, in the order of Reads!Next.
const (
	ClientRequest ActionKind = iota + 1
	ReceivePrepare
	PrimaryCommit
	ReceiveCommit
	WalkExecute
	SendDoViewChange
	BecomePrimary
	ReceiveStartView
	ReceiveRead
	AskIndex
	ConfirmView
	AnswerIndex
	AnswerRead
	ReadLocally
	Tick
	ReadRange
)

// ActionKinds returns all actions, in the order of Reads!Next.
func ActionKinds() []ActionKind { return actionNames.All() }

var actionNames = scaffold.Names[ActionKind]{
	ClientRequest: "ClientRequest", ReceivePrepare: "ReceivePrepare",
	PrimaryCommit: "PrimaryCommit", ReceiveCommit: "ReceiveCommit", WalkExecute: "WalkExecute",
	SendDoViewChange: "SendDoViewChange", BecomePrimary: "BecomePrimary",
	ReceiveStartView: "ReceiveStartView", ReceiveRead: "ReceiveRead", AskIndex: "AskIndex",
	ConfirmView: "ConfirmView", AnswerIndex: "AnswerIndex", AnswerRead: "AnswerRead",
	ReadLocally: "ReadLocally", Tick: "Tick", ReadRange: "ReadRange",
}

// String returns the action's name in the module.
func (k ActionKind) String() string { return actionNames.Of(k) }

// Action is one labelled step: an action with its parameters. Fields that an action
// has no use for are zero, so that equal steps are equal values.
type Action struct {
	Kind ActionKind
	// Replica is r or p of the actions that have one.
	Replica uint8
	// Number is k of ReceiveCommit, v of SendDoViewChange and ReceiveStartView, p of AskIndex,
	// i (from 1) of ConfirmView, AnswerIndex, AnswerRead and ReadRange.
	Number uint8
}

// Name returns the action's name without parameters.
func (a Action) Name() string { return a.Kind.String() }

// arguments returns the parameters.
func (a Action) arguments() []string {
	switch a.Kind {
	case ClientRequest, ReceivePrepare, PrimaryCommit, WalkExecute, BecomePrimary,
		ReceiveRead, ReadLocally, Tick:
		return []string{number(a.Replica)}
	case ReceiveCommit, SendDoViewChange, ReceiveStartView, AskIndex, ConfirmView:
		return []string{number(a.Replica), number(a.Number)}
	case AnswerIndex, AnswerRead, ReadRange:
		return []string{number(a.Number)}
	}
	return nil
}

// String returns the label: the action as the module calls it, without spaces, as in
// ConfirmView(2,1).
func (a Action) String() string { return scaffold.Label(a.Name(), a.arguments()...) }

// call returns the TLA+ text of the action. A wrapper calls reads that have not arrived
// too, of which the module's sequence of reads knows nothing.
func (a Action) call() scaffold.ActionCall {
	c := scaffold.Call(a.String())
	if a.Kind == ConfirmView || a.Kind == AnswerIndex || a.Kind == AnswerRead || a.Kind == ReadRange {
		c.Call = fmt.Sprintf("%d <= Len(reads) /\\ %s", a.Number, c.Call)
	}
	return c
}

// ActionCalls returns every action that the module can take under c, each with all its
// parameters, in the order of Reads!Next.
//
// A configuration that Validate refuses is the caller's bug and panics.
func ActionCalls(c Config) []scaffold.ActionCall {
	m := newMachine(c)
	var calls []scaffold.ActionCall
	for _, kind := range ActionKinds() {
		first, last := 0, 0 // The range of Number.
		switch kind {
		case ReceiveCommit:
			first, last = 1, m.MaxOp
		case SendDoViewChange, ReceiveStartView:
			first, last = 0, m.MaxView
		case AskIndex:
			first, last = 0, m.N-1
		case ConfirmView, AnswerIndex, AnswerRead, ReadRange:
			first, last = 1, m.MaxRead
		case ClientRequest, ReceivePrepare, PrimaryCommit, WalkExecute, BecomePrimary,
			ReceiveRead, ReadLocally, Tick:
		}
		replicas := m.N
		if kind == AnswerIndex || kind == AnswerRead || kind == ReadRange {
			replicas = 1
		}
		for r := range replicas {
			for n := first; n <= last; n++ {
				a := Action{Kind: kind, Replica: uint8(r), Number: uint8(n)}
				calls = append(calls, a.call())
			}
		}
	}
	return calls
}
