package consumergroups

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// ActionKind names an action of ConsumerGroups.tla.
type ActionKind uint8

// The actions, in the order of ConsumerGroups!Next.
const (
	CommitMessage ActionKind = iota + 1
	Execute
	CheckpointGroup
	RestartReplica
	Poll
	CommitOffset
)

// ActionKinds returns all actions, in the order of ConsumerGroups!Next.
func ActionKinds() []ActionKind { return actionNames.All() }

var actionNames = scaffold.Names[ActionKind]{
	CommitMessage: "CommitMessage", Execute: "Execute", CheckpointGroup: "CheckpointGroup",
	RestartReplica: "RestartReplica", Poll: "Poll", CommitOffset: "CommitOffset",
}

// String returns the action's name in the module.
func (k ActionKind) String() string { return actionNames.Of(k) }

// Action is one labelled step: an action with its parameters. Fields that an action
// has no use for are zero, so that equal steps are equal values.
type Action struct {
	Kind ActionKind
	// Message is what commits. Of Poll and CommitOffset it has the client and the partition.
	Message Message
	// Replica is r of Execute.
	Replica uint8
}

// Name returns the action's name without parameters.
func (a Action) Name() string { return a.Kind.String() }

// String returns the label, as in CommitMessage(join,1,1) and Execute(1).
func (a Action) String() string {
	switch a.Kind {
	case CommitMessage:
		return fmt.Sprintf("CommitMessage(%s,%d,%d)", a.Message.Kind, a.Message.Client,
			a.Message.Number)
	case Execute:
		return fmt.Sprintf("Execute(%d)", a.Replica)
	case Poll, CommitOffset:
		return fmt.Sprintf("%s(%d,%d)", a.Kind, a.Message.Client, a.Message.Number)
	case CheckpointGroup, RestartReplica:
	}
	return a.Name()
}

// call returns the TLA+ text of the action.
func (a Action) call() scaffold.ActionCall {
	c := scaffold.Call(a.String())
	if x := a.Message; a.Kind == CommitMessage {
		c.Call = fmt.Sprintf(`CommitMessage(Message("%s",%d,%d))`, x.Kind, x.Client, x.Number)
	}
	return c
}

// ActionCalls returns every action that the module can take under c, each with all its
// parameters, in the order of ConsumerGroups!Next.
//
// A configuration that Validate refuses is the caller's bug and panics.
func ActionCalls(c Config) []scaffold.ActionCall {
	m := newMachine(c)
	var calls []scaffold.ActionCall
	for _, x := range m.messages {
		calls = append(calls, Action{Kind: CommitMessage, Message: x}.call())
	}
	for r := range m.N {
		calls = append(calls, Action{Kind: Execute, Replica: uint8(r)}.call())
	}
	for _, a := range append([]Action{{Kind: CheckpointGroup}, {Kind: RestartReplica}}, m.uses...) {
		calls = append(calls, a.call())
	}
	return calls
}
