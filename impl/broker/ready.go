package broker

import (
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Unready is the reason why a replica does not hold, or cannot serve, the data of its group. It is
// empty for a replica that is ready.
type Unready string

// The reasons. A replica reports the first one that applies.
const (
	UnreadyHalted    Unready = "halted"     // The group went on without an op that it has executed.
	UnreadyCorrupt   Unready = "corrupt"    // A segment or the snapshot is not repaired yet.
	UnreadyNoPrimary Unready = "no_primary" // It reaches no primary, or as primary no quorum.
	UnreadyJoining   Unready = "joining"    // It has not learned yet how far the group has come.
	UnreadyFetching  Unready = "fetching"   // Ops or a checkpoint remain to be fetched.
	UnreadyReplaying Unready = "replaying"  // It has not executed the log that it adopted.
	UnreadyStarting  Unready = "starting"   // Of the metadata: not all partitions are hosted yet.
)

// Readiness returns a function that judges one group, in an event-loop iteration of its shard.
//
// The process is ready if all groups are ready that its shards have after this call. It then holds
// every committed op that it acknowledged before it started, also on a disk that was replaced, and
// it knows of no op that it lacks (R16).
func (b *Broker) Readiness() func(*Group) Unready {
	followed := b.followed.Load() // First: each group that it covers has been handed to its shard.
	return func(g *Group) Unready {
		now, progress := g.host.Standing(), g.host.Progress()
		switch {
		case progress.Halted:
			return UnreadyHalted
		case progress.Corrupt:
			return UnreadyCorrupt
		case !b.serves(now):
			return UnreadyNoPrimary
		case progress.Unconfirmed:
			return UnreadyJoining
		case progress.Missing > 0 || progress.Transfer > 0:
			return UnreadyFetching
		case now.CommitMin < progress.Target:
			return UnreadyReplaying
		case g.id == metadata.MetadataGroup && !covers(followed, progress):
			return UnreadyStarting
		}
		return ""
	}
}

// Serving reports whether the group has a primary that requests can reach from here. Call it in an
// event-loop iteration of the group's shard.
func (g *Group) Serving() bool {
	return g.broker.serves(g.host.Standing()) && !g.host.Progress().Halted
}

// covers reports whether the hosted groups are those of the metadata at its target or later.
func covers(followed *wire.Op, progress replica.Progress) bool {
	return followed != nil && *followed >= progress.Target
}

// catchingUp reports whether the metadata may still execute the creation of a partition that has
// been filled since. Call it in an event-loop iteration of the metadata's shard.
func (b *Broker) catchingUp() bool {
	host := b.catalogue.group.host
	progress := host.Progress()
	return host.Standing().Status != vsr.StatusNormal || progress.Unconfirmed ||
		!covers(b.followed.Load(), progress)
}

// checkedQuery makes a group's host aware of corruption that a query finds.
func (g *Group) checkedQuery(
	query func(user, code uint32, body []byte) ([]byte, protocol.Status),
) func(user, code uint32, body []byte) ([]byte, protocol.Status) {
	return func(user, code uint32, body []byte) ([]byte, protocol.Status) {
		answer, status := query(user, code, body)
		if status != protocol.StatusOK {
			g.host.CheckQuery()
		}
		return answer, status
	}
}
