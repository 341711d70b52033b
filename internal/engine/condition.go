package engine

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

// Each node tells its peers the condition of its machine, soon after each change and otherwise once
// a second. The message is a codeDigests whose body is shorter than a report.

const (
	// conditionTicks is the least time between two messages. A backlog can change at each tick.
	conditionTicks = 5
	// conditionLifeTicks is how long a message counts. It outlasts one that is lost.
	conditionLifeTicks = 5 * digestTicks / 2
)

// condition is the body of that message, in little-endian order.
type condition struct {
	// Backlog is how long a new command would wait for the machine.
	Backlog time.Duration
	// Exporting reports that the node takes a snapshot for which its peers should wait (sender.go).
	Exporting bool
	// InMemory reports that the machine is no Durable, so that it has no first state of its own.
	InMemory bool
	// NeedsCheckpoint reports that the node can get the first state only from a peer.
	NeedsCheckpoint bool
	// HasFirstState reports that the machine has the cluster's first state, or a later one.
	HasFirstState bool
	// First identifies the state with which the machine began, or is zero.
	First statefile.FirstState
	// FirstBytes is the size of the snapshot that First covers, or 0.
	FirstBytes int64
	// Unready reports that the replica may lack committed ops (absence.go).
	Unready bool
	// Blank reports that the replica has executed no op (absence.go).
	Blank bool
	// Stuck reports that the replica is stuck for room. Releases up to 0.11.0 omit it.
	Stuck bool
}

// conditions belongs to the event loop.
type conditions struct {
	// last has the last message of each node, also of this one.
	last [vsr.ReplicaCountMax]condition
	// at has the tick of each of those messages, or 0 if there was none.
	at [vsr.ReplicaCountMax]uint64
}

// conditionOf returns what a node has lately said, or the zero value.
func (e *Engine) conditionOf(node wire.ReplicaID) (c condition, known bool) {
	if int(node) >= len(e.conditions.at) { // A view of a retired epoch has no primary.
		return condition{}, false
	}
	at := e.conditions.at[node]
	if at == 0 || e.group.Ticks()-at > conditionLifeTicks {
		return condition{}, false
	}
	return e.conditions.last[node], true
}

func (e *Engine) noteCondition(node wire.ReplicaID, c condition) {
	e.conditions.last[node], e.conditions.at[node] = c, e.group.Ticks()
}

func (e *Engine) receiveCondition(from wire.ReplicaID, body []byte) {
	var c condition
	padded := append(slices.Clip(body), 0) // That supplies a missing Stuck.
	if _, err := binary.Decode(padded, binary.LittleEndian, &c); err == nil {
		e.group.Host().NoteStuck(from, c.Stuck, conditionLifeTicks)
		e.noteCondition(from, c)
		e.absences.away[from] = c.Unready
	}
}

// sendCondition runs at each tick.
func (e *Engine) sendCondition() {
	own := condition{
		Backlog: e.backlog.own(), Exporting: e.reportsExport(),
		InMemory: !e.state.durable.Load(), First: e.founding.own,
		FirstBytes: e.founding.snapshotBytes, NeedsCheckpoint: e.needsFirstCheckpoint(),
		HasFirstState: !e.state.undecided.Load(), Unready: e.group.Unready() != "",
		Blank: e.group.Host().Standing().CommitMin == 0, Stuck: e.group.Host().IsStuckForRoom(),
	}
	self := e.config.Replica
	age, changed := e.group.Ticks()-e.conditions.at[self], own != e.conditions.last[self]
	if age >= digestTicks || changed && age >= conditionTicks {
		e.noteCondition(self, own)
		body, _ := binary.Append(nil, binary.LittleEndian, own) // Its size is fixed.
		e.tellPeers(body)
	}
}
