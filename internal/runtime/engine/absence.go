package engine

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/members"
)

// A node with a machine on disk restarts with its database. If its peers had released the few ops
// that it has missed, it would fetch that whole database. So they skip their scheduled snapshots
// from the moment a member is down until it is ready again.
//
// The host still takes a checkpoint when its WAL or its list of ops reaches a limit, and a disk
// that runs short gets its scheduled one. The log can then no longer serve that member, so the
// schedule resumes. A member that stays down thus grows a peer's log once in each of that peer's
// boots.

// spareBytes is the free space that a kept log always leaves. The next decision comes after
// spacingMin, and the machine's database may grow by several times as much meanwhile.
const spareBytes = 4 * spacingMin

// absences belongs to the event loop.
type absences struct {
	// away is set for a member that is out of reach, and until it reports that it is ready.
	away [vsr.ReplicaCountMax]bool
	// leftAt has the last op that this node had executed while each member was not away. The member
	// has about as many. For one that has been away all through this boot, it is the boot's
	// checkpoint.
	leftAt [vsr.ReplicaCountMax]wire.Op
	// checkpoint is the op of the newest checkpoint, and keptBytes the size of the ops after it.
	checkpoint wire.Op
	keptBytes  int64
	// watching is set from the first tick on.
	watching bool
}

func (a *absences) noteOp(h *wire.PrepareHeader) {
	a.keptBytes += wire.HeaderBytes + int64(h.BodyBytes())
}

// watchAbsences runs at each tick.
func (e *Engine) watchAbsences() {
	a, host := &e.absences, e.group.Host()
	if newest := host.Checkpoint().Op; newest != a.checkpoint {
		a.checkpoint, a.keptBytes = newest, 0
	}
	for node := range wire.ReplicaID(vsr.ReplicaCountMax) {
		isMember := e.node.Members().Nodes().Has(node)
		a.away[node] = isMember && (a.away[node] || !e.node.Reaches(node))
		if !a.away[node] || !a.watching {
			a.leftAt[node] = max(host.Standing().CommitMin, a.checkpoint)
		}
	}
	a.watching = true
}

// keepsLogForAbsent reports whether a scheduled snapshot must be skipped. The kept log may take
// half of the space that would otherwise be free.
func (e *Engine) keepsLogForAbsent() bool {
	a, free := &e.absences, e.config.FreeBytes
	if !e.state.durable.Load() || free != nil && free() < a.keptBytes+spareBytes {
		return false
	}
	for node := range (e.node.Members().Nodes() &^ members.Only(e.config.Replica)).All {
		if a.away[node] && a.leftAt[node] >= a.checkpoint {
			return true
		}
	}
	return false
}
