package engine

import (
	"io"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// This file decides when a node writes a snapshot for a peer, and from which peer a node fetches a
// checkpoint. A state machine on disk writes a snapshot for a checkpoint only when a peer asks for
// that checkpoint. Unless it is a replicate.Freezer, which can write a frozen copy of its state in
// the background, it applies no command meanwhile. One such snapshot is harmless: no caller waits
// for the machine of a backup replica, and a primary hands its role over (hand_over.go). Two at
// once can leave no machine that answers. So a machine that cannot freeze begins no snapshot for a
// peer while another node reports a snapshot in progress, however long that takes. The rule treats
// a hung Snapshot like a slow one. An operator sees a hung one in the metric machine_stuck.
//
// The node that fetches gives one peer at a time a turn as its sender, backup replicas first, and
// ignores the offers of the others. To the protocol those offers are lost messages. The node goes
// on to the next peer when its sender neither reports a snapshot nor sends a chunk.
//
// A reader, a member that never votes, must not delay the voters. So it asks the primary only if
// that is the only voter. A voter asks a reader last, because the reader may be
// slow, and no node waits for a reader's snapshot before it begins its own.
//
// A peer reports a frozen snapshot only once it has written the first byte. If that takes longer
// than a turn at every peer, no transfer can begin. Another turn of the same length does not help
// under load: the peer has a newer checkpoint by then, and must start another snapshot. Turns
// therefore grow: from the second turn that ends in silence on, each such turn doubles the length
// of the later ones, up to turnTicksMax.

// senderPatienceTicks is how long a sender may neither report a snapshot nor send a chunk before it
// loses its turn. It exceeds the core's longest pause between two requests, which is 4.8 s.
const senderPatienceTicks = 600

// turnTicksMax bounds the growth of the turns. With the default tick it equals statePatience, the
// time after which a Snapshot without progress counts as stuck.
const turnTicksMax = 6000

// sender is the choice of the peer that sends this node a checkpoint. It belongs to the event loop.
// A round asks each usable peer once. The zero value is the state before the first round.
type sender struct {
	// chosen is set during a round.
	chosen bool
	// node is the peer whose turn it is.
	node wire.ReplicaID
	// deadline is the tick after which its turn ends, unless it reports a snapshot or sends a chunk.
	deadline uint64
	// failed has the peers that have lost their turn in this round.
	failed members.Nodes
	// wanted is the checkpoint for which the core has asked last.
	wanted wire.PrepareID
	// turnTicks is how long a turn lasts at least. It is 0 until a turn has ended in silence.
	turnTicks uint64
}

func (s *sender) beginTurn(node wire.ReplicaID, now uint64) {
	s.chosen, s.node, s.deadline = true, node, now+max(senderPatienceTicks, s.turnTicks)
}

// admitsChunk reports whether the core may see a chunk or an offer of a checkpoint. As a side
// effect it may choose the sender, or extend the sender's turn.
func (e *Engine) admitsChunk(m *wire.CheckpointChunk) bool {
	s, now := &e.sender, e.group.Host().Standing()
	switch {
	case m.IsOffer() && m.Checkpoint.Op <= now.CommitMin: // It leads to no transfer.
		return true
	case m.IsOffer() && s.chosen: // An offer does not change or extend the turn.
	case s.chosen && m.Checkpoint != s.wanted: // The core has no use for this late chunk.
	case m.IsOffer() && e.spared().Has(m.Replica):
		e.chooseSender()
		return false
	case m.IsOffer() && now.Status == vsr.StatusNormal && e.chooseSender():
	// Give the turn to the message's sender if it already sends chunks, if this replica is not in
	// status normal, or if chooseSender has found no peer.
	default:
		s.beginTurn(m.Replica, e.group.Ticks())
	}
	return m.Replica == s.node
}

// chooseSender picks the next peer of this round, or ends the round.
func (e *Engine) chooseSender() (found bool) {
	s := &e.sender
	peers := e.usablePeers() &^ s.failed &^ e.spared()
	if readers := e.node.Members().Readers(); !readers.Has(e.config.Replica) && peers&^readers != 0 {
		peers &^= readers
	}
	if backups := peers &^ members.Only(e.group.Host().Standing().Primary); backups != 0 {
		peers = backups
	}
	if peers == 0 {
		s.chosen, s.failed = false, 0
		return false
	}
	s.beginTurn(e.byBacklog(peers)[0], e.group.Ticks())
	return true
}

// spared returns the peer that this node must not ask for a checkpoint, if there is one. That is
// the primary, if this node is a reader with a machine on disk, and the cluster has another voter.
func (e *Engine) spared() members.Nodes {
	list := e.node.Members()
	isReader, isOnDisk := list.Readers().Has(e.config.Replica), e.state.durable.Load()
	if !isReader || !isOnDisk || list.Target().Voters.Count() == 1 {
		return 0
	}
	return members.Only(e.group.Host().Standing().Primary)
}

// watchSender runs at each tick, and replaces a sender that is down or does nothing.
func (e *Engine) watchSender() {
	s, now := &e.sender, e.group.Ticks()
	if e.group.Unready() == "" {
		*s = sender{}
	}
	if !s.chosen {
		return
	}
	peer, _ := e.conditionOf(s.node)
	message, arrives := e.group.Receiving(s.node)
	if peer.Exporting || arrives && message.Command == wire.CommandCheckpointChunk {
		s.deadline = max(s.deadline, now+senderPatienceTicks)
	}
	if now > s.deadline {
		s.turnTicks = min(max(senderPatienceTicks, 2*s.turnTicks), turnTicksMax)
	}
	if !e.node.Reaches(s.node) || now > s.deadline {
		s.failed |= members.Only(s.node)
		e.chooseSender()
	}
}

// exports tracks the snapshots that this node writes for its peers.
type exports struct {
	// written counts their bytes since the last tick. Any goroutine may use it.
	written atomic.Int64
	// writesUntil is the tick until which the node counts as writing, after the last bytes. It belongs
	// to the event loop.
	writesUntil uint64
	// restsUntil is the tick before which this node begins no snapshot for a peer, after one has
	// failed. By then the peer will have moved on to another sender. It belongs to the event loop.
	restsUntil uint64
}

// mayExport reports whether this node may begin a snapshot for a peer. After a failed snapshot this
// node pauses, so that the fetching peer tries another sender first. It does not pause if it has no
// usable peer.
func (e *Engine) mayExport() bool {
	s, list := &e.state, e.node.Members()
	for node := range (list.Nodes() &^ list.Readers() &^ members.Only(e.config.Replica)).All {
		if peer, _ := e.conditionOf(node); peer.Exporting && !s.freezes.Load() {
			return false
		}
	}
	return e.group.Ticks() >= s.exports.restsUntil || e.usablePeers() == 0
}

// reportsExport returns whether this node tells its peers that it is writing a snapshot. It runs at
// each tick. A frozen snapshot blocks no command, so asking another peer costs little. Such a
// snapshot is therefore reported only while it writes bytes.
func (e *Engine) reportsExport() bool {
	s, now := &e.state, e.group.Ticks()
	if s.exports.written.Swap(0) > 0 {
		s.exports.writesUntil = now + digestTicks
	}
	if s.freezes.Load() {
		return s.exporting && now < s.exports.writesUntil
	}
	// A Snapshot that is not for a peer, such as one for a backup copy, delays commands too.
	return s.exporting || s.applier.watch.running.Load() == &methodSnapshot
}

// exportsUnfrozen reports whether the machine applies no command because it is writing a snapshot
// for a peer.
func (s *state) exportsUnfrozen() bool {
	return s.exporting && s.applier.watch.running.Load() == &methodSnapshot
}

// countingWriter adds the size of each write to a counter.
type countingWriter struct {
	to      io.Writer
	written *atomic.Int64
}

// Write implements io.Writer.
func (w countingWriter) Write(p []byte) (int, error) {
	n, err := w.to.Write(p)
	w.written.Add(int64(n))
	return n, err
}
