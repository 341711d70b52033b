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

// A member of a consumer group keeps its partitions for as long as some process says that it is
// connected: each does so, for all of its own, a few times within the absence that is allowed. The
// primary of the metadata ends the session of one that nobody has spoken for, so that its
// partitions are others': also where its process has died with it. A new primary begins anew, so
// that nobody loses his place to a view change.

const (
	// codeMembers tells the primary of the metadata which members are connected: their clients, 16
	// bytes each. Processes say it to one another, clients cannot.
	codeMembers protocol.Code = 0x4000_0101
	// vouchesPerAbsence is how often a process speaks for its members within the absence allowed.
	vouchesPerAbsence = 4
	// membersPerVouch bounds one message.
	membersPerVouch = 4096
	clientBytes     = 16
	// unnumberedAbsence replaces a longer Config.MemberAbsence for Apache Iggy's clients. They never
	// resume a session, so the time only has to cover a late report of their node.
	unnumberedAbsence = 2 * time.Second
)

// vouch speaks for the members that are connected here, until the context is done. What has no
// answer by the end of its round is given up: the next one is near.
func (b *Broker) vouch(ctx context.Context) error {
	as := reader{client: b.runtime.DrawClient()}
	for {
		here := b.presentMembers(ctx)
		round, end := b.around.Clock.WithTimeout(ctx,
			min(b.config.MemberAbsence, unnumberedAbsence)/vouchesPerAbsence)
		for some := range slices.Chunk(here, membersPerVouch) {
			b.tellMembers(round, &as, some)
		}
		b.around.Clock.Wait(round, nil, 0)
		if end(); ctx.Err() != nil {
			return nil
		}
	}
}

// presentMembers lists the members that are connected to this node, in order.
func (b *Broker) presentMembers(ctx context.Context) []wire.ClientID {
	var all []wire.ClientID
	if b.catalogue.do(ctx, func() {
		all = slices.SortedFunc(maps.Keys(b.catalogue.machine.MayBeMembers()), compareClients)
	}) != nil {
		return nil
	}
	return slices.DeleteFunc(all, func(client wire.ClientID) bool { return !b.present(client) })
}

func compareClients(a, b wire.ClientID) int {
	return cmp.Or(cmp.Compare(a.Hi, b.Hi), cmp.Compare(a.Lo, b.Lo))
}

// tellMembers speaks for some members.
func (b *Broker) tellMembers(ctx context.Context, as *reader, members []wire.ClientID) {
	body := make([]byte, 0, len(members)*clientBytes)
	for _, m := range members {
		body = u128.Append(body, m)
	}
	b.tellPrimary(ctx, as, codeMembers, body)
}

// tellPrimary sends a report to the metadata's primary.
func (b *Broker) tellPrimary(ctx context.Context, as *reader, code protocol.Code, body []byte) {
	as.last++
	b.catalogue.group.runtime.Ask(ctx, &wire.Request{
		Client: as.client, Number: as.last, Code: uint32(code),
		Operation: wire.OperationNonReplicated, Body: body,
	})
}

// attendance is what the primary of the metadata knows of the members. It is used in turns of its
// shard alone.
type attendance struct {
	machine *metadata.Machine
	// absence is how many ticks a member may be absent; looks are so far apart.
	absence, every uint64
	// heard is when somebody has spoken for a member, or when this replica began to listen.
	heard map[wire.ClientID]uint64
	// brief replaces absence for Apache Iggy's clients.
	brief uint64
	// drained are the reported handovers to end. began has the tick at which each was first seen.
	drained []byte
	began   map[metadata.Handover]uint64
}

func newAttendance(machine *metadata.Machine, absence, brief uint64) *attendance {
	absence = max(absence, vouchesPerAbsence)
	brief = min(absence, max(brief, vouchesPerAbsence))
	return &attendance{
		machine: machine, absence: absence, brief: brief, every: brief / vouchesPerAbsence,
		heard: make(map[wire.ClientID]uint64),
	}
}

// note takes a message of [Broker.vouch]. A part at the end that is no client is passed over.
func (a *attendance) note(body []byte, now uint64) {
	for ; len(body) >= clientBytes; body = body[clientBytes:] {
		client := u128.Get[wire.ClientID](body)
		a.heard[client] = now
	}
}

// absent lists the members that nobody has spoken for, each once within the absence allowed. Unless
// the replica leads it knows nothing.
func (a *attendance) absent(leads bool, now uint64, unnumbered func(wire.ClientID) bool) (
	gone []wire.ClientID,
) {
	if !leads {
		clear(a.heard)
		return nil
	}
	if now%a.every != 0 {
		return nil
	}
	members := a.machine.MayBeMembers()
	maps.DeleteFunc(a.heard, func(client wire.ClientID, _ uint64) bool {
		_, still := members[client]
		return !still
	})
	for _, client := range slices.SortedFunc(maps.Keys(members), compareClients) {
		heard, known := a.heard[client]
		switch {
		case !known:
			a.heard[client] = now
		case now-heard > a.absence, now-heard > a.brief && unnumbered(client):
			a.heard[client] = now
			gone = append(gone, client)
		}
	}
	return gone
}

// endAbsent ends the sessions of absent members.
func (g *Group) endAbsent() {
	if a := g.attendance; a == nil || len(a.heard)+len(a.machine.MayBeMembers()) == 0 {
		return
	}
	leads, table := g.Host().Standing().Leads, g.Host().Sessions().Table()
	g.endHandovers(leads)
	for _, client := range g.attendance.absent(leads, g.runtime.Ticks(), table.IsUnnumbered) {
		session, owner, found := table.SessionOf(client)
		if !found || g.broker.present(client) {
			continue
		}
		g.Host().Request(&wire.Request{
			Client: client, Session: session, Number: math.MaxUint64, UserID: uint32(owner),
			Operation: wire.OperationLogout,
		})
	}
}
