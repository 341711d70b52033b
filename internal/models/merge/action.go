package merge

import (
	"math/bits"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// ActionKind names an action of Merge.tla.
type ActionKind uint8

// The actions, in the order of Merge!Next.
const (
	ClientRequest ActionKind = iota + 1
	ReceivePrepare
	PrimaryCommit
	ReceiveCommit
	BecomePrimary
	Restart
	Wipe
	RepairPrepare
	RepairMerged
	Rot
	PowerLoss
	LoseRecord
	ReceiveStartView
	SendDoViewChange
	MergeVotes
	Abstain
)

// ActionKinds returns all actions, in the order of Merge!Next.
func ActionKinds() []ActionKind { return actionNames.All() }

var actionNames = scaffold.Names[ActionKind]{
	ClientRequest: "ClientRequest", ReceivePrepare: "ReceivePrepare",
	PrimaryCommit: "PrimaryCommit", ReceiveCommit: "ReceiveCommit", BecomePrimary: "BecomePrimary",
	Restart: "Restart", Wipe: "Wipe", RepairPrepare: "RepairPrepare", RepairMerged: "RepairMerged",
	Rot: "Rot", PowerLoss: "PowerLoss", LoseRecord: "LoseRecord",
	ReceiveStartView: "ReceiveStartView", SendDoViewChange: "SendDoViewChange",
	MergeVotes: "MergeVotes", Abstain: "Abstain",
}

// String returns the action's name in the module.
func (k ActionKind) String() string { return actionNames.Of(k) }

// ReplicaSet is a set of replicas: bit r is replica r.
type ReplicaSet uint8

func (s ReplicaSet) has(r uint8) bool { return s>>r&1 != 0 }

func (s ReplicaSet) size() int { return bits.OnesCount8(uint8(s)) }

// String is the set as "{0,1}".
func (s ReplicaSet) String() string { return scaffold.Bits(s) }

// Action is one labelled step: an action with its parameters. Fields that an action
// has no use for are zero, so that equal steps are equal values.
type Action struct {
	Kind ActionKind
	// Replica is r or p; SendDoViewChange has none.
	Replica uint8
	// Number is the op i, the op c of PowerLoss and LoseRecord, or the view v.
	Number uint8
	// Set is S of SendDoViewChange and MergeVotes.
	Set ReplicaSet
}

// Name returns the action's name without parameters.
func (a Action) Name() string { return a.Kind.String() }

// arguments returns the parameters, as expressions of the module without spaces.
func (a Action) arguments() []string {
	replica, number := strconv.Itoa(int(a.Replica)), strconv.Itoa(int(a.Number))
	switch a.Kind {
	case ClientRequest, ReceivePrepare, PrimaryCommit, ReceiveCommit, BecomePrimary, Restart, Wipe:
		return []string{replica}
	case RepairPrepare, RepairMerged, Rot, PowerLoss, LoseRecord, ReceiveStartView, Abstain:
		return []string{replica, number}
	case SendDoViewChange:
		return []string{a.Set.String(), number}
	case MergeVotes:
		return []string{replica, a.Set.String()}
	}
	return nil
}

// String returns the label: the action as the module calls it, without spaces.
func (a Action) String() string { return scaffold.Label(a.Name(), a.arguments()...) }

// ActionCalls returns every action that the module can take under c, each with all its
// parameters, in the order of Merge!Next. Sets that the guards always refuse are left out.
//
// A configuration that Validate refuses is the caller's bug and panics.
func ActionCalls(c Config) []scaffold.ActionCall {
	m := newMachine(c)
	var calls []scaffold.ActionCall
	add := func(a Action) { calls = append(calls, scaffold.Call(a.String())) }
	for _, kind := range ActionKinds() {
		if kind == SendDoViewChange {
			for v := uint8(1); int(v) <= c.MaxView; v++ {
				for _, set := range m.voting {
					add(Action{Kind: kind, Number: v, Set: set})
				}
			}
			continue
		}
		for r := range uint8(c.N) {
			m.eachOf(Action{Kind: kind, Replica: r}, add)
		}
	}
	return calls
}

// eachOf calls add for the action with each of its further parameters.
func (m *machine) eachOf(a Action, add func(Action)) {
	numbers := func(from, to int) {
		for _, a.Number = range scaffold.Range(from, to) {
			add(a)
		}
	}
	switch a.Kind {
	case RepairPrepare, RepairMerged, Rot:
		numbers(1, m.MaxOp)
	case PowerLoss, LoseRecord:
		numbers(0, m.MaxOp)
	case ReceiveStartView, Abstain:
		numbers(0, m.MaxView)
	case MergeVotes:
		for set := ReplicaSet(1); set < 1<<m.N; set++ {
			a.Set = set
			if set.has(a.Replica) {
				add(a)
			}
		}
	case ClientRequest, ReceivePrepare, PrimaryCommit, ReceiveCommit, BecomePrimary, Restart,
		Wipe, SendDoViewChange:
		add(a)
	}
}
