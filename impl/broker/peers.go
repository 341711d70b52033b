package broker

import (
	"math/bits"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// peers is the node's failure detector, which serves all groups (R24). Each node sends one
// heartbeat of its own to each other node, and any message counts as a sign of life.
type peers struct {
	// These sets have one bit for each node. heard has the nodes that have sent a message since the
	// last tick, up those that are not suspected, and leaving those that are shutting down.
	heard, up, leaving atomic.Uint32
	// short has the nodes whose last heartbeat has reported little disk space.
	short atomic.Uint32
	// rebalances counts the periods of Config.Rebalance in which up has not changed.
	rebalances atomic.Uint64

	// The rest belongs to the metadata's shard. met has the nodes that were heard in this boot.
	met       uint32
	lost      uint32
	silent    [vsr.ReplicaCountMax]int
	left      int // Ticks since Leave.
	stable    uint64
	announced wire.CommitKind
}

// hear takes note of a message from a node, and reports whether it is that node's heartbeat.
func (p *peers) hear(from wire.ReplicaID, m wire.Message) bool {
	node := uint32(1) << from
	if p.heard.Load()&node == 0 {
		p.heard.Or(node)
	}
	c, is := m.(*wire.Commit)
	switch {
	case is && c.Kind == wire.CommitAlive:
		p.leaving.And(^node)
	case is && c.Kind == wire.CommitLeaving:
		p.leaving.Or(node)
	default:
		return false
	}
	if c.Commit != 0 {
		p.short.Or(node)
	} else {
		p.short.And(^node)
	}
	return true
}

// watchPeers runs the failure detector on the ticks of the metadata group, which never sleeps. A
// node is suspected after the silence that ends a view, or sooner if its connection has broken.
func (b *Broker) watchPeers(g *Group) {
	if g.id != metadata.MetadataGroup {
		return
	}
	p, self, kind := &b.peers, b.config.Replica, wire.CommitAlive
	if p.leaving.Load()&(1<<self) != 0 {
		kind = wire.CommitLeaving
		if p.left++; p.left > 2*g.timers.ViewChangeStatusTicks {
			p.leaving.And(^(1 << self)) // This node may be the only one that can start a view.
			p.left = 0
		}
	}
	due := g.ticks%uint64(g.timers.CommitTicks) == 0 || kind != p.announced
	heard, up := p.heard.Swap(0), uint32(1)<<self
	p.met, p.announced = p.met|heard, kind
	for node := range wire.ReplicaID(len(b.config.Addresses)) {
		if due && node != self {
			space := wire.Op(b.storage.Space()) // A node's heartbeat has no other use for a commit number.
			g.send(node, &wire.Commit{Cluster: b.cluster, Replica: self, Kind: kind, Commit: space})
		}
		if p.silent[node]++; heard&(1<<node) != 0 {
			p.silent[node] = 0
		}
		limit := g.timers.HeartbeatTicks
		if p.met&(1<<node) != 0 && !b.around.Network.Connected(node) {
			limit = g.timers.CommitTicks * 3 / 2
		}
		if p.silent[node] <= limit {
			up |= 1 << node
		}
		b.logPeer(node, up&(1<<node) != 0)
	}
	if p.stable++; p.up.Swap(up) != up {
		p.stable = 0
	} else if every := b.config.ticks(b.config.Rebalance); every > 0 && p.stable%every == 0 {
		p.rebalances.Add(1)
	}
}

// logPeer reports a node that has become suspected, or has returned.
func (b *Broker) logPeer(node wire.ReplicaID, up bool) {
	p, bit := &b.peers, uint32(1)<<node
	if p.met&bit == 0 || up == (p.lost&bit == 0) {
		return
	}
	switch p.lost ^= bit; {
	case up:
		b.config.Log.Info("a peer is back", "replica", node)
	case p.leaving.Load()&(bit|1<<b.config.Replica) != 0:
		b.config.Log.Info("a peer has shut down", "replica", node)
	default:
		b.config.Log.Warn("lost a peer", "replica", node)
	}
}

// lacksSpace reports that too few nodes have disk space to commit a send. Such a send would stay in
// the log uncommitted, and hold up the purge that is to end the shortage.
func (b *Broker) lacksSpace() bool {
	short := b.peers.short.Load()
	return short != 0 && bits.OnesCount32(b.peers.up.Load()&^short) <
		vsr.QuorumsOf(len(b.config.Addresses)).Replication
}

// candidates returns the nodes that may lead groups, and whether they are a view-change quorum.
func (b *Broker) candidates() (nodes uint32, quorum bool) {
	nodes = b.peers.up.Load() &^ b.peers.leaving.Load()
	return nodes, bits.OnesCount32(nodes) >= vsr.QuorumsOf(len(b.config.Addresses)).ViewChange
}

// Leave makes the node hand its primaries over to other nodes, and take no new ones for two view
// change timeouts. It goes on as a backup. [Group.HandedOver] reports the progress.
func (b *Broker) Leave() { b.peers.leaving.Or(1 << b.config.Replica) }
