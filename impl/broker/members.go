package broker

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/internal/u128"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A member of a consumer group that has crashed must lose its partitions, even if its node has
// crashed with it. So each node reports its connected members to the metadata's primary, several
// times within Config.MemberAbsence. The primary logs out a member that no node has reported for
// that long, which reassigns its partitions. A new primary restarts all these timeouts, so a view
// change never removes a member.
//
// A node reports a member that pings only while its pings arrive ([Broker.isConnected]).
//
// For example, a member is last reported at 0 s and the limit is 30 s. It is logged out just after
// 30 s. If the primary changes at 20 s, that becomes 50 s.

const (
	// codeMembers reports connected members to the metadata's primary. Its body is their client ids,
	// 16 bytes each. Only nodes can send it.
	codeMembers protocol.Code = 0x4000_0101
	// reportsPerAbsence is how often a node reports its members within the shortest allowed absence,
	// so that a lost or late report removes no member.
	reportsPerAbsence = 4
	// membersPerReport limits one message to 64 KiB.
	membersPerReport = 4096
	// clientBytes is the size of an encoded client id.
	clientBytes = 16
	// unnumberedAbsence replaces a longer Config.MemberAbsence for Apache Iggy's clients. Their
	// logins have no number, and they never resume a session. The time therefore only has to cover a
	// late report of their node.
	unnumberedAbsence = 2 * time.Second
)

// reportMembers periodically reports the members that are connected to this node, until the context
// ends. It abandons an unanswered report when the next one is due.
func (b *Broker) reportMembers(ctx context.Context) error {
	sender := reader{client: b.runtime.DrawClient()}
	for {
		here := b.presentMembers(ctx)
		round, end := b.env.Clock.WithTimeout(ctx,
			min(b.config.MemberAbsence, unnumberedAbsence)/reportsPerAbsence)
		for some := range slices.Chunk(here, membersPerReport) {
			b.tellMembers(round, &sender, some)
		}
		b.env.Clock.Wait(round, nil, 0)
		if end(); ctx.Err() != nil {
			return nil
		}
	}
}

// presentMembers lists the members that are connected to this node, in order.
func (b *Broker) presentMembers(ctx context.Context) []wire.ClientID {
	var all []wire.ClientID
	if b.meta.do(ctx, func() {
		all = slices.SortedFunc(maps.Keys(b.meta.machine.MayBeMembers()), compareClients)
	}) != nil {
		return nil
	}
	return slices.DeleteFunc(all, func(client wire.ClientID) bool { return !b.isConnected(client) })
}

func compareClients(a, b wire.ClientID) int {
	return cmp.Or(cmp.Compare(a.Hi, b.Hi), cmp.Compare(a.Lo, b.Lo))
}

// tellMembers sends one report of connected members.
func (b *Broker) tellMembers(ctx context.Context, sender *reader, members []wire.ClientID) {
	body := make([]byte, 0, len(members)*clientBytes)
	for _, m := range members {
		body = u128.Append(body, m)
	}
	b.tellPrimary(ctx, sender, codeMembers, body)
}

// tellPrimary sends a report to the metadata's primary.
func (b *Broker) tellPrimary(ctx context.Context, sender *reader, code protocol.Code, body []byte) {
	sender.last++
	b.meta.group.runtime.Ask(ctx, &wire.Request{
		Client: sender.client, Number: sender.last, Code: uint32(code),
		Operation: wire.OperationNonReplicated, Body: body,
	})
}

// memberTracker is the metadata primary's record of which members are connected. It belongs to the
// metadata's event loop.
type memberTracker struct {
	// machine is the metadata, which lists the members.
	machine *metadata.Machine
	// absenceTicks is how long a member may go unreported.
	absenceTicks uint64
	// checkTicks is the time between two checks.
	checkTicks uint64
	// lastHeard has the tick of each member's last report, or of the first check that found the
	// member. It is cleared when this replica is not the primary.
	lastHeard map[wire.ClientID]uint64
	// iggyAbsenceTicks replaces absenceTicks for Apache Iggy's clients.
	iggyAbsenceTicks uint64
	// drained has the encoded handovers that nodes have reported. The next tick proposes their end,
	// and clears it.
	drained []byte
	// handoverStarts has the tick at which this primary first saw each pending handover.
	handoverStarts map[metadata.Handover]uint64
}

func newMemberTracker(machine *metadata.Machine, absence, brief uint64) *memberTracker {
	absence = max(absence, reportsPerAbsence)
	brief = min(absence, max(brief, reportsPerAbsence))
	return &memberTracker{
		machine: machine, absenceTicks: absence, iggyAbsenceTicks: brief,
		checkTicks: brief / reportsPerAbsence,
		lastHeard:  make(map[wire.ClientID]uint64),
	}
}

// recordReport records a report of [Broker.reportMembers]. It ignores an incomplete id at the end.
func (a *memberTracker) recordReport(body []byte, now uint64) {
	for ; len(body) >= clientBytes; body = body[clientBytes:] {
		client := u128.Get[wire.ClientID](body)
		a.lastHeard[client] = now
	}
}

// takeAbsent returns the members that no node has reported for too long, and restarts their
// timeouts. On a replica that is not the primary, it forgets all reports.
func (a *memberTracker) takeAbsent(leads bool, now uint64, unnumbered func(wire.ClientID) bool) (
	gone []wire.ClientID,
) {
	if !leads {
		clear(a.lastHeard)
		return nil
	}
	if now%a.checkTicks != 0 {
		return nil
	}
	members := a.machine.MayBeMembers()
	maps.DeleteFunc(a.lastHeard, func(client wire.ClientID, _ uint64) bool {
		_, still := members[client]
		return !still
	})
	for _, client := range slices.SortedFunc(maps.Keys(members), compareClients) {
		heard, known := a.lastHeard[client]
		switch {
		case !known:
			a.lastHeard[client] = now
		case now-heard > a.absenceTicks, now-heard > a.iggyAbsenceTicks && unnumbered(client):
			a.lastHeard[client] = now
			gone = append(gone, client)
		}
	}
	return gone
}

// endAbsent ends the sessions of absent members.
func (g *Group) endAbsent() {
	if a := g.members; a == nil || len(a.lastHeard)+len(a.machine.MayBeMembers()) == 0 {
		return
	}
	leads, table := g.Host().Standing().Leads, g.Host().Sessions().Table()
	g.endHandovers(leads)
	for _, client := range g.members.takeAbsent(leads, g.runtime.Ticks(), table.IsUnnumbered) {
		session, owner, found := table.SessionOf(client)
		if !found || g.broker.isConnected(client) {
			continue
		}
		g.Host().Request(&wire.Request{
			Client: client, Session: session, Number: math.MaxUint64, UserID: uint32(owner),
			Operation: wire.OperationLogout,
		})
	}
}
