package engine

import (
	"io"
	"sync/atomic"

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
//
// The sender's Snapshot may hang or fail. The node therefore stays with it only while bytes move,
// into the snapshot or over the link. A correct Snapshot may also work for long before its first
// byte, so each sender that is given up doubles the time of the next.
//
// Giving up has a price if commands wait for the sender's Snapshot. The core then asks each peer in
// turn, and the commands would wait for the primary's Snapshot too. Such a sender therefore asks
// for more time, unless its last snapshot has failed.

const (
	// offerPatienceTicks is how long a node waits for an offer of a preferred peer. Repair asks the
	// peers in turn, at first every 0.2 s.
	offerPatienceTicks = 200
	// senderPatienceTicks is how long a sender may at first move no bytes. It exceeds the core's
	// longest pause between two requests, which is 4.8 s.
	senderPatienceTicks = 600
	// senderDoublingsMax limits that time to 96 s, which exceeds statePatience.
	senderDoublingsMax = 4
	// excusedTicksMax is how much more time a silent snapshot gets while commands wait for it. That
	// makes 20 s in all. No signal tells slow from hung, so this is also the cost of a hang.
	excusedTicksMax = 1400
)

// sender is the choice of the peer that sends this node a checkpoint. It belongs to the event loop.
type sender struct {
	// chosen is set while there is such a peer.
	chosen bool
	// node is that peer.
	node wire.ReplicaID
	// delivers is set once a chunk has arrived since the choice.
	delivers bool
	// activeAt is the tick of its last sign of work.
	activeAt uint64
	// offeredAt is the tick of the first offer that was ignored since the last choice, or 0.
	offeredAt uint64
	// failed has the peers that were chosen in vain.
	failed members.Nodes
	// doublings is how often the patience has been doubled.
	doublings int
}

// admitsChunk reports whether the core may see a chunk or an offer. An offer may decide the choice.
func (e *Engine) admitsChunk(m *wire.CheckpointChunk) bool {
	s, now := &e.sender, e.group.Ticks()
	switch {
	case !m.IsOffer():
		if s.chosen && s.failed.Has(m.Replica) && !s.delivers { // It was only slow, and has won.
			s.node = m.Replica
		}
		s.activeAt, s.delivers = now, s.chosen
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
		s.chosen, s.node, s.activeAt, s.offeredAt = true, m.Replica, now, 0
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
	peer, _ := e.conditionOf(s.node)
	message, arrives := e.group.Receiving(s.node)
	if peer.Exporting || arrives && message.Command == wire.CommandCheckpointChunk {
		s.activeAt = now
	}
	switch failed := s.failed | members.Only(s.node); {
	case !e.node.Reaches(s.node):
		*s = sender{failed: failed, doublings: s.doublings}
	case now-s.activeAt > senderPatienceTicks<<s.doublings:
		*s = sender{failed: failed, doublings: min(s.doublings+1, senderDoublingsMax)}
	}
}

// exportProgress tells whether the snapshots that this node writes for its peers get anywhere.
type exportProgress struct {
	// written counts the bytes of the present snapshot. Any goroutine may use it.
	written atomic.Int64
	// record is the most bytes that an attempt has written since the last success. A snapshot that
	// fails halfway each time thus makes progress only once. It belongs to the event loop.
	record int64
	// movingUntil is the tick up to which the last bytes count. It belongs to the event loop.
	movingUntil uint64
	// excusedTicks is how much of excusedTicksMax the present silence has used. It belongs to the
	// event loop.
	excusedTicks int
}

// deservesTime runs at each tick, and reports whether the peer should wait for the snapshot.
func (p *exportProgress) deservesTime(now uint64, commandsWait bool) bool {
	if written := p.written.Load(); written > p.record {
		p.record, p.movingUntil, p.excusedTicks = written, now+digestTicks, 0
	}
	if commandsWait && p.excusedTicks < excusedTicksMax {
		p.excusedTicks++
		return true
	}
	return now < p.movingUntil
}

// end notes the result of a snapshot.
func (p *exportProgress) end(succeeded bool) {
	p.record, p.excusedTicks = max(p.record, p.written.Swap(0)), excusedTicksMax
	if succeeded {
		p.record, p.excusedTicks = 0, 0
	}
}

// exportsUnfrozen reports whether the machine applies no command because it serves a peer.
func (s *state) exportsUnfrozen() bool {
	return s.exporting && s.applier.watch.running.Load() == &methodSnapshot
}

// exportDeservesTime runs at each tick.
func (e *Engine) exportDeservesTime() bool {
	s := &e.state
	commandsWait := s.exportsUnfrozen() && e.group.Host().Standing().CommitMax > s.lastApplied()
	return s.exported.deservesTime(e.group.Ticks(), commandsWait)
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
