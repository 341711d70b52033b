package groups

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Unready is the reason why a replica does not hold, or cannot serve, the data of its group. It is
// empty for a replica that is ready.
type Unready string

// The reasons. A replica reports the first one that applies.
const (
	UnreadyHalted     Unready = "halted"      // The group went on without an op that it has executed.
	UnreadyLostWrites Unready = "lost_writes" // The WAL of each voter has lost synced writes.
	UnreadyOldCopy    Unready = "old_copy"    // Its directory is an old copy, and not repaired yet.
	UnreadyCorrupt    Unready = "corrupt"     // A segment or the snapshot is not repaired yet.
	UnreadyPassedOver Unready = "passed_over" // Its node refuses clients; other nodes serve them.
	UnreadyNoPrimary  Unready = "no_primary"  // It reaches no primary that has a quorum.
	UnreadyJoining    Unready = "joining"     // It has not learned yet how far the group has come.
	UnreadyFetching   Unready = "fetching"    // Ops or a checkpoint remain to be fetched.
	UnreadyReplaying  Unready = "replaying"   // It has not executed the log that it adopted.
)

// Unready returns why the group's replica is not ready, or "" if it is. A ready replica holds every
// committed op that it acknowledged before this boot, even if its disk was replaced, and knows of
// no op that it lacks (R16).
func (g *Group) Unready() Unready {
	now, progress := g.host.Standing(), g.host.Progress()
	switch {
	case progress.Halted:
		return UnreadyHalted
	case g.allHaveLostWrites():
		return UnreadyLostWrites
	case g.awaitsRepair(), g.id == First && g.node.IsOldCopy():
		return UnreadyOldCopy
	case progress.Corrupt:
		return UnreadyCorrupt
	case g.node.PassedOver(g.node.config.Replica):
		return UnreadyPassedOver
	case !g.node.HasPrimary(now):
		return UnreadyNoPrimary
	case progress.Unconfirmed:
		return UnreadyJoining
	case progress.Missing > 0 || progress.Transfer > 0:
		return UnreadyFetching
	case now.CommitMin < progress.Target:
		return UnreadyReplaying
	}
	return ""
}

// Serves reports whether the primary of a group can be expected to answer. It must be reachable
// from here. If it is this node, it must reach a quorum: an isolated primary stays in its view, and
// would otherwise direct its clients to itself forever.
func (n *Node) Serves(at vsr.Standing) bool {
	return at.Status == vsr.StatusNormal && n.Reaches(at.Primary) && !n.PassedOver(n.config.Replica) &&
		(at.Primary != n.config.Replica || n.ReachesQuorum())
}

// HasPrimary is [Node.Serves], but also requires that the primary has a quorum of nodes that are
// not held, even if it is another node. It decides what this node reports. Requests are routed by
// Serves alone, because the primary knows its own links sooner, and refuses a request if it has no
// quorum.
func (n *Node) HasPrimary(at vsr.Standing) bool {
	if !n.Serves(at) {
		return false
	}
	reached, known := n.reached(), true
	if at.Primary != n.config.Replica {
		reached, known = n.peers.ReachedBy(at.Primary)
		known = known && n.Holds(failoverLevel)
	}
	return !known || n.isQuorum(reached&^n.heldCopies.load())
}

// SoleRelay returns a peer that must not be restarted: it relays around a broken link of this node,
// and without it no quorum could communicate. This node is not ready while there is such a peer.
func (n *Node) SoleRelay() (relay wire.ReplicaID, found bool) {
	return n.peers.SoleRelay(n.Members().Target().Voters)
}
