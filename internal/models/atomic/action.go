package atomic

import (
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/vsr"
)

// ActionKind names an action of AtomicViewChange.tla.
type ActionKind uint8

// The actions, in the order of the text.
const (
	Prepare ActionKind = iota + 1
	Accept
	Fill
	AcknowledgeLate
	Commit
	Execute
	Leave
	StartView
	StartAgain
	Adopt
	Crash

	actionEnd // One past the last.
)

var actionNames = scaffold.Names[ActionKind]{
	Prepare: "Prepare", Accept: "Accept", Fill: "Fill", AcknowledgeLate: "AcknowledgeLate",
	Commit: "Commit", Execute: "Execute", Leave: "Leave", StartView: "StartView",
	StartAgain: "StartAgain", Adopt: "Adopt", Crash: "Crash",
}

// String returns the action's name in the module.
func (k ActionKind) String() string { return actionNames.Of(k) }

// Action is an action with its parameters. Arg is the view of Leave and Adopt, the quorum
// of StartView as a vsr.ReplicaSet, else 0.
type Action struct {
	Kind    ActionKind
	Replica int
	Arg     int
}

// Name is the action's name without parameters.
func (a Action) Name() string { return a.Kind.String() }

// String is the label: "Leave(1,2)", "StartView(1,{0,1})".
func (a Action) String() string {
	text := a.Kind.String() + "(" + strconv.Itoa(a.Replica)
	switch a.Kind { //nolint:exhaustive // The others have no second parameter.
	case Leave, Adopt:
		text += "," + strconv.Itoa(a.Arg)
	case StartView:
		text += "," + vsr.ReplicaSet(a.Arg).String()
	}
	return text + ")"
}

// quorums are the sets of two replicas.
var quorums = []vsr.ReplicaSet{0b011, 0b101, 0b110}

// ActionCalls returns the whole of Next: every action with every parameter that Next
// quantifies over.
func ActionCalls(c Config) []scaffold.ActionCall {
	var calls []scaffold.ActionCall
	for kind := ActionKind(1); kind < actionEnd; kind++ {
		arguments := []int{0}
		switch kind { //nolint:exhaustive // The others have no second parameter.
		case Leave, Adopt:
			arguments = lists.Span(0, c.MaxView)
		case StartView:
			arguments = lists.Map(quorums, func(q vsr.ReplicaSet) int { return int(q) })
		}
		for r := range N {
			for _, argument := range arguments {
				call := scaffold.Call(Action{Kind: kind, Replica: r, Arg: argument}.String())
				call.Call = strings.ReplaceAll(call.Label, ",", ", ")
				calls = append(calls, call)
			}
		}
	}
	return calls
}
