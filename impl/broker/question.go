package broker

import (
	"context"
	"strconv"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// question answers what does not enter a log.
func (s *Session) question(ctx context.Context, m *wire.Request) ([]byte, error) {
	code := protocol.Code(m.Code).Query()
	if code == protocol.CodePing {
		return s.answer(m, protocol.StatusOK, nil), nil
	}
	strict := protocol.Code(m.Code).IsLinearizable()
	switch {
	case code == codeOldLogin || code == codeOldTokenLogin:
		return s.evict(m.Client, wire.EvictedMalformedLogin)
	case s.number == 0 || m.Client != s.client:
		return s.refuse(m, protocol.StatusUnauthenticated), nil
	case code == codeFlush:
		return s.refuse(m, protocol.StatusFeatureUnavailable), nil
	case code.Operation() != wire.OperationNonReplicated: // Also the codes that only nodes send.
		return s.refuse(m, protocol.StatusInvalidCommand), nil
	}
	switch code { //nolint:exhaustive // The others are the catalogue's.
	case protocol.CodeClusterMetadata:
		return s.roster(ctx, m)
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

// lookUp answers a query about the metadata or this node.
func (s *Session) lookUp(ctx context.Context, code protocol.Code, body []byte, strict bool) (
	[]byte, protocol.Status,
) {
	switch code { //nolint:exhaustive // The state machine answers the others.
	case protocol.CodePollRouting, protocol.CodeOffsetRouting:
		return s.routing(), protocol.StatusOK
	case protocol.CodeAttachConsumer:
		return nil, s.attachConsumer(ctx, body)
	case protocol.CodeGetMe, protocol.CodeGetClient, protocol.CodeListClients:
		return s.connections(ctx, code, body)
	case protocol.CodeLevel:
		return s.level(ctx, body)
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
		s.awaitFigures(ctx)
	}
	answer, status := s.describe(ctx, code, body, strict)
	if strict && status == protocol.StatusOK && // The answer may show a deletion.
		(s.broker.catalogue.reach(ctx, s.seen) != nil || !s.fence(ctx, nil)) {
		status = protocol.StatusNotAccepted
	}
	return s.adaptUsers(code, answer), status
}

// describe answers a question about the catalogue: a strict one at its primary, another from
// what this replica has executed, which is at least what the client was told has happened.
func (s *Session) describe(ctx context.Context, code protocol.Code, body []byte, strict bool) (
	[]byte, protocol.Status,
) {
	c := s.broker.catalogue
	if strict {
		reply := s.readStrictly(ctx, c.group, code, body)
		s.seen = max(s.seen, reply.Op)
		return reply.Body, protocol.Status(reply.Status)
	}
	if c.reach(ctx, s.seen) != nil {
		return nil, protocol.StatusNotAccepted
	}
	answer, status, err := c.query(ctx, s.user, code, body)
	if err != nil {
		return nil, protocol.StatusNotAccepted
	}
	return answer, status
}

// roster says which processes there are, and which one is the primary of the metadata.
func (s *Session) roster(ctx context.Context, m *wire.Request) ([]byte, error) {
	b := s.broker
	standing, err := b.standing(ctx, b.catalogue.group)
	if err != nil {
		return s.refuse(m, protocol.StatusNotAccepted), nil
	}
	roster := protocol.Roster{Name: b.config.Cluster}
	for i := range b.config.Addresses {
		id := wire.ReplicaID(i)
		member := b.rosterEntry(id)
		if standing.Primary == id && b.runtime.Serves(standing) {
			member.Role = protocol.RolePrimary
		}
		if !b.Reaches(id) || b.runtime.PassedOver(id) {
			member.Health = protocol.Unreachable
		}
		roster.Members = append(roster.Members, member)
	}
	return s.answer(m, protocol.StatusOK, protocol.MustAppend(nil, &roster)), nil
}

// rosterEntry describes a node as a healthy backup.
func (b *Broker) rosterEntry(id wire.ReplicaID) protocol.Member {
	at := b.config.Addresses[id]
	return protocol.Member{
		Name: "replica-" + strconv.Itoa(int(id)), Address: at.Host, TCP: at.Port,
		Role: protocol.RoleBackup, Health: protocol.Healthy,
	}
}

// findPrimary says where the primary of a partition is. It is a hint: each process hands on
// what is another one's.
func (s *Session) findPrimary(ctx context.Context, m *wire.Request) ([]byte, error) {
	var ask protocol.FindPrimary
	if protocol.Decode(m.Body, &ask) != nil {
		return s.refuse(m, protocol.StatusInvalidFormat), nil
	}
	r, err := s.find(ctx, protocol.TopicRef{Stream: ask.Stream, Topic: ask.Topic})
	if err != nil {
		return s.refuse(m, protocol.StatusNotAccepted), nil
	}
	where, status := r.partition(ask.Partition)
	if status != protocol.StatusOK {
		return s.refuse(m, status), nil
	}
	var found protocol.PrimaryFound
	if g := s.broker.Group(where.ID); g != nil {
		standing, err := s.broker.standing(ctx, g)
		if err != nil {
			return s.refuse(m, protocol.StatusNotAccepted), nil
		}
		found.View = standing.View
		if s.broker.runtime.Serves(standing) {
			at := s.broker.config.Addresses[standing.Primary]
			found.Address, found.TCP = at.Host, at.Port
		}
	}
	return s.answer(m, protocol.StatusOK, protocol.MustAppend(nil, &found)), nil
}

// standing asks a group's shard where its replica stands.
func (b *Broker) standing(ctx context.Context, g *Group) (standing vsr.Standing, err error) {
	err = g.shard.Do(ctx, func() {
		if g.Host() != nil {
			standing = g.Host().Standing()
			g.runtime.Wake() // A backup then finds out whether its primary still answers.
		}
	})
	return standing, err
}

// stats answers what this process says of itself, with the figures that it has of the partitions:
// what it has executed.
func (s *Session) stats(ctx context.Context) (*protocol.Stats, protocol.Status) {
	c, stats := s.broker.catalogue, &protocol.Stats{Version: Version}
	if describe := s.broker.config.Describe; describe != nil {
		describe(stats)
	}
	s.awaitFigures(ctx)
	var status protocol.Status
	if c.reach(ctx, s.seen) != nil ||
		c.do(ctx, func() { status = c.machine.Describe(s.user, stats) }) != nil {
		return &protocol.Stats{}, protocol.StatusNotAccepted
	}
	return stats, status
}
