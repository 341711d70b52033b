package broker

import (
	"encoding/binary"
	"time"

	"github.com/viewstamp/viewstamp/impl/internal/clocks"
	"github.com/viewstamp/viewstamp/impl/internal/detector"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A node does not trust its own wall clock alone, because one wrong clock could delete data (R28).
// This file connects the broker to the comparison of all nodes' clocks.

// clockLevel is the feature level at which heartbeats carry the time, and expiry ops do too.
const clockLevel = 2

// skewTicks is how long a clock must differ before the log says so. A delayed heartbeat makes a
// right clock look behind for a moment.
const skewTicks = 200

// clusterClock is the broker's [Clock]. It waits by the node's clock, and tells the cluster's time.
type clusterClock struct {
	Clock
	cluster *clocks.Cluster
	// differing counts the ticks for which each peer's clock has differed. skewed has the peers of
	// which the log says so. Both belong to the metadata's shard.
	differing []int
	skewed    detector.Nodes
}

func newClusterClock(own Clock, config *Config) *clusterClock {
	nodes := len(config.Addresses)
	return &clusterClock{
		Clock: own, cluster: clocks.New(own.Now, nodes, config.Tick), differing: make([]int, nodes),
	}
}

// Now implements [Clock].
func (c *clusterClock) Now() uint64 { return c.cluster.Now() }

// ClockOffset returns how far a peer's wall clock was ahead of this node's at its last heartbeat. It
// is zero below feature level 2.
func (b *Broker) ClockOffset(of wire.ReplicaID) time.Duration { return b.clock.cluster.Offset(of) }

// watchClocks lets one tick pass, and logs each clock that begins or ceases to differ.
func (b *Broker) watchClocks(up detector.Nodes) {
	c := b.clock
	c.cluster.Tick(up)
	for node := range b.nodeCount() {
		if !up.Has(node) {
			continue
		}
		offset := c.cluster.Offset(node)
		c.differing[node]++
		if offset.Abs() <= clocks.Tolerance {
			c.differing[node] = 0
		}
		skewed := c.differing[node] > skewTicks
		switch {
		case !differs(&c.skewed, node, skewed):
		case skewed:
			b.config.Log.Warn("the clocks of this node and a peer differ; synchronize them",
				"replica", node, "peer_ahead_by", offset.Round(time.Second).String())
		default:
			b.config.Log.Info("the clocks of this node and a peer agree again", "replica", node)
		}
	}
}

// expiryTime returns the time by which messages expire.
func (b *Broker) expiryTime() uint64 {
	if !b.holds(clockLevel) {
		return b.clock.Now()
	}
	return b.clock.cluster.Reached()
}

// expiringAt appends the time of expiry to the body of an op. The op would otherwise act on its own
// timestamp, which can be ahead, because timestamps never fall.
func (b *Broker) expiringAt(now uint64, body []byte) []byte {
	if b.catalogue.levels.Load().Enabled < clockLevel {
		return body
	}
	return binary.LittleEndian.AppendUint64(body, now)
}
