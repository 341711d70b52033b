package broker

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// A node is not ready just because each group that it hosts is ready: it may not yet have started
// partitions that exist. This file adds that condition to the runtime's readiness.

// UnreadyStarting is reported for the metadata group while some partitions are not hosted yet, or
// while the first root password that this node is configured with is not in effect yet.
const UnreadyStarting groups.Unready = "starting"

// Readiness returns a function that checks one group. Call that function in the group's event loop.
//
// The process is ready if the function returns "" for every group that the shards host after this
// call. The process then holds every committed op that it acknowledged before it started, even on a
// replaced disk, and knows of no op that it lacks (R16).
func (b *Broker) Readiness() func(*Group) groups.Unready {
	// Read hostedThrough before any group is checked. Every partition that exists at that op has
	// already been handed to its shard, so the caller's later visit to the shards cannot miss one.
	followed := b.hostedThrough.Load()
	return func(g *Group) groups.Unready {
		unready := g.runtime.Unready()
		if unready == "" && g.isMetadata() &&
			(!covers(followed, g.Host().Progress()) || b.awaitsPassword()) {
			return UnreadyStarting
		}
		return unready
	}
}

// Serving reports whether the group has a primary with a quorum that requests can reach from here.
// Call it in an event-loop iteration of the group's shard.
func (g *Group) Serving() bool {
	return g.broker.runtime.HasPrimary(g.Host().Standing()) && !g.Host().Halted()
}

// covers reports whether followed, the metadata op up to which this node has started the
// partitions, has reached the op that the metadata replica must catch up to.
func covers(followed *wire.Op, progress replica.Progress) bool {
	return followed != nil && *followed >= progress.Target
}

// catchingUp reports whether the metadata replica is still executing old ops. A partition that such
// an op creates may already have data on other nodes. Call it in the metadata's event loop.
func (b *Broker) catchingUp() bool {
	host := b.meta.group.Host()
	progress := host.Progress()
	return host.Standing().Status != vsr.StatusNormal || progress.Unconfirmed ||
		!covers(b.hostedThrough.Load(), progress)
}
