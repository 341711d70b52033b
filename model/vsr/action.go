package vsr

import (
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/traces"
)

// ActionKind is an action of spec/VSR.tla without its parameters.
type ActionKind uint8

// The actions in the order of the modules Normal, CommitWalk, Repair, ViewChange, Recovery. Actions
// that were added later come last, so that the existing numbers do not change.
const (
	ActionClientRequest ActionKind = iota + 1
	ActionReceivePrepare
	ActionPrimaryCommit
	ActionReceiveCommit
	ActionWalkExecute
	ActionPipelineExecute
	ActionStallTruncate
	ActionRepairPrepare
	ActionStartViewChange
	ActionReceiveStartViewChange
	ActionSendDoViewChange
	ActionMergeVotes
	ActionBecomePrimary
	ActionReceiveStartView
	ActionRestart
	ActionAnswerProbe
	ActionRecover
	ActionPrimaryStore

	actionEnd // One past the last.
)

// parameter says what an action's second parameter is.
type parameter uint8

const (
	noParameter      parameter = iota + 1 // The replica is the only parameter.
	opParameter                           // An op, from 1 to MaxRequest.
	viewParameter                         // A view, from 0 to MaxView.
	replicaParameter                      // Another replica.
	quorumParameter                       // A quorum of replicas.
)

var actionKinds = [actionEnd]struct {
	name      string
	parameter parameter
}{
	ActionClientRequest:          {traces.ActionClientRequest, noParameter},
	ActionReceivePrepare:         {traces.ActionReceivePrepare, noParameter},
	ActionPrimaryCommit:          {traces.ActionPrimaryCommit, noParameter},
	ActionReceiveCommit:          {traces.ActionReceiveCommit, opParameter},
	ActionWalkExecute:            {traces.ActionWalkExecute, noParameter},
	ActionPipelineExecute:        {traces.ActionPipelineExecute, noParameter},
	ActionStallTruncate:          {traces.ActionStallTruncate, noParameter},
	ActionRepairPrepare:          {traces.ActionRepairPrepare, opParameter},
	ActionStartViewChange:        {traces.ActionStartViewChange, noParameter},
	ActionReceiveStartViewChange: {traces.ActionReceiveStartViewChange, viewParameter},
	ActionSendDoViewChange:       {traces.ActionSendDoViewChange, noParameter},
	ActionMergeVotes:             {traces.ActionMergeVotes, quorumParameter},
	ActionBecomePrimary:          {traces.ActionBecomePrimary, noParameter},
	ActionReceiveStartView:       {traces.ActionReceiveStartView, viewParameter},
	ActionRestart:                {traces.ActionRestart, noParameter},
	ActionAnswerProbe:            {traces.ActionAnswerProbe, replicaParameter},
	ActionRecover:                {traces.ActionRecover, viewParameter},
	ActionPrimaryStore:           {traces.ActionPrimaryStore, noParameter},
}

// ActionKinds returns every kind in order. The caller owns the slice.
func ActionKinds() []ActionKind {
	return lists.Span(1, actionEnd-1)
}

// String is the action's name in spec and traces.
func (k ActionKind) String() string {
	if k >= 1 && k < actionEnd {
		return actionKinds[k].name
	}
	return fmt.Sprintf("ActionKind(%d)", uint8(k))
}

// ParseActionKind reads what [ActionKind.String] writes.
func ParseActionKind(name string) (ActionKind, error) {
	for k := ActionKind(1); k < actionEnd; k++ {
		if actionKinds[k].name == name {
			return k, nil
		}
	}
	return 0, fmt.Errorf("action %q: expected one of %s", name,
		strings.Join(traces.Actions(), ", "))
}

// Action is an action of the spec with its parameters: the label of an edge of the
// state graph.
type Action struct {
	Kind ActionKind
	// Replica is the replica that takes the step. It is the action's first parameter.
	Replica int
	// Arg is the second parameter, 0 where there is none: an op (ReceiveCommit,
	// RepairPrepare), a view (ReceiveStartViewChange, ReceiveStartView, Recover), a
	// replica (AnswerProbe) or a [ReplicaSet] (MergeVotes).
	Arg int
}

// Name is the action's name without parameters.
func (a Action) Name() string {
	return a.Kind.String()
}

// String is the label: "ReceiveCommit(1,2)", "MergeVotes(1,{0,1})".
func (a Action) String() string {
	text := a.Kind.String() + "(" + strconv.Itoa(a.Replica)
	if a.Kind < 1 || a.Kind >= actionEnd {
		return text + "," + strconv.Itoa(a.Arg) + ")"
	}
	switch actionKinds[a.Kind].parameter {
	case noParameter:
	case opParameter, viewParameter, replicaParameter:
		text += "," + strconv.Itoa(a.Arg)
	case quorumParameter:
		text += "," + ReplicaSet(a.Arg).String()
	}
	return text + ")"
}

// operator returns a TLA+ identifier for the action with its parameters: "MergeVotes_1_01".
func (a Action) operator() string {
	call, set, _ := strings.Cut(a.String(), "{")
	return scaffold.Call(call).Operator + strings.NewReplacer(",", "", "})", "").Replace(set)
}

// ActionCall pairs the label of an action with the TLA+ expression that takes it. The comparison of
// this model's state graph with TLC's needs both. Its fields are Operator (a unique identifier),
// Call (a TLA+ expression) and Label.
type ActionCall scaffold.ActionCall

// ActionCalls returns every action with every parameter that the spec's Next quantifies over, so
// that the disjunction of the calls is Next. Some of them are never enabled, such as a replica's
// answer to its own probe. It returns nil if a bound is [Unbounded], because the list would be
// infinite.
func ActionCalls(c Config) []ActionCall {
	if !c.Bounded() {
		return nil
	}
	var calls []ActionCall
	for kind := ActionKind(1); kind < actionEnd; kind++ {
		for r := range c.N {
			for _, arg := range argumentsOf(&c, kind) {
				a := Action{Kind: kind, Replica: r, Arg: arg}
				calls = append(calls, ActionCall{
					Operator: a.operator(), Call: strings.ReplaceAll(a.String(), ",", ", "), Label: a.String(),
				})
			}
		}
	}
	return calls
}

// argumentsOf lists the values of an action's second parameter over which Next quantifies.
func argumentsOf(c *Config, kind ActionKind) []int {
	first, last := 0, 0
	switch actionKinds[kind].parameter {
	case noParameter:
	case opParameter:
		first, last = 1, c.MaxRequest
	case viewParameter:
		last = c.MaxView
	case replicaParameter:
		last = c.N - 1
	case quorumParameter:
		sets := c.voterSets()
		for size := c.Quorums().ViewChange + 1; c.MergeAgain && size <= c.N; size++ {
			sets = slices.Concat(sets, setsOf[c.N][size])
		}
		return lists.Map(sets, func(set ReplicaSet) int { return int(set) })
	}
	return lists.Span(first, last)
}

// ReplicaSet is a set of replicas: bit r is replica r.
type ReplicaSet uint8

// Has reports whether r is in the set.
func (s ReplicaSet) Has(r int) bool {
	return s>>r&1 != 0
}

// Len is the number of members.
func (s ReplicaSet) Len() int {
	return bits.OnesCount8(uint8(s))
}

// Members returns the replicas of the set, ascending.
func (s ReplicaSet) Members() []int {
	members := make([]int, 0, s.Len())
	for r := range 8 {
		if s.Has(r) {
			members = append(members, r)
		}
	}
	return members
}

// String is the set as "{0,1}".
func (s ReplicaSet) String() string {
	return "{" + lists.Join(s.Members(), ",", strconv.Itoa) + "}"
}
