package partitionlog

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// ActionKind names an action of PartitionLog.tla.
type ActionKind uint8

// The actions, in the order of PartitionLog!Next.
const (
	AppendPrepare ActionKind = iota + 1
	Replicate
	WriteLog
	PublishFrontier
	Kill
	PowerLoss
	Restart
	ElectPrimary
	Detach
)

// partitionActionNames are the names in the module, by kind.
var partitionActionNames = scaffold.Names[ActionKind]{
	AppendPrepare: "AppendPrepare", Replicate: "Replicate", WriteLog: "WriteLog",
	PublishFrontier: "PublishFrontier", Kill: "Kill", PowerLoss: "PowerLoss",
	Restart: "Restart", ElectPrimary: "ElectPrimary", Detach: "Detach",
}

// ActionKinds returns all actions, in the order of PartitionLog!Next.
func ActionKinds() []ActionKind { return partitionActionNames.All() }

// String returns the action's name in the module.
func (k ActionKind) String() string { return partitionActionNames.Of(k) }

// Action is one labelled step: an action with its parameters. Fields that
// an action has no use for are zero, so that equal steps are equal values.
type Action struct {
	Kind ActionKind
	// Group is g of AppendPrepare, Replicate and ElectPrimary, by its policy.
	Group Policy
	// Replica is r of Replicate, WriteLog and PublishFrontier, and w of ElectPrimary.
	Replica uint8
	// Members are the replicas that crash (Kill, PowerLoss, Detach), or the voters
	// (ElectPrimary).
	Members ReplicaSet
	// Keep is the number of records that are whole on each disk, Torn the replicas where
	// the next one is there in part (PowerLoss, Detach).
	Keep [ReplicasMax]uint8
	Torn ReplicaSet
}

// Name returns the action's name without parameters.
func (a Action) Name() string { return a.Kind.String() }

// arguments returns the arguments as canonical text, as TLA+ and as part of an
// identifier. All are empty where the action has none.
func (a Action) arguments() (canonical, tla, word []string) {
	group, replica := strconv.Quote(a.Group.String()), strconv.Itoa(int(a.Replica))
	add := func(c, t, w string) {
		canonical, tla, word = append(canonical, c), append(tla, t), append(word, w)
	}
	members := func(set ReplicaSet) {
		add(scaffold.Bits(set), scaffold.Bits(set), digits(set))
	}
	switch a.Kind {
	case AppendPrepare:
		add(group, group, a.Group.String())
	case Replicate:
		add(group, group, a.Group.String())
		add(replica, replica, replica)
	case WriteLog, PublishFrontier:
		add(replica, replica, replica)
	case Kill:
		members(a.Members)
	case PowerLoss, Detach:
		members(a.Members)
		add(a.keep())
		members(a.Torn)
	case ElectPrimary:
		add(group, group, a.Group.String())
		members(a.Members)
		add(replica, replica, replica)
	case Restart:
	}
	return canonical, tla, word
}

// keep is the argument keep of PowerLoss: a function on the replicas that crash. In
// TLA+ it is written without the operators of module TLC.
func (a Action) keep() (canonical, tla, word string) {
	var pairs, values, kept []string
	for r := range ReplicasMax {
		value := strconv.Itoa(int(a.Keep[r]))
		values = append(values, value)
		if a.Members.has(r) {
			pairs = append(pairs, fmt.Sprintf("%d:%s", r, value))
			kept = append(kept, value)
		}
	}
	return "[" + strings.Join(pairs, ",") + "]",
		fmt.Sprintf("[r \\in %s |-> <<%s>>[r + 1]]", scaffold.Bits(a.Members),
			strings.Join(values, ", ")),
		strings.Join(kept, "")
}

// String returns the label: the name and its arguments as canonical text, as in
// PowerLoss({0,2},[0:1,2:0],{2}).
func (a Action) String() string {
	canonical, _, _ := a.arguments()
	return scaffold.Label(a.Name(), canonical...)
}

// call returns the TLA+ text of the action.
func (a Action) call() scaffold.ActionCall {
	_, tla, word := a.arguments()
	return scaffold.CallWith(a.Name(), a.String(), tla, word)
}

// digits returns the members of a set as one word, for identifiers; "none" if empty.
func digits(set ReplicaSet) string {
	return cmp.Or(lists.Join(scaffold.Members(set), "", strconv.Itoa), "none")
}

// Actions returns every action that the module can take under c, each
// with all its parameters, in the order of PartitionLog!Next.
//
// A configuration that Validate refuses is the caller's bug and panics.
func Actions(c Config) []scaffold.ActionCall {
	scaffold.MustValidate(c)
	var calls []scaffold.ActionCall
	add := func(a Action) { calls = append(calls, a.call()) }
	for _, kind := range ActionKinds() {
		switch kind {
		case AppendPrepare:
			for _, g := range c.Policies {
				add(Action{Kind: kind, Group: g})
			}
		case Replicate:
			for _, g := range c.Policies {
				for r := range c.N {
					add(Action{Kind: kind, Group: g, Replica: uint8(r)})
				}
			}
		case WriteLog, PublishFrontier:
			for r := range c.N {
				add(Action{Kind: kind, Replica: uint8(r)})
			}
		case Kill, PowerLoss, Detach:
			if kind == Detach && !c.Detaches {
				continue
			}
			for set := ReplicaSet(1); set <= c.all(); set++ {
				c.addCrashes(add, 0, Action{Kind: kind, Members: set})
			}
		case Restart:
			add(Action{Kind: kind})
		case ElectPrimary:
			for _, g := range c.Policies {
				c.eachVote(func(voters ReplicaSet, w int) {
					add(Action{Kind: kind, Group: g, Members: voters, Replica: uint8(w)})
				})
			}
		}
	}
	return calls
}

// addCrashes adds the crashes of a set, with every fate of its replicas from r on.
func (c Config) addCrashes(add func(Action), r int, a Action) {
	switch {
	case a.Kind == Kill || r == c.N:
		add(a)
		return
	case !a.Members.has(r):
		c.addCrashes(add, r+1, a)
		return
	}
	for keep := range c.MaxOp + 1 {
		a.Keep[r] = uint8(keep)
		c.addCrashes(add, r+1, a)
		if keep < c.MaxOp {
			torn := a
			torn.Torn |= 1 << r
			c.addCrashes(add, r+1, torn)
		}
	}
}
