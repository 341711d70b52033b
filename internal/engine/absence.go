package engine

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// A node with a machine on disk restarts with its database. If its peers had released the few ops
// that it has missed, it would fetch that whole database. So they keep their logs from the moment a
// member is down until it is ready again. Checkpoints go on, and only the release of the log waits
// (internal/runtime/replica/retain.go).
//
// The log is released if the disk runs short, if another member needs a checkpoint, or if the host
// cannot keep it. It can then no longer serve the member that is away, so later checkpoints release
// it as usual. A member that stays down thus grows a peer's log once in each of that peer's boots.

// spareBytes is the free space that a kept log always leaves. The next decision comes after
// spacingMin, and the machine's database may grow by several times as much meanwhile.
const spareBytes = 4 * spacingMin

// absences belongs to the event loop.
type absences struct {
	// away is set for a member that is out of reach, and until it reports that it is ready.
	away [vsr.ReplicaCountMax]bool
	// assumedHead has the op up to which each member is assumed to have the log. It follows this
	// node's executed ops from the boot on, and stands still while the member is away.
	assumedHead [vsr.ReplicaCountMax]wire.Op
	// released is the op up to which the log is released, and keptBytes the size of the ops that
	// were executed since that release.
	released  wire.Op
	keptBytes int64
	// diskIsShort reports that the kept log had too little space at the last scheduled snapshot.
	diskIsShort bool
	// keepsLog is the last tick's result of [Engine.wantsLog].
	keepsLog bool
	// watching is set from the first tick on.
	watching bool
}

// countKeptOp runs after each executed op. The kept log may take half of the space that would
// otherwise be free.
func (e *Engine) countKeptOp(h *wire.PrepareHeader, snapshotDue bool) {
	a := &e.absences
	a.keptBytes += wire.HeaderBytes + int64(h.BodyBytes())
	if free := e.config.FreeBytes; snapshotDue && free != nil && e.state.durable.Load() {
		a.diskIsShort = free() < a.keptBytes+spareBytes
	}
}

// watchAbsences runs at each tick.
func (e *Engine) watchAbsences() {
	a, now := &e.absences, e.group.Host().Standing()
	if now.Checkpoint != a.released {
		a.released, a.keptBytes = now.Checkpoint, 0
	}
	for node := range wire.ReplicaID(vsr.ReplicaCountMax) {
		isMember := e.node.Members().Nodes().Has(node)
		a.away[node] = isMember && (a.away[node] || !e.node.Reaches(node))
		if !a.away[node] || !a.watching {
			a.assumedHead[node] = now.CommitMin
		}
	}
	a.watching, a.keepsLog = true, e.wantsLog(&now)
}

// wantsLog reports whether the release of the log should wait.
func (e *Engine) wantsLog(now *vsr.Standing) bool {
	a := &e.absences
	if !e.state.durable.Load() || a.diskIsShort {
		return false
	}
	// The member that has returned waits too. Each release writes the headers of all later ops, and a
	// long log has thousands of scheduled snapshots.
	wants := now.CommitMax >= now.CommitMin+farBehindOps
	for node := range (e.node.Members().Nodes() &^ members.Only(e.config.Replica)).All {
		// Such a member would fetch the whole kept log before it accepts the checkpoint below it.
		if peer, _ := e.conditionOf(node); peer.Blank || peer.NeedsCheckpoint {
			return false
		}
		wants = wants || a.away[node] && a.assumedHead[node] >= a.released
	}
	return wants
}
