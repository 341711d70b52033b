package broker

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// A member of a consumer group that has crashed must lose its partitions, even if its node has
// crashed with it. So each node reports to the metadata's primary, twice a second, which members
// are connected to it and which have closed their connection. A member that uses pings counts as
// connected only while its pings arrive ([Broker.isConnected]). The primary's side is in
// absence.go.

const (
	// codeMembers reports connected members to the metadata's primary. Its body is their client ids,
	// 16 bytes each. Only nodes can send it.
	codeMembers protocol.Code = 0x4000_0101
	// codeClosed reports members that have closed the connection of their latest login, in the same
	// form.
	codeClosed protocol.Code = 0x4000_0107
	// reportsPerAbsence is how often a node reports its members within the shortest allowed absence,
	// so that a lost or late report removes no member.
	reportsPerAbsence = 4
	// membersPerReport limits one message to 64 KiB.
	membersPerReport = 4096
	// clientBytes is the size of an encoded client id.
	clientBytes = 16
	// unnumberedAbsence is how long an Apache Iggy client may go unreported, if Config.MemberAbsence
	// is longer. Such a client's login has no request number, and it never resumes a session on a new
	// connection. So the time need not cover a reconnection, but only a late report from its node.
	unnumberedAbsence = 2 * time.Second
)

// reportMembers periodically reports on the members of this node, until the context ends. It
// abandons an unanswered report when the next one is due.
func (b *Broker) reportMembers(ctx context.Context) error {
	sender := reader{client: b.runtime.DrawClient()}
	for {
		present, closed := b.surveyMembers(ctx)
		round, end := b.env.Clock.WithTimeout(ctx,
			min(b.config.MemberAbsence, unnumberedAbsence)/reportsPerAbsence)
		b.tellMembers(round, &sender, codeMembers, present)
		b.tellMembers(round, &sender, codeClosed, closed)
		b.env.Clock.Wait(round, nil, 0)
		if end(); ctx.Err() != nil {
			return nil
		}
	}
}

// surveyMembers returns two sorted lists: the members that are connected to this node, and those
// that have closed their connection to it and have logged in nowhere since.
func (b *Broker) surveyMembers(ctx context.Context) (present, closed []wire.ClientID) {
	var all, left []wire.ClientID
	if b.meta.do(ctx, func() {
		members, table := b.meta.machine.MayBeMembers(), b.meta.group.Host().Sessions().Table()
		all = slices.SortedFunc(maps.Keys(members), wire.ClientID.Compare)
		c := &b.connections
		c.mu.Lock()
		defer c.mu.Unlock()
		maps.DeleteFunc(c.closed, func(client wire.ClientID, session wire.SessionNumber) bool {
			_, isMember := members[client]
			latest, _, _ := table.SessionOf(client) // Each login gives the session a higher number.
			return !isMember || latest > session
		})
		left = slices.SortedFunc(maps.Keys(c.closed), wire.ClientID.Compare)
	}) != nil {
		return nil, nil
	}
	isAway := func(client wire.ClientID) bool { return !b.isConnected(client) }
	return slices.DeleteFunc(all, isAway), slices.DeleteFunc(left, b.isConnected)
}

func (b *Broker) tellMembers(
	ctx context.Context, sender *reader, code protocol.Code, members []wire.ClientID,
) {
	for some := range slices.Chunk(members, membersPerReport) {
		body := make([]byte, 0, len(some)*clientBytes)
		for _, m := range some {
			body = u128.Append(body, m)
		}
		b.tellPrimary(ctx, sender, code, body)
	}
}

func (b *Broker) tellPrimary(ctx context.Context, sender *reader, code protocol.Code, body []byte) {
	sender.last++
	b.meta.group.runtime.Ask(ctx, &wire.Request{
		Client: sender.client, Number: sender.last, Code: uint32(code),
		Operation: wire.OperationNonReplicated, Body: body,
	})
}
