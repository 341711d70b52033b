package planes

import (
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// ActionKind names an action of Planes.tla.
type ActionKind uint8

// The actions, in the order of Planes!Next.
const (
	CommitPurge ActionKind = iota + 1
	CommitDeletion
	ExecuteMetadata
	CheckpointMetadata
	RestartNode
	ChangeView
	ConfirmFloor
	CommitOwnOp
	FenceNode
	FencePrimary
	AcknowledgeOp
	RouteRequest
	TakeRequest
	CommitRequest
	NameRange
	ReadRange
	LosePurge
)

var actionNames = scaffold.Names[ActionKind]{
	"", "CommitPurge", "CommitDeletion", "ExecuteMetadata", "CheckpointMetadata", "RestartNode",
	"ChangeView", "ConfirmFloor", "CommitOwnOp", "FenceNode", "FencePrimary", "AcknowledgeOp",
	"RouteRequest", "TakeRequest", "CommitRequest", "NameRange", "ReadRange", "LosePurge",
}

// ActionKinds returns all actions, in the order of Planes!Next.
func ActionKinds() []ActionKind { return actionNames.All() }

// String returns the action's name in the module.
func (k ActionKind) String() string { return actionNames.Of(k) }

// Action is one labelled step. Node is zero if the action has no parameter.
type Action struct {
	Kind ActionKind
	Node uint8
}

// Name returns the action's name without its parameter.
func (a Action) Name() string { return a.Kind.String() }

// String returns the label, as in FenceNode(1).
func (a Action) String() string {
	if !steps[a.Kind].ofNode {
		return a.Name()
	}
	return scaffold.Label(a.Name(), strconv.Itoa(int(a.Node)))
}

func (c Config) actions() (all []Action) {
	for _, kind := range ActionKinds() {
		for n := range uint8(c.N) {
			if n == 0 || steps[kind].ofNode {
				all = append(all, Action{kind, n})
			}
		}
	}
	return all
}

// ActionCalls returns every action that the module can take under c.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}
