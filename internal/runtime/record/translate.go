package record

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/traces"
)

// This file turns the events of a protocol core (package vsr) into the events of a trace. A
// [Recorder] writes them to a file, and the node simulator validates them as they occur.

// Translator converts a core's events into trace events. It caches the hexadecimal text of recent
// checksums, because most events repeat those of the events before them. The zero value is ready. A
// nil Translator caches nothing.
type Translator struct {
	// recent holds checksums and incarnation numbers with their texts. The lowest byte of the number
	// selects the slot.
	recent [256]struct {
		number wire.Uint128
		text   string
	}
}

// Event translates one event of a replica, and stores the result in into. It leaves the group and
// the step number unset. It reuses the memory of into.Choices. An event that is not an action of
// the trace schema becomes a stuttering step.
func (t *Translator) Event(into *traces.Event, replica int, e *vsr.Event) {
	action := string(e.Action)
	if e.Action == vsr.EventAskForViews || e.Action == vsr.EventReportView {
		*into = stateless(replica, action, t.args(e))
		return
	}
	*into = traces.Event{
		Replica: replica, Action: action, Stutter: e.Stutter || !traces.ValidAction(action),
		Args: t.args(e), After: t.State(&e.After), Epoch: epoch(replica, e),
		Choices: t.choices(into.Choices, e.Choices),
	}
}

// epoch returns the epoch to record with an event. An epoch is a range of views with one set of
// voters. The result is nil as long as the cluster is in epoch 0, and the voters are exactly the
// nodes that are members or appear in the event. A trace in which only an address changes can then
// still be checked against the model.
func epoch(replica int, e *vsr.Event) *traces.Epoch {
	if e.Members == nil {
		return nil
	}
	involved := e.Members.Nodes() | members.Only(wire.ReplicaID(replica))
	involved.AddIf(e.HasFrom, e.From) // The list may have dropped a learner since it sent a message.
	involved.AddIf(e.HasTo, e.To)
	if e.Members.Target().Number == 0 && involved == e.Voters {
		return nil
	}
	number := members.EpochOf(e.After.View)
	return &traces.Epoch{
		Number: uint32(number), FirstView: uint32(number.First()), Voters: nodeNumbers(e.Voters),
	}
}

func (t *Translator) args(e *vsr.Event) traces.Args {
	a := traces.Args{
		Op: uint64(e.Op), Checksum: t.hex(wire.Uint128(e.Checksum)), View: uint32(e.View),
		Commit: uint64(e.Commit), Request: uint64(e.Request), Quorum: slices.Clone(e.Quorum),
		Incarnation: t.hex(wire.Uint128(e.Incarnation)),
	}
	if e.HasFrom && e.Reason != vsr.RefuseSender { // A refused sender is not a peer in the group.
		a.From = new(int(e.From))
	}
	if e.HasTo {
		a.To = new(int(e.To))
	}
	if e.Class != 0 {
		a.Class = e.Class.String()
	}
	if e.Reason != 0 {
		a.Reason = e.Reason.String()
	}
	return a
}

// hex returns u as 32 hexadecimal digits. For zero, which means "none", it returns an empty string.
func (t *Translator) hex(u wire.Uint128) string {
	if u.IsZero() {
		return ""
	}
	if t == nil {
		return u.String()
	}
	slot := &t.recent[uint8(u.Lo)]
	if slot.number != u {
		slot.number, slot.text = u, u.String()
	}
	return slot.text
}

// State translates a replica's state into the form that traces use.
func (t *Translator) State(s *vsr.State) traces.ReplicaState {
	state := traces.ReplicaState{
		Status: s.Status.String(), View: uint32(s.View), LogView: uint32(s.LogView),
		ViewDurable: uint32(s.ViewDurable), LogViewDurable: uint32(s.LogViewDurable),
		OpHead: uint64(s.OpHead), HeadChecksum: t.hex(wire.Uint128(s.HeadChecksum)),
		Contiguous: uint64(s.Contiguous), CommitMin: uint64(s.CommitMin),
		CommitMax: uint64(s.CommitMax), Incarnation: t.hex(wire.Uint128(s.Incarnation)),
		Stop: s.Stop.String(), InDoubt: s.Untrusted, Hollow: opNumbers(s.Hollow),
	}
	if s.PipelineLast != 0 {
		state.Pipeline = []uint64{uint64(s.PipelineFirst), uint64(s.PipelineLast)}
	}
	return state
}

func nodeNumbers(nodes members.Nodes) []int {
	numbers := slices.Grow([]int(nil), nodes.Count())
	for node := range nodes.All {
		numbers = append(numbers, int(node))
	}
	return numbers
}

func opNumbers(ops []wire.Op) []uint64 {
	numbers := slices.Grow([]uint64(nil), len(ops))
	for _, op := range ops {
		numbers = append(numbers, uint64(op))
	}
	return numbers
}
