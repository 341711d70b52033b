package broker

import (
	"context"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
)

// This file counts the traffic of each partition, for the node's metrics. It also gives the metrics
// access to each partition's state machine and name.

// Traffic counts the ops that a replica has executed since the boot.
type Traffic struct {
	// Bytes counts the bodies of all ops.
	Bytes uint64
	// Commits counts the ops that the replica prepared as primary. It stays zero without
	// Config.OnCommit.
	Commits uint64
	// CommitTime is the total time that those ops took from prepare to execution.
	CommitTime time.Duration
}

func (g *Group) count(h *wire.PrepareHeader) {
	b := g.broker
	g.traffic.Bytes += uint64(h.BodyBytes())
	if b.config.OnCommit != nil && h.Replica == b.config.Replica && h.Timestamp >= b.started {
		took := time.Duration(max(b.env.Clock.Now(), h.Timestamp)-h.Timestamp) * time.Microsecond
		g.traffic.Commits, g.traffic.CommitTime = g.traffic.Commits+1, g.traffic.CommitTime+took
		b.config.OnCommit(took)
	}
}

// Traffic returns what the group has executed here.
func (g *Group) Traffic() Traffic { return g.traffic }

// Partition returns the group's state machine if it is that of a partition, or else nil.
func (g *Group) Partition() *partition.Machine { return g.machine.Partition }

// Places returns the stream, topic and partition that each group replicates, according to the
// metadata that this node has executed.
//
// Errors: the context ends.
func (b *Broker) Places(ctx context.Context) (map[wire.GroupID]*metadata.Place, error) {
	var places map[wire.GroupID]*metadata.Place
	if err := b.meta.do(ctx, func() { places = b.meta.machine.Places() }); err != nil {
		return nil, err
	}
	return places, nil
}
