package broker

import (
	"encoding/binary"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/partition"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A session routes and authorizes a request with its node's copy of the metadata, which may be old.
// It stamps the request with the last revision of the partition that the copy has. The partition's
// primary compares the stamp with its floor and sends a stale request back to be routed again. So a
// request costs no round of the metadata group (R22; spec/Planes.tla).

const (
	// stamped marks the Timestamp of a request as a stamp. The host overwrites it with the time.
	stamped = 1 << 63
	// statusStale says that a request entered no log and must be routed again. The reply has the
	// primary's floor in Commit, and its challenge, if any, in Timestamp. No client sees it.
	statusStale protocol.Status = 0x4000_0100
	// codeSettle asks a partition's primary whether it has carried out a [demand].
	codeSettle protocol.Code = 0x4000_0102
)

// gate decides which stamped requests a partition's primary takes.
type gate struct {
	// raised is the highest stamp or floor of this partition that the node has seen.
	raised highest[wire.Op]
	// What the sessions of this node know to be committed in the partition: its purges, its
	// deletions of segments, and the revision up to which it is fenced.
	purges, below highest[uint64]
	fenced        highest[wire.Op]
	// opened says that the groups which were deleted before this one began are fenced.
	opened highest[uint64]

	// The rest belongs to the shard. confirmed is the last challenge that was answered.
	confirmed uint64
	// floor is the one of the last request that was taken. Those that were taken below it have ops
	// up to older at most, and the broker's own proposals up to proposed.
	floor           wire.Op
	older, proposed wire.Op
	// executedView is the view in which the last executed op was prepared.
	executedView wire.View
}

// demand is the body of [codeSettle].
type demand struct {
	// Challenge answers one: the sender has read the metadata's latest revision after it was issued.
	Challenge uint64
	// Purges and Below are those of [metadata.Group].
	Purges, Below uint64
	// Anchor demands a committed op of the present view. After one, no view change can bring back
	// what a primary of an earlier view has taken or still takes.
	Anchor bool
}

func (d demand) encode() []byte {
	body, _ := binary.Append(nil, binary.LittleEndian, d) // Its size is fixed.
	return body
}

// admits reports whether this replica takes a request, and answers it if not. The caller has put
// the request among those that wait.
func (g *Group) admits(m *wire.Request) bool {
	if g.attendance != nil || m.Timestamp&stamped == 0 {
		return true
	}
	standing, gate := g.Host().Standing(), &g.gate
	if !standing.Leads {
		g.runtime.Deliver(g.refusal(m, protocol.StatusNotAccepted))
		return false
	}
	var d demand
	if protocol.Code(m.Code) == codeSettle {
		_, _ = binary.Decode(m.Body, binary.LittleEndian, &d) // A short body demands nothing.
	}
	// A power loss can take a committed purge from a replicated log, and routers would not know.
	d.Purges = max(d.Purges, g.keeping.as.Purges)
	// A new primary may have missed a fence, so it serves only once its floor is known to be current.
	challenge := g.broker.nonce<<32 | uint64(standing.View)
	if d.Challenge == challenge && gate.confirmed != challenge {
		gate.confirmed, gate.older, gate.proposed = challenge, 0, 0
	}
	stamp := wire.Op(m.Timestamp &^ stamped)
	gate.raised.raise(stamp)
	floor := g.floor()
	if floor > gate.floor {
		gate.floor, gate.older = floor, g.horizon()
	}
	// A read must not miss a write that was allowed under older metadata and commits later.
	reads := m.Operation == wire.OperationNonReplicated
	if gate.confirmed == challenge && stamp >= floor && g.meets(d) &&
		(!reads || g.passed(gate.older)) {
		return true
	}
	stale := g.refusal(m, statusStale)
	stale.Commit = floor
	if gate.confirmed != challenge {
		stale.Timestamp = challenge
	}
	g.runtime.Deliver(stale)
	return false
}

// outdated reports whether the floor has passed a read while it waited for its round.
func (g *Group) outdated(m *wire.Request) bool {
	return g.attendance == nil && m.Timestamp&stamped != 0 &&
		wire.Op(m.Timestamp&^stamped) < g.floor()
}

// meets reports whether the partition has carried out a demand. If not, it proposes the next step.
func (g *Group) meets(d demand) bool {
	operation, body := g.keeping.owes(d.Purges, d.Below)
	if operation == 0 && d.Anchor && g.gate.executedView != g.Host().Standing().View {
		operation, body = partition.OperationPurge, partition.PurgeBody(0) // It changes nothing.
	}
	if operation != 0 {
		g.propose(operation, body)
	}
	return operation == 0
}

// propose puts an op of the broker's own into the log, unless an earlier one is still on its way.
func (g *Group) propose(operation wire.Operation, body []byte) {
	if g.passed(g.gate.proposed) {
		g.Host().Request(&wire.Request{Operation: operation, Body: body})
		g.gate.proposed = g.horizon()
	}
}

// horizon bounds the ops of the requests that this primary has taken so far.
func (g *Group) horizon() wire.Op {
	return g.Host().Standing().Head + wire.Op(g.Host().Unprepared())
}

// passed reports whether all requests below a horizon are committed. Requests that share an op may
// leave the log short of it.
func (g *Group) passed(horizon wire.Op) bool {
	return g.Host().Standing().CommitMax >= min(horizon, g.horizon())
}
