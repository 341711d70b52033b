package broker

import (
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/internal/detector"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// One failure detector serves all groups of a node (R24, R27). This file feeds it, sends the node's
// heartbeats, and answers the broker's questions about other nodes.

// failoverLevel is the feature level of the pre-vote, the node heartbeat and the relay.
const failoverLevel = 2

// peers is the node's view of the cluster.
type peers struct {
	*detector.Detector
	// leaving reports that this node is shutting down.
	leaving atomic.Bool
	// rebalances counts the periods of Config.Rebalance in which the same nodes were up.
	rebalances atomic.Uint64

	// The rest belongs to the metadata's shard. announced is the last heartbeat, without its clock.
	announced wire.Heartbeat
	diskTicks uint8
	// leftTicks counts since Leave, and stableTicks since a node last came up or went down.
	leftTicks   int
	stableTicks uint64
	log         peerLog
}

func (b *Broker) nodeCount() wire.ReplicaID { return wire.ReplicaID(len(b.config.Addresses)) }

func (b *Broker) quorums() vsr.Quorums { return vsr.QuorumsOf(len(b.config.Addresses)) }

// hearHeartbeat passes a node's heartbeat to the detector, and reports whether m is one.
func (b *Broker) hearHeartbeat(from wire.ReplicaID, m wire.Message) bool {
	if heartbeat, is := m.(*wire.Heartbeat); is {
		b.peers.Report(from, heartbeat)
		b.clock.cluster.Report(from, heartbeat.Clock)
		return true
	}
	c, is := m.(*wire.Commit)
	if !is || c.Kind != wire.CommitAlive && c.Kind != wire.CommitLeaving {
		return false
	}
	// A node at level 1 does not report whom it hears, so assume that it hears this node.
	b.peers.Report(from, &wire.Heartbeat{
		Hears:   uint8(detector.Only(b.config.Replica)),
		Leaving: c.Kind == wire.CommitLeaving, DiskShort: c.Commit != 0,
	})
	return true
}

// Arriving notes that part of a large frame has arrived from a peer. That is a sign of life, also
// if the whole frame takes longer than the failure detector's timeout.
func (b *Broker) Arriving(from wire.ReplicaID) { b.peers.Heard(from) }

// watchPeers runs the failure detector on the ticks of the metadata group, which never sleeps.
func (b *Broker) watchPeers(g *Group) {
	if g.id != metadata.MetadataGroup {
		return
	}
	p, self := &b.peers, b.config.Replica
	p.leftTicks++
	// After two timeouts the node takes primaries again, since it may be the only one that can.
	if !p.leaving.Load() || p.leftTicks > 2*g.timers.ViewChangeStatusTicks {
		p.leaving.Store(false)
		p.leftTicks = 0
	}
	due := g.ticks%uint64(g.timers.CommitTicks) == 0
	if due { // The average changes too often to send a heartbeat each time.
		_, mean := b.storage.Latency()
		p.diskTicks = uint8(mean)
	}
	own := wire.Heartbeat{
		Cluster: b.cluster, Replica: self, Leaving: p.leaving.Load(), DiskTicks: p.diskTicks,
		DiskStalled: b.DiskStalled(), DiskShort: b.storage.Space() != replica.SpaceAmple,
		Hears: p.announced.Hears, Links: p.announced.Links,
	}
	if own != p.announced {
		p.Report(self, new(own))
	}
	var connected detector.Nodes
	for node := range b.nodeCount() {
		if b.around.Network.Connected(node) {
			connected |= detector.Only(node)
		}
	}
	before := p.Verdict()
	changed := p.Tick(connected, b.holds(failoverLevel))
	now := p.Verdict()
	if changed {
		b.logPeers(now)
	}
	b.watchClocks(now.Up)
	own.Hears, own.Links = uint8(now.Hears), uint8(now.Links)
	if due || own != p.announced || now.Via != before.Via {
		p.announced = own
		b.sendHeartbeats(own)
	}
	p.stableTicks++
	if now.Up != before.Up || now.Stalled != before.Stalled {
		p.stableTicks = 0
	} else if every := b.config.ticks(b.config.Rebalance); every > 0 && p.stableTicks%every == 0 {
		p.rebalances.Add(1)
	}
}

// sendHeartbeats reports to every peer directly, which tests the link, and also along the route.
func (b *Broker) sendHeartbeats(own wire.Heartbeat) {
	own.Clock = b.clock.Clock.Now() // The node's own time, not the cluster's.
	var m wire.Message = &own
	if !b.holds(failoverLevel) {
		old := &wire.Commit{
			Cluster: b.cluster, Replica: own.Replica, Kind: wire.CommitAlive,
			Commit: wire.Op(b.storage.Space()),
		}
		if own.Leaving {
			old.Kind = wire.CommitLeaving
		}
		m = old
	}
	for node := range b.nodeCount() {
		if node == own.Replica {
			continue
		}
		b.around.Network.Send(node, m)
		if b.peers.Verdict().Via[node] != node {
			b.send(node, m)
		}
	}
}

// DiskStalled reports that a write or sync of this node's WAL has taken two thirds of the heartbeat
// timeout, and has not returned. It never blocks.
func (b *Broker) DiskStalled() bool {
	pending, _ := b.storage.Latency()
	return pending > b.catalogue.group.timers.HeartbeatTicks*2/3
}

// Reaches reports whether this node and another can exchange messages, directly or by way of a
// third. A node reaches itself.
func (b *Broker) Reaches(node wire.ReplicaID) bool {
	now := b.peers.Verdict()
	return now.Up.Has(node) && b.around.Network.Connected(now.Via[node])
}

// Relay returns the node through which this node sends to another. If the link between the two
// works, or no node can relay, that is the other node itself.
func (b *Broker) Relay(node wire.ReplicaID) wire.ReplicaID { return b.peers.Verdict().Via[node] }

// inTouch reports whether this node is of use to clients. It must reach a replication quorum, and
// must not have been passed over because its disk hangs.
func (b *Broker) inTouch() bool {
	reached := 0
	for node := range b.nodeCount() {
		if b.Reaches(node) {
			reached++
		}
	}
	return reached >= b.quorums().Replication && !b.passedOver()
}

// passedOver reports that this node's disk hangs, and that the other nodes can go on without it.
func (b *Broker) passedOver() bool {
	if !b.peers.Verdict().Stalled.Has(b.config.Replica) {
		return false
	}
	_, quorum := b.candidates()
	return quorum
}

// lacksSpace reports that too few nodes have disk space to commit a send. Such a send would stay in
// the log uncommitted, and hold up the purge that is to end the shortage.
func (b *Broker) lacksSpace() bool {
	now := b.peers.Verdict()
	short := now.Short &^ detector.Only(b.config.Replica) // The host checks this node's own space.
	return short != 0 && (now.Up&^short).Count() < b.quorums().Replication
}

// candidates returns the nodes that may lead groups, and whether they are a view-change quorum.
func (b *Broker) candidates() (nodes detector.Nodes, quorum bool) {
	now := *b.peers.Verdict()
	if b.peers.leaving.Load() { // The detector learns of it only at its next tick.
		now.Leaving |= detector.Only(b.config.Replica)
	}
	return now.Candidates(b.quorums().ViewChange)
}

// Leave makes the node hand its primaries over to other nodes, and take no new ones for two view
// change timeouts. It goes on as a backup. [Group.HandedOver] reports the progress.
func (b *Broker) Leave() { b.peers.leaving.Store(true) }
