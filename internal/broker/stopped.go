package broker

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
)

// A replica executes ops only in a view with a primary. After a restart, a partition that cannot
// start a view would therefore serve nothing above its checkpoint. Local reads of such a partition
// use a fork (a separate copy) of the state machine, which has executed the ops that are known to
// be committed.

// stalledFork caches the fork of a partition that cannot start a view.
type stalledFork struct {
	// fork is the state machine, or nil if none was needed since the last executed op.
	fork *partition.Machine
	// view is the view in which it was made. Another view needs a new fork.
	view wire.View
}

// committedFork returns the fork, or nil unless the group is a partition that cannot start a view.
func (g *Group) committedFork() *partition.Machine {
	if g.machine.Partition == nil || g.Host().Stop() != vsr.StopNotNormal || !g.Host().Stalled() {
		return nil
	}
	view := g.Host().Standing().View
	if g.stalledFork.fork == nil || g.stalledFork.view != view {
		g.stalledFork = stalledFork{g.machine.Partition.Fork(), view}
		sessions := g.Host().Sessions().Fork(g.stalledFork.fork)
		for _, p := range g.Host().Unexecuted() {
			sessions.Execute(p)
		}
	}
	return g.stalledFork.fork
}
