package broker

import (
	"context"
	"strconv"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/keys"
	"github.com/viewstamp/viewstamp/internal/members"
)

// A query changes nothing, so it enters no log. This file sends each query to where its answer is:
// this node, the local metadata, the metadata's primary, or a partition (read.go). A query is
// called strict if it must be linearizable.

func (s *Session) serveQuery(ctx context.Context, m *wire.Request) ([]byte, error) {
	code := protocol.Code(m.Code).Query()
	if code == protocol.CodePing && string(m.Body) == members.IdentityPing {
		return s.broker.withClusterID(s.answer(m, protocol.StatusOK, nil)), nil
	} else if code == protocol.CodePing {
		s.hearPing(m)
		return s.answer(m, protocol.StatusOK, nil), nil
	}
	strict := protocol.Code(m.Code).IsLinearizable()
	switch {
	case code == codeOldLogin || code == codeOldTokenLogin:
		return s.evict(m.Client, wire.EvictedMalformedLogin)
	case s.session == 0 || m.Client != s.client:
		return s.refuse(m, protocol.StatusUnauthenticated), nil
	case code == codeFlush:
		return s.refuse(m, protocol.StatusFeatureUnavailable), nil
	case code.Operation() != wire.OperationNonReplicated: // Also the codes that only nodes send.
		return s.refuse(m, protocol.StatusInvalidCommand), nil
	}
	switch code { //nolint:exhaustive // lookUp answers the others.
	case protocol.CodeClusterMetadata:
		return s.nodeList(ctx, m)
	case protocol.CodeFindPrimary:
		return s.findPrimary(ctx, m)
	case protocol.CodeAttach:
		return s.attach(ctx, m, strict)
	case protocol.CodeRoutedPoll:
		return s.read(ctx, m, protocol.CodePoll, strict)
	case protocol.CodeSyncGroup:
		return s.syncGroup(ctx, m, strict)
	case protocol.CodePoll, protocol.CodeGetOffset:
		return s.read(ctx, m, code, strict)
	}
	answer, status := s.lookUp(ctx, code, m.Body, strict)
	if status != protocol.StatusOK {
		return s.refuse(m, status), nil
	}
	return s.answer(m, protocol.StatusOK, answer), nil
}

// lookUp answers a query about the metadata or this node. It also serves the administrative
// requests that arrive as queries, such as a change of members or a data backup.
func (s *Session) lookUp(ctx context.Context, code protocol.Code, body []byte, strict bool) (
	[]byte, protocol.Status,
) {
	switch code { //nolint:exhaustive // The state machine answers the others.
	case protocol.CodePollRouting, protocol.CodeOffsetRouting:
		return s.routing(), protocol.StatusOK
	case protocol.CodeAttachConsumer:
		return nil, s.attachConsumer(ctx, body)
	case protocol.CodeGetMe, protocol.CodeGetClient, protocol.CodeListClients:
		return s.describeConnections(ctx, code, body)
	case keys.Code:
		return s.describeKeys(ctx, body)
	case protocol.CodeLevel:
		return s.level(ctx, body)
	case protocol.CodeMembers:
		return s.editMembers(ctx, body, strict)
	case protocol.CodeBackup:
		return s.backup(ctx, body)
	case protocol.CodeSnapshot:
		return s.diagnostics(ctx, body)
	case protocol.CodeStats:
		if len(body) > 0 {
			return nil, protocol.StatusInvalidFormat
		}
		stats, status := s.stats(ctx)
		return protocol.MustAppend(nil, stats), status
	case protocol.CodeGetStream, protocol.CodeListStreams, protocol.CodeGetTopic,
		protocol.CodeListTopics:
		s.awaitCounters(ctx)
	}
	answer, status := s.queryMetadata(ctx, code, body, strict)
	// The answer may reveal a deletion, so a fence (fence.go) must first ensure that the deleted
	// partitions accept no more requests (R22).
	needsFence := strict && status == protocol.StatusOK
	if needsFence && (s.broker.meta.waitFor(ctx, s.seen) != nil || !s.fence(ctx, nil)) {
		status = protocol.StatusNotAccepted
	}
	return s.adaptUsers(code, answer), status
}

// queryMetadata answers a query about the metadata. A strict query goes to the metadata's primary.
// Any other is answered locally, once this node has executed every metadata op that the client has
// seen.
func (s *Session) queryMetadata(ctx context.Context, code protocol.Code, body []byte, strict bool) (
	[]byte, protocol.Status,
) {
	meta := s.broker.meta
	if strict {
		reply := s.readLinearizably(ctx, meta.group, code, body)
		s.seen = max(s.seen, reply.Op)
		return reply.Body, protocol.Status(reply.Status)
	}
	var answer []byte
	var status protocol.Status
	if !s.withMetadata(ctx, func() {
		answer, status = meta.machine.QueryAs(s.user, uint32(code), body)
	}) {
		return nil, protocol.StatusNotAccepted
	}
	return answer, status
}

// nodeList answers with the list of nodes, and marks the metadata's primary. It marks a node as
// unreachable if this node cannot reach it, and also if it is too slow or unhealthy to take clients
// ([groups.Node.PassedOver]).
func (s *Session) nodeList(ctx context.Context, m *wire.Request) ([]byte, error) {
	b := s.broker
	summary, err := b.statusOf(ctx, b.meta.group)
	if err != nil {
		return s.refuse(m, protocol.StatusNotAccepted), nil
	}
	roster := protocol.Roster{Name: b.config.Cluster}
	for id := range b.runtime.Members().Nodes().All {
		member := b.nodeListEntry(id)
		if summary.Primary == id && b.runtime.Serves(summary) {
			member.Role = protocol.RolePrimary
		}
		if !b.runtime.Reaches(id) || b.runtime.PassedOver(id) {
			member.Health = protocol.Unreachable
		}
		roster.Members = append(roster.Members, member)
	}
	return s.answer(m, protocol.StatusOK, protocol.MustAppend(nil, &roster)), nil
}

// nodeListEntry returns a node's entry for the list of nodes. The entry describes a healthy backup
// replica, so the caller must correct the role and the health if they differ.
func (b *Broker) nodeListEntry(id wire.ReplicaID) protocol.Member {
	address := b.addressOf(id)
	return protocol.Member{
		Name: "replica-" + strconv.Itoa(int(id)), Address: address.Host, TCP: address.Port,
		Role: protocol.RoleBackup, Health: protocol.Healthy,
	}
}

// findPrimary answers with the address of a partition's primary. That is only a hint, because every
// node forwards requests to the primary.
func (s *Session) findPrimary(ctx context.Context, m *wire.Request) ([]byte, error) {
	var request protocol.FindPrimary
	if protocol.Decode(m.Body, &request) != nil {
		return s.refuse(m, protocol.StatusInvalidFormat), nil
	}
	r, err := s.findRoute(ctx, protocol.TopicRef{Stream: request.Stream, Topic: request.Topic})
	if err != nil {
		return s.refuse(m, protocol.StatusNotAccepted), nil
	}
	located, status := r.partition(request.Partition)
	if status != protocol.StatusOK {
		return s.refuse(m, status), nil
	}
	var found protocol.PrimaryFound
	if g := s.broker.Group(located.ID); g != nil {
		summary, err := s.broker.statusOf(ctx, g)
		if err != nil {
			return s.refuse(m, protocol.StatusNotAccepted), nil
		}
		found.View = summary.View
		if s.broker.runtime.Serves(summary) {
			address := s.broker.addressOf(summary.Primary)
			found.Address, found.TCP = address.Host, address.Port
		}
	}
	return s.answer(m, protocol.StatusOK, protocol.MustAppend(nil, &found)), nil
}

// statusOf returns the status summary of a group's replica, from its event loop.
func (b *Broker) statusOf(ctx context.Context, g *Group) (summary vsr.Standing, err error) {
	err = g.shard.Do(ctx, func() {
		if g.Host() != nil {
			summary = g.Host().Standing()
			g.runtime.Wake() // A backup then finds out whether its primary still answers.
		}
	})
	return summary, err
}

// stats returns the process's statistics, with the partitions' counters as this node has them.
func (s *Session) stats(ctx context.Context) (*protocol.Stats, protocol.Status) {
	meta, stats := s.broker.meta, &protocol.Stats{Version: Version}
	if describe := s.broker.config.Describe; describe != nil {
		describe(stats)
	}
	s.awaitCounters(ctx)
	var status protocol.Status
	if !s.withMetadata(ctx, func() { status = meta.machine.Describe(s.user, stats) }) {
		return &protocol.Stats{}, protocol.StatusNotAccepted
	}
	return stats, status
}
