package histgen

import (
	"slices"

	"github.com/viewstamp/viewstamp/linearizability/history"
)

// The plants of the models with shapes. Each is a few operations of one client, one after
// the other, the answers of which the object gave truly but for one lie that no order of
// the others can explain:
//
//   - lost_append: a linearizable poll from the offset that an append was told finds
//     nothing there, after the append had returned.
//   - reordered_offsets: the first of two appends is told the offset of the second.
//   - back_read: a serializable poll shows a record, and the client's next one does not.
//   - stale_read: an offset is read that was overwritten; nobody else stores it.
//   - resurrected_name: a name that was deleted has its old id, which is nobody's again.
//   - duplicate_execution: a request that is sent again has another position.
//   - lost_add: a set does not show what was added to it.
const (
	// PlantLostAppend is of Partition.
	PlantLostAppend Plant = "lost_append"
	// PlantReorderedOffsets is of Partition.
	PlantReorderedOffsets Plant = "reordered_offsets"
	// PlantBackRead is of Partition.
	PlantBackRead Plant = "back_read"
	// PlantResurrectedName is of Metadata.
	PlantResurrectedName Plant = "resurrected_name"
	// PlantDuplicateExecution is of Sessions.
	PlantDuplicateExecution Plant = "duplicate_execution"
	// PlantLostAdd is of Set.
	PlantLostAdd Plant = "lost_add"
)

// PlantsOf lists the plants that the model has, without [PlantNone].
func PlantsOf(model history.Model) []Plant {
	switch model { //nolint:exhaustive // The others share the plants of Register.
	case history.Partition:
		return []Plant{PlantLostAppend, PlantReorderedOffsets, PlantBackRead}
	case history.Offsets:
		return []Plant{PlantStaleRead}
	case history.Metadata:
		return []Plant{PlantResurrectedName}
	case history.Sessions:
		return []Plant{PlantDuplicateExecution}
	case history.Set:
		return []Plant{PlantLostAdd}
	}
	return []Plant{PlantStaleRead, PlantLostWrite, PlantPhantomValue}
}

// script fills the next operation of the plant, given those before.
func (p Plant) script(g *generator, o *history.Operation, before []*history.Operation) {
	first := len(before) == 0
	poll := func(level history.Level) {
		o.Kind, o.Input.Number, o.Input.Level = history.Poll, before[0].Output.Number, level
		o.Input.Max = history.Int(4)
	}
	switch {
	case p == PlantBackRead && !first:
		poll(history.LevelSerializable)
	case p == PlantLostAppend && !first:
		poll(history.LevelLinearizable)
	case g.options.Model == history.Partition:
		o.Kind, o.Input.Value = history.Append, g.unique()
	case p == PlantStaleRead && len(before) == 2:
		o.Kind = history.GetOffset
	case p == PlantStaleRead:
		g.values++
		o.Kind, o.Input.Number = history.StoreOffset, history.Int(int64(g.values))
	case p == PlantResurrectedName:
		o.Kind = []history.Kind{history.Create, history.Delete, history.Lookup}[len(before)]
		o.Input.Value = history.Text("planted")
	case p == PlantDuplicateExecution:
		o.Kind, o.Input.Value, o.Input.Number = history.Execute, history.Text("planted"), history.Int(1)
	case p == PlantLostAdd && first:
		o.Kind, o.Input.Value = history.Add, g.unique()
	default:
		o.Kind = history.Members
	}
}

// lie spoils what the operations of the plant were told.
func (p Plant) lie(planted []*history.Operation) {
	first, last := planted[0], planted[len(planted)-1]
	switch p {
	case PlantLostAppend, PlantBackRead:
		last.Output.Values = nil
	case PlantReorderedOffsets:
		first.Output, last.Output = last.Output, first.Output
	case PlantStaleRead:
		last.Output.Number = first.Input.Number
	case PlantResurrectedName:
		last.Output.Number = first.Output.Number
	case PlantDuplicateExecution:
		last.Output.Number.Value++
	case PlantLostAdd:
		lost := func(value string) bool { return value == first.Input.Value.Text }
		last.Output.Values = slices.DeleteFunc(last.Output.Values, lost)
	case PlantNone, PlantLostWrite, PlantPhantomValue:
	}
}
