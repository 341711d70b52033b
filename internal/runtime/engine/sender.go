package engine

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/members"
)

// A machine on disk writes a snapshot only when a peer asks for its checkpoint, and unless it is a
// Freezer, it applies no command meanwhile. The core asks the primary first, and the next peer when
// no chunk has come for 0.6 s. With a snapshot of 30 s, all machines would thus stop together.
//
// So the node that fetches chooses one sender, if possible the backup with the least backlog. It
// asks only that one, and ignores the offers of the others. To the protocol those are lost
// messages.

const (
	// offerPatienceTicks is how long a node waits for an offer of a preferred peer. Repair asks the
	// peers in turn, at first every 0.2 s.
	offerPatienceTicks = 200
	// senderPatienceTicks is how long a sender may neither write a snapshot nor send a chunk. It
	// exceeds the core's longest pause between two requests, which is 4.8 s.
	senderPatienceTicks = 600
)

// sender is the choice of the peer that sends this node a checkpoint. It belongs to the event loop.
type sender struct {
	// chosen is set while there is such a peer.
	chosen bool
	// node is that peer.
	node wire.ReplicaID
	// activeAt is the tick of its last sign of work.
	activeAt uint64
	// offeredAt is the tick of the first offer that was ignored since the last choice, or 0.
	offeredAt uint64
	// failed has the peers that were chosen in vain.
	failed members.Nodes
}

// admitsChunk reports whether the core may see a chunk or an offer. An offer may decide the choice.
func (e *Engine) admitsChunk(m *wire.CheckpointChunk) bool {
	s, now := &e.sender, e.group.Ticks()
	switch {
	case !m.IsOffer():
		s.activeAt = now
		return true
	case m.Checkpoint.Op <= e.group.Host().Standing().CommitMin: // It leads to no transfer.
		return true
	case s.chosen:
		return m.Replica == s.node
	case s.offeredAt == 0:
		s.offeredAt = now
	}
	viewWaits := e.group.Host().Standing().Status != vsr.StatusNormal
	if viewWaits || now-s.offeredAt >= offerPatienceTicks || e.prefersSender(m.Replica) {
		*s = sender{chosen: true, node: m.Replica, activeAt: now, failed: s.failed}
	}
	return s.chosen
}

// prefersSender reports whether it would be useless to wait for the offer of another peer.
func (e *Engine) prefersSender(node wire.ReplicaID) bool {
	primary := members.Only(e.group.Host().Standing().Primary)
	peers := e.usablePeers() &^ e.sender.failed
	if backups := peers &^ primary; backups != 0 {
		peers = backups
	}
	if peers == 0 {
		return true
	}
	peer, _ := e.conditionOf(node)
	least := e.backlogOf(e.byBacklog(peers)[0])
	return peers.Has(node) && (peer.Exporting || peer.Backlog <= tolerable(least))
}

// watchSender runs at each tick, and gives up a sender that is down or does nothing.
func (e *Engine) watchSender() {
	s, now := &e.sender, e.group.Ticks()
	if e.group.Unready() == "" {
		*s = sender{}
	}
	if !s.chosen {
		return
	}
	if peer, _ := e.conditionOf(s.node); peer.Exporting {
		s.activeAt = now
	}
	if !e.node.Reaches(s.node) || now-s.activeAt > senderPatienceTicks {
		*s = sender{failed: s.failed | members.Only(s.node)}
	}
}
