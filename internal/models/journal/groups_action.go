package journal

import (
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// GroupsActionKind names an action of JournalGroups.tla.
type GroupsActionKind uint8

// The actions, in the order of JournalGroups!Next.
const (
	GroupsAppendPrepare GroupsActionKind = iota + 1
	GroupsAdopt
	GroupsSayStates
	GroupsSync
	GroupsWriteSuperblock
	GroupsTakeSnapshot
	GroupsRelease
	GroupsMove
	GroupsCrash
	GroupsRot
	GroupsBoot
)

// groupsActionNames are the names in the module, by kind.
var groupsActionNames = scaffold.Names[GroupsActionKind]{
	GroupsAppendPrepare: "AppendPrepare", GroupsAdopt: "Adopt", GroupsSayStates: "SayStates",
	GroupsSync: "Sync", GroupsWriteSuperblock: "WriteSuperblock",
	GroupsTakeSnapshot: "TakeSnapshot", GroupsRelease: "Release", GroupsMove: "Move",
	GroupsCrash: "Crash", GroupsRot: "Rot", GroupsBoot: "Boot",
}

// GroupsActionKinds returns all actions, in the order of JournalGroups!Next.
func GroupsActionKinds() []GroupsActionKind { return groupsActionNames.All() }

// String returns the action's name in the module.
func (k GroupsActionKind) String() string { return groupsActionNames.Of(k) }

// GroupsAction is one labelled step: an action with its parameters. Fields that an
// action has no use for are zero, so that equal steps are equal values.
type GroupsAction struct {
	Kind GroupsActionKind
	// Group is the group, from 1.
	Group uint8
	// Number is the op of TakeSnapshot, the last batch kept of Crash, the batch of Rot.
	Number uint8
	// Torn: the batch behind it is there in part (Crash).
	Torn bool
}

// Name returns the action's name without parameters.
func (a GroupsAction) Name() string { return a.Kind.String() }

// arguments returns the arguments. truth writes a boolean, as canonical text or as TLA+.
func (a GroupsAction) arguments(truth func(bool) string) []string {
	group, number := strconv.Itoa(int(a.Group)), strconv.Itoa(int(a.Number))
	switch a.Kind { //nolint:exhaustive // the others have no argument
	case GroupsAppendPrepare, GroupsAdopt:
		return []string{group}
	case GroupsTakeSnapshot:
		return []string{group, number}
	case GroupsCrash:
		return []string{number, truth(a.Torn)}
	case GroupsRot:
		return []string{number}
	}
	return nil
}

// String returns the label: the name and its arguments as canonical text, as in
// Crash(2,T).
func (a GroupsAction) String() string {
	return scaffold.Label(a.Name(), a.arguments(scaffold.Bool)...)
}

// call returns the TLA+ text of the action.
func (a GroupsAction) call() scaffold.ActionCall {
	return scaffold.CallWith(a.Name(), a.String(), a.arguments(tlaBool), a.arguments(scaffold.Bool))
}

// GroupsActions returns every action that the module can take under c, each with all its
// parameters, in the order of JournalGroups!Next.
//
// A configuration that Validate refuses is the caller's bug and panics.
func GroupsActions(c GroupsConfig) []scaffold.ActionCall {
	newJournalGroups(c)
	var calls []scaffold.ActionCall
	add := func(a GroupsAction) { calls = append(calls, a.call()) }
	for _, kind := range GroupsActionKinds() {
		switch kind { //nolint:exhaustive // the others have no argument
		case GroupsAppendPrepare, GroupsAdopt:
			for _, g := range scaffold.Range(1, c.Groups) {
				add(GroupsAction{Kind: kind, Group: g})
			}
		case GroupsTakeSnapshot:
			for _, g := range scaffold.Range(1, c.Groups) {
				for _, op := range scaffold.Range(1, c.MaxOp) {
					add(GroupsAction{Kind: kind, Group: g, Number: op})
				}
			}
		case GroupsCrash:
			for keep := range c.MaxBatch + 1 {
				add(GroupsAction{Kind: kind, Number: uint8(keep)})
				add(GroupsAction{Kind: kind, Number: uint8(keep), Torn: true})
			}
		case GroupsRot:
			for s := range c.MaxBatch {
				add(GroupsAction{Kind: kind, Number: uint8(s) + 1})
			}
		default:
			add(GroupsAction{Kind: kind})
		}
	}
	return calls
}
