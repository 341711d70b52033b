package engine

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// A node whose state machine keeps its state on disk restarts with its database. If its peers had
// released the few ops that it has missed, it would fetch that whole database. So the peers keep
// their logs from the moment a member is down until it is ready again. Checkpoints go on, and only
// the release of the log waits (internal/runtime/replica/retain.go).
//
// The log is released anyway if the node needs the space (space.go), if another member needs a
// checkpoint, or if the host cannot keep it. After such a release, the log no longer has all ops
// that the absent member lacks. Keeping the rest would not help that member, so later checkpoints
// release the log as usual. A member that stays down thus makes a peer's log grow only once in each
// of that peer's boots.

// absences tracks the members that are down, and whether this node keeps its log for them. Only the
// event loop uses it.
type absences struct {
	// away is set from the moment a member becomes unreachable until it reports that it is ready.
	away [vsr.ReplicaCountMax]bool
	// assumedHead has the op up to which each member is assumed to have the log. It follows this
	// node's executed ops from the boot on, and does not advance while the member is away.
	assumedHead [vsr.ReplicaCountMax]wire.Op
	// keepsLog is the last tick's result of [Engine.wantsLog].
	keepsLog bool
	// watching is set from the first tick on.
	watching bool
}

// watchAbsences updates which members are away, and decides whether to keep the log. It runs at
// each tick.
func (e *Engine) watchAbsences() {
	a, now := &e.absences, e.group.Host().Standing()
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
	if !e.state.durable.Load() {
		return false
	}
	// wanted has the nodes for whose sake the release should wait. It includes this node while this
	// node is far behind. Each release rewrites the headers of all later ops, and catching up on a
	// long log would cause thousands of releases, one for each scheduled snapshot.
	var wanted members.Nodes
	wanted.AddIf(now.CommitMax >= now.CommitMin+farBehindOps, e.config.Replica)
	for node := range (e.mayHold() &^ members.Only(e.config.Replica)).All {
		// Keep nothing if a member needs a checkpoint. That member would have to fetch the whole kept log
		// before it accepts the checkpoint that precedes that log.
		if peer, _ := e.conditionOf(node); peer.Blank || peer.NeedsCheckpoint {
			return false
		}
		wanted.AddIf(a.away[node] && a.assumedHead[node] >= now.Checkpoint, node)
	}
	for node := range wanted.All {
		if !e.delaysRelease() || e.group.Host().MayKeep(replica.HolderAbsence, node) {
			return true
		}
	}
	return false
}

// mayHold returns the members for whose sake this node may keep its log. A reader that is down is
// not among them: no quorum needs it back, so it is not worth a voter's disk space.
func (e *Engine) mayHold() members.Nodes {
	list := e.node.Members()
	return list.Nodes() &^ (list.Readers() &^ e.node.Up())
}

// delaysRelease reports whether the log still has ops that the newest checkpoint covers.
func (e *Engine) delaysRelease() bool {
	return e.space.released < e.group.Host().Checkpoint().Op
}

// keepsLogForAbsence reports whether the release of the log is being delayed because a member is
// away or catching up.
func (e *Engine) keepsLogForAbsence() bool { return e.absences.keepsLog && e.delaysRelease() }
