package broker

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Each node hosts every partition, and each partition takes memory. A node that cannot hold them
// all dies, and dies again at each boot. So the metadata's primary refuses partitions beyond its
// own Config.PartitionsMax, before they enter the log. Execution never reads that bound, because
// the nodes may have different ones.

// capacity is the primary's account of the partitions that its log may still create. It belongs to
// the metadata's event loop.
type capacity struct {
	// counting reports that inFlight has every unexecuted creation in the log of view.
	counting bool
	// view is the view in which this replica has last counted.
	view wire.View
	// inFlight has those creations.
	inFlight []creation
}

// creation is one or more requests that the primary has accepted.
type creation struct {
	// barrier is the highest op that the requests can get.
	barrier wire.Op
	// partitions is the most that they can create.
	partitions int
}

// admitPartitions decides whether a request may enter the metadata's log. The host has answered a
// repetition of an executed request before admitPartitions is called.
//
// Suppose that the bound is 5,000, that 4,000 partitions exist, and that a request for 1,000 is in
// the log. A second such request is then not accepted. Its sender repeats it, and it is refused for
// good once the first has been executed.
func (g *Group) admitPartitions(m *wire.Request) protocol.Status {
	machine, limit := g.broker.meta.machine, g.broker.config.PartitionsMax
	growth := machine.GrowthOf(m.Operation, m.UserID, m.Body)
	if growth.Partitions == 0 || limit == 0 {
		return protocol.StatusOK
	}
	room, inFlight := limit-machine.Partitions(), g.partitionsInFlight()
	isIdle := g.hasExecuted(g.nextBarrier())
	switch {
	case growth.Refused && isIdle: // No op can come before it, so its execution refuses it.
		return protocol.StatusOK
	case growth.Partitions > room && !growth.Refused:
		g.broker.config.Log.Warn("new partitions are refused, because this node could not boot with "+
			"them; delete topics, or give all nodes more memory, or set run.partitions_max",
			"partitions", machine.Partitions(), "new", growth.Partitions, "partitions_max", limit)
		return protocol.StatusTooManyPartitions
	case growth.Partitions > room-inFlight:
		return protocol.StatusNotAccepted
	}
	c := &g.broker.meta.capacity
	c.inFlight = append(c.inFlight, creation{g.nextBarrier() + 1, growth.Partitions})
	return protocol.StatusOK
}

// partitionsInFlight returns the most partitions that the unexecuted requests can create. The ops
// from before the first count in a view are unknown, so they may fill all the room.
func (g *Group) partitionsInFlight() (sum int) {
	c := &g.broker.meta.capacity
	if view := g.Host().Standing().View; !c.counting || c.view != view {
		unknown := creation{g.nextBarrier(), g.broker.config.PartitionsMax}
		*c = capacity{counting: true, view: view, inFlight: []creation{unknown}}
	}
	c.inFlight = slices.DeleteFunc(c.inFlight, func(x creation) bool {
		return g.hasExecuted(x.barrier)
	})
	for _, x := range c.inFlight {
		sum += x.partitions
	}
	return sum
}

// hasExecuted is like [Group.hasCommitted], but reports that the requests are executed.
func (g *Group) hasExecuted(barrier wire.Op) bool {
	return wire.Op(g.broker.meta.op.Load()) >= min(barrier, g.nextBarrier())
}

// ExcessPartitions returns the number of partitions if that is above Config.PartitionsMax, and
// otherwise 0. Another primary may have had a higher bound, or this node may have had more memory.
func (b *Broker) ExcessPartitions() int { return int(b.excess.Load()) }

// noteExcess updates ExcessPartitions, and warns when the node gets above its bound. Only reconcile
// calls it, before it starts new partitions.
func (b *Broker) noteExcess(partitions int) {
	if limit := b.config.PartitionsMax; limit == 0 || partitions <= limit {
		b.excess.Store(0)
	} else if b.excess.Swap(int64(partitions)) == 0 {
		b.config.Log.Warn("the cluster has more partitions than this node's bound, so the node may run "+
			"out of memory; delete topics, or give it more memory, or set run.partitions_max",
			"partitions", partitions, "partitions_max", limit)
	}
}
