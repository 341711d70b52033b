package tamper

import (
	"slices"

	"github.com/viewstamp/viewstamp/traces"
)

// Change makes one event wrong. Action, if set, is the action of the events that it applies to.
type Change struct {
	What, Action string
	Change       func(e *traces.Event)
}

// CheckpointChanges make an event of a checkpoint wrong, wherever it is (R17, R21).
var CheckpointChanges = []Change{
	{"a checkpoint of an op that is not executed", traces.EventTakeCheckpoint, notExecuted},
	{"a checkpoint of another prepare", traces.EventTakeCheckpoint, anotherChecksum},
	{"a checkpoint of an op above the log", traces.EventTakeCheckpoint, aboveTheLog},
	{"a checkpoint that executes", traces.EventTakeCheckpoint, executesOneMore},
	{"a fetch of another prepare's checkpoint", traces.EventStartTransfer, anotherChecksum},
	{"a fetch of an op above the log", traces.EventStartTransfer, aboveTheLog},
	{"an installed checkpoint of another prepare", traces.EventInstall, anotherChecksum},
	{"an installed checkpoint that executes beyond", traces.EventInstall, executesOneMore},
	{"headers that no primary prepared", traces.EventRaiseHead, headOfNobody},
}

func notExecuted(e *traces.Event)     { e.Args.Op, e.Args.Checksum = e.After.CommitMin+1, "" }
func aboveTheLog(e *traces.Event)     { e.Args.Op, e.Args.Checksum = e.After.OpHead+1, "" }
func executesOneMore(e *traces.Event) { e.After.CommitMin++ }
func headOfNobody(e *traces.Event) {
	e.Args.Op, e.After.OpHead = e.Args.Op+1e6, e.After.OpHead+1e6
}

// ChangeEvent is the trace with one event changed, to be rejected at its line.
func ChangeEvent(t *traces.Trace, at int, change Change) Mutation {
	changed := *t
	changed.Events = slices.Clone(t.Events)
	e := &changed.Events[at]
	change.Change(e)
	return Mutation{&changed, e.Line(), e.Line(), change.What}
}
