package logspace

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// ActionKind names an action of LogSpace.tla.
type ActionKind uint8

// The actions, in the order of LogSpace!Next.
const (
	Prepare ActionKind = iota + 1
	StoreHeld
	Refuse
	Execute
	Tick
	EndCheckpoint
	FailCheckpoint
	EndWait
	WriteState
	Boot
)

// ActionKinds returns all actions, in the order of LogSpace!Next.
func ActionKinds() []ActionKind { return actionNames.All() }

var actionNames = scaffold.Names[ActionKind]{
	Prepare: "Prepare", StoreHeld: "StoreHeld", Refuse: "Refuse",
	Execute: "Execute", Tick: "Tick", EndCheckpoint: "EndCheckpoint",
	FailCheckpoint: "FailCheckpoint", EndWait: "EndWait", WriteState: "WriteState", Boot: "Boot",
}

// String returns the action's name in the module.
func (k ActionKind) String() string { return actionNames.Of(k) }

// Action is one labelled step: an action with its group, which is zero for Refuse and Boot,
// so that equal steps are equal values.
type Action struct {
	Kind  ActionKind
	Group uint8
}

// Name returns the action's name without parameters.
func (a Action) Name() string { return a.Kind.String() }

// String returns the label, as in Execute(1) and Refuse.
func (a Action) String() string {
	if a.Group == 0 {
		return a.Name()
	}
	return fmt.Sprintf("%s(%d)", a.Name(), a.Group)
}

// ActionCalls returns every action that the module can take under c, each with all its
// parameters, in the order of LogSpace!Next.
//
// A configuration that Validate refuses is the caller's bug and panics.
func ActionCalls(c Config) []scaffold.ActionCall {
	scaffold.MustValidate(c)
	var calls []scaffold.ActionCall
	for _, kind := range ActionKinds() {
		groups := scaffold.Range(1, c.Groups)
		if kind == Refuse || kind == Boot {
			groups = []uint8{0}
		}
		for _, g := range groups {
			calls = append(calls, scaffold.Call(Action{kind, g}.String()))
		}
	}
	return calls
}
