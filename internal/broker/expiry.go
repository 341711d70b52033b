package broker

import (
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A poll skips expired messages, and a consumer's offset then moves past them permanently. So a
// poll must not apply an outdated expiry. But a partition gets its topic's options from a
// background task, which may lag behind an update of the topic. For example, op 40 raises the
// expiry from 2 s to 7 days. A node that restarts from a checkpoint of op 30 would use 2 s until it
// has executed op 40, and has passed the new options to the partition. This file decides which
// expiry each kind of poll applies (R22).

// hiddenAge returns the age at which polls skip a message as expired, according to the partition's
// options. It returns 0 if polls skip no message.
func (k *retention) hiddenAge() uint64 {
	if k.keepsUnread {
		return 0
	}
	return expiryOf(k.desc.Options)
}

// hasCurrentOptions reports whether the partition's copy of its options reflects every revision
// that this node knows of. A revision is a metadata op that affects the partition (revision.go). A
// primary that has admitted a request (gate.go) knows of every revision that a client has had
// acknowledged.
//
// The node must have executed those revisions. It need not have finished their background work,
// such as the start of new partitions, unless one of them has changed this partition's options.
func (g *Group) hasCurrentOptions() bool {
	meta := g.broker.meta
	if wire.Op(meta.op.Load()) < g.floor() {
		return false
	}
	described := max(g.retention.describedAt, meta.revisions.describedThrough.get())
	return described >= meta.revisions.lastOptionsOf(g.id)
}

// awaitsOptions reports whether a linearizable poll must be routed again, because it might skip
// messages according to an outdated expiry. A partition that skips no messages never makes a poll
// wait.
func (g *Group) awaitsOptions(m *wire.Request) bool {
	code := protocol.Code(m.Code)
	polls := code.Query() == protocol.CodePoll || code == codePollRange
	return polls && m.Timestamp&stampFlag != 0 && g.retention.hiddenAge() > 0 && !g.hasCurrentOptions()
}

// localHiddenAge is hiddenAge for a local poll, which must not wait. Such a poll skips nothing
// while this node knows of metadata that it has not applied.
func (g *Group) localHiddenAge() uint64 {
	if c := g.broker.meta; c.op.Load() < c.known.Load() || !g.hasCurrentOptions() {
		return 0
	}
	return g.retention.hiddenAge()
}
