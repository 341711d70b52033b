package retention

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// ActionKind names an action of Retention.tla.
type ActionKind uint8

// The actions, in the order of Retention!Next.
const (
	CommitOp ActionKind = iota + 1
	Execute
	AnswerPoll
	Materialise
	TakeSnapshot
	PairCheckpoint
	RestartReplica
)

// ActionKinds returns all actions, in the order of Retention!Next.
func ActionKinds() []ActionKind { return actionNames.All() }

var actionNames = scaffold.Names[ActionKind]{
	CommitOp: "CommitOp", Execute: "Execute", AnswerPoll: "AnswerPoll",
	Materialise: "Materialise", TakeSnapshot: "TakeSnapshot", PairCheckpoint: "PairCheckpoint",
	RestartReplica: "RestartReplica",
}

// String returns the action's name in the module.
func (k ActionKind) String() string { return actionNames.Of(k) }

// Action is one labelled step: an action with its parameters. Fields that an action
// has no use for are zero, so that equal steps are equal values.
type Action struct {
	Kind ActionKind
	// Op is what commits.
	Op Op
	// Replica is r of Execute and AnswerPoll, From the offset of the latter.
	Replica, From uint8
}

// Name returns the action's name without parameters.
func (a Action) Name() string { return a.Kind.String() }

// String returns the label, as in CommitOp(purge,0,1) and Execute(1).
func (a Action) String() string {
	switch a.Kind {
	case CommitOp:
		return fmt.Sprintf("CommitOp(%s,%d,%d)", a.Op.Kind, a.Op.Consumer, a.Op.Number)
	case Execute:
		return fmt.Sprintf("Execute(%d)", a.Replica)
	case AnswerPoll:
		return fmt.Sprintf("AnswerPoll(%d,%d)", a.Replica, a.From)
	case Materialise, TakeSnapshot, PairCheckpoint, RestartReplica:
	}
	return a.Name()
}

// call returns the TLA+ text of the action.
func (a Action) call() scaffold.ActionCall {
	c := scaffold.Call(a.String())
	if a.Kind == CommitOp {
		c.Call = fmt.Sprintf(`CommitOp(Op("%s",%d,%d))`, a.Op.Kind, a.Op.Consumer, a.Op.Number)
	}
	return c
}

// ActionCalls returns every action that the module can take under c, each with all its
// parameters, in the order of Retention!Next.
//
// A configuration that Validate refuses is the caller's bug and panics.
func ActionCalls(c Config) []scaffold.ActionCall {
	m := newMachine(c)
	calls := lists.Map(m.ops, func(x Op) scaffold.ActionCall {
		return Action{Kind: CommitOp, Op: x}.call()
	})
	for r := range m.N {
		calls = append(calls, Action{Kind: Execute, Replica: uint8(r)}.call())
	}
	for r := range m.N {
		for from := range m.MaxOp + 1 {
			a := Action{Kind: AnswerPoll, Replica: uint8(r), From: uint8(from)}
			calls = append(calls, a.call())
		}
	}
	for kind := Materialise; kind <= RestartReplica; kind++ {
		calls = append(calls, Action{Kind: kind}.call())
	}
	return calls
}
