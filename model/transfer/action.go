package transfer

import (
	"fmt"
	"math/bits"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// ActionKind names an action of Transfer.tla.
type ActionKind uint8

// The actions.
const (
	ClientRequest ActionKind = iota + 1
	ReceivePrepare
	PrimaryCommit
	ReceiveCommit
	WalkExecute
	RepairHeader
	RepairPrepare
	StartViewChange
	MergeVotes
	BecomePrimary
	ReceiveStartView
	LateStartView
	Recover
	RaiseHead
	TakeCheckpoint
	StartTransfer
	FetchChunk
	ResumeTransfer
	AbandonTransfer
	Install
	Restart
	FetchSegment
	CorruptSegment
)

// parameter is what an action has besides its replica.
type parameter uint8

const (
	noParameter parameter = iota + 1
	opParameter
	viewParameter
	replicaParameter
	quorumParameter
)

// step computes the successors by one action.
type step func(m *machine, s *State, yield func(Action, State))

// actionKinds describes the actions. A fair one is taken by a live replica without
// anybody's leave: Transfer!FairStep.
var actionKinds = [...]struct {
	name      string
	parameter parameter
	fair      bool
	step      step
}{
	ClientRequest:    {"ClientRequest", noParameter, false, (*machine).clientRequest},
	ReceivePrepare:   {"ReceivePrepare", noParameter, true, (*machine).receivePrepare},
	PrimaryCommit:    {"PrimaryCommit", noParameter, true, (*machine).primaryCommit},
	ReceiveCommit:    {"ReceiveCommit", replicaParameter, true, (*machine).receiveCommit},
	WalkExecute:      {"WalkExecute", noParameter, true, (*machine).walkExecute},
	RepairHeader:     {"RepairHeader", opParameter, true, (*machine).repairHeader},
	RepairPrepare:    {"RepairPrepare", opParameter, true, (*machine).repairPrepare},
	StartViewChange:  {"StartViewChange", viewParameter, false, (*machine).startViewChange},
	MergeVotes:       {"MergeVotes", quorumParameter, false, (*machine).mergeVotes},
	BecomePrimary:    {"BecomePrimary", noParameter, true, (*machine).becomePrimary},
	ReceiveStartView: {"ReceiveStartView", replicaParameter, true, (*machine).receiveStartView},
	LateStartView:    {"LateStartView", viewParameter, false, (*machine).lateStartView},
	Recover:          {"Recover", replicaParameter, false, (*machine).recover},
	RaiseHead:        {"RaiseHead", noParameter, true, (*machine).raiseHead},
	TakeCheckpoint:   {"TakeCheckpoint", noParameter, false, (*machine).takeCheckpoint},
	StartTransfer:    {"StartTransfer", replicaParameter, true, (*machine).startTransfer},
	FetchChunk:       {"FetchChunk", noParameter, true, (*machine).fetchChunk},
	ResumeTransfer:   {"ResumeTransfer", replicaParameter, true, (*machine).resumeTransfer},
	AbandonTransfer:  {"AbandonTransfer", noParameter, true, (*machine).abandonTransfer},
	Install:          {"Install", noParameter, true, (*machine).install},
	Restart:          {"Restart", noParameter, false, (*machine).restart},
	FetchSegment:     {"FetchSegment", opParameter, true, (*machine).fetchSegment},
	CorruptSegment:   {"CorruptSegment", opParameter, false, (*machine).corruptSegment},
}

// ActionKinds returns all actions.
func ActionKinds() []ActionKind {
	return lists.Span(ClientRequest, CorruptSegment)
}

// String returns the action's name in the module.
func (k ActionKind) String() string {
	if k < ClientRequest || k > CorruptSegment {
		return fmt.Sprintf("ActionKind(%d)", uint8(k))
	}
	return actionKinds[k].name
}

// Fair reports whether a live replica takes the step without anybody's leave:
// Transfer!FairStep.
func (k ActionKind) Fair() bool { return actionKinds[k].fair }

// ReplicaSet is a set of replicas: bit r is replica r.
type ReplicaSet uint8

// String is the set as the module writes it, such as "{0,2}".
func (s ReplicaSet) String() string { return scaffold.Bits(s) }

func (s ReplicaSet) has(r int) bool { return s>>r&1 != 0 }

// quorumsOf returns the sets of so many of n replicas: Transfer!Quorums.
func quorumsOf(n, size int) []ReplicaSet {
	return lists.Filter(lists.Span(0, ReplicaSet(1<<n-1)), func(set ReplicaSet) bool {
		return bits.OnesCount8(uint8(set)) == size
	})
}

// Action is one labelled step: an action with its parameters. A parameter that an
// action does not have is zero, so that equal steps are equal values.
type Action struct {
	Kind ActionKind
	// Replica is r or p, who takes the step.
	Replica uint8
	// Argument is the second parameter: an op, a view, a replica or a [ReplicaSet].
	Argument uint8
}

// Name returns the action's name without parameters.
func (a Action) Name() string { return a.Kind.String() }

// String returns the label: the action as the module calls it, without spaces, as in
// MergeVotes(1,{1,2}).
func (a Action) String() string {
	text := a.Name() + "(" + strconv.Itoa(int(a.Replica))
	switch actionKinds[a.Kind].parameter {
	case noParameter:
	case opParameter, viewParameter, replicaParameter:
		text += "," + strconv.Itoa(int(a.Argument))
	case quorumParameter:
		text += "," + ReplicaSet(a.Argument).String()
	}
	return text + ")"
}

// ActionCall ties the label of an action to its call in TLA+, for the comparison with TLC. Its
// fields are Operator (a unique identifier), Call (a TLA+ expression) and Label.
type ActionCall scaffold.ActionCall

// ActionCalls returns every action that the module can take under c, each with all its
// parameters.
//
// A configuration that Validate refuses is the caller's bug and panics.
func ActionCalls(c Config) []ActionCall {
	m := newMachine(c)
	var calls []ActionCall
	for _, kind := range ActionKinds() {
		for r := range c.N {
			for _, argument := range m.arguments(kind) {
				a := Action{Kind: kind, Replica: uint8(r), Argument: argument}
				calls = append(calls, scaffold.Call(a.String()))
			}
		}
	}
	return calls
}

// arguments lists what Transfer!Next quantifies an action's second parameter over.
func (m *machine) arguments(kind ActionKind) []uint8 {
	switch actionKinds[kind].parameter {
	case noParameter:
	case opParameter:
		return scaffold.Range(1, m.MaxRequest)
	case viewParameter:
		return scaffold.Range(0, m.MaxView)
	case replicaParameter:
		return scaffold.Range(0, m.N-1)
	case quorumParameter:
		return lists.Map(m.quorums, func(quorum ReplicaSet) uint8 { return uint8(quorum) })
	}
	return []uint8{0}
}
