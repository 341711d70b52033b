package engine

import (
	"encoding/binary"
	"slices"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

// Each node tells its peers the condition of its state machine, soon after each change and
// otherwise once a second. The message is a request with the code codeDigests, which it shares with
// the reports of state digests (digests.go). The receiver recognizes a condition by its shorter
// body.

const (
	// conditionTicks is the least time between two messages. A backlog can change at each tick.
	conditionTicks = 5
	// conditionLifeTicks is how long a message stays valid. An unchanged condition is repeated every
	// digestTicks, so that is long enough to bridge one lost message.
	conditionLifeTicks = 5 * digestTicks / 2
)

// condition describes a node's state machine and replica to its peers. It is encoded in
// little-endian order.
type condition struct {
	// Backlog is how long a new command would wait for the machine.
	Backlog time.Duration
	// Exporting reports that the node is writing a snapshot, and that its peers should wait for it
	// (sender.go).
	Exporting bool
	// InMemory reports that the machine keeps its state in memory, so that it has no first state of
	// its own. The first state is the data that a machine on disk has before the cluster's first
	// command (first_state.go).
	InMemory bool
	// NeedsCheckpoint reports that the node can get the first state only from a peer.
	NeedsCheckpoint bool
	// HasFirstState reports that the machine has the cluster's first state, or a later one.
	HasFirstState bool
	// First is a checksum of the state with which the machine began. It is zero until it has been
	// computed.
	First statefile.FirstState
	// FirstBytes is the size of the snapshot from which First was computed, or 0.
	FirstBytes int64
	// Unready reports that the replica may lack committed ops (absence.go).
	Unready bool
	// Blank reports that the replica has executed no op (absence.go).
	Blank bool
	// Stuck reports that the replica cannot catch up for lack of disk space. Releases up to 0.11.0
	// omit it.
	Stuck bool
}

// conditions has the last condition of each node. Only the event loop uses it, except for the
// atomic fields.
type conditions struct {
	// last has the last message of each node, including this node.
	last [vsr.ReplicaCountMax]condition
	// at has the tick of each of those messages, or 0 if there was none.
	at [vsr.ReplicaCountMax]uint64
	// ready is the set of the members that have lately reported that they have caught up.
	ready atomic.Uint32
	// full is the set of the members that have lately reported that they lack disk space.
	full atomic.Uint32
}

// conditionOf returns a node's last reported condition. It returns the zero value and false if
// there is no recent report.
func (e *Engine) conditionOf(node wire.ReplicaID) (c condition, known bool) {
	if int(node) >= len(e.conditions.at) { // Callers may pass NoReplica, for a view without primary.
		return condition{}, false
	}
	at := e.conditions.at[node]
	if at == 0 || e.group.Ticks()-at > conditionLifeTicks {
		return condition{}, false
	}
	return e.conditions.last[node], true
}

// watchConditions runs at each tick, and publishes which members are ready or full. It forgets
// the condition of a node that has left, because another node may get its number.
func (e *Engine) watchConditions() {
	var ready, full members.Nodes
	nodes := e.node.Members().Nodes()
	for node := range members.Below(members.NodesMax).All {
		if !nodes.Has(node) {
			e.conditions.at[node] = 0
		}
		c, known := e.conditionOf(node)
		ready.AddIf(known && !c.Unready, node)
		full.AddIf(c.Stuck, node)
	}
	e.conditions.ready.Store(uint32(ready))
	e.conditions.full.Store(uint32(full))
}

// isReady reports whether a member had caught up at its last report. Any goroutine may call it.
func (e *Engine) isReady(node wire.ReplicaID) bool {
	return members.Nodes(e.conditions.ready.Load()).Has(node)
}

func (e *Engine) noteCondition(node wire.ReplicaID, c condition) {
	e.conditions.last[node], e.conditions.at[node] = c, e.group.Ticks()
}

func (e *Engine) receiveCondition(from wire.ReplicaID, body []byte) {
	var c condition
	padded := append(slices.Clip(body), 0) // Older releases omit the last byte, Stuck.
	if _, err := binary.Decode(padded, binary.LittleEndian, &c); err == nil {
		e.group.Host().NoteStuck(from, c.Stuck, conditionLifeTicks)
		e.noteCondition(from, c)
		e.absences.away[from] = c.Unready
	}
}

// sendCondition sends this node's condition to the peers if it has changed or is due again. It runs
// at each tick.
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
