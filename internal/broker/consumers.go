package broker

import (
	"context"
	"math"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// The members of a consumer group share a topic's partitions, and each partition may be read only
// by the member that it is assigned to. The metadata decides the assignment. This file checks a
// member's polls against the node's copy of the metadata.

// resync is a special partition number. A poll's reply carries it if the member does not own the
// polled partition. It tells the client to fetch its assignment again.
const resync = math.MaxUint32

// syncGroup replies with the partitions that are assigned to the client in a consumer group.
func (s *Session) syncGroup(ctx context.Context, m *wire.Request, strict bool) ([]byte, error) {
	var who protocol.GroupRef
	if protocol.Decode(m.Body, &who) != nil {
		return s.refuse(m, protocol.StatusInvalidFormat), nil
	}
	if strict { // Catch up with the metadata's primary first.
		if _, got := s.queryMetadata(ctx, protocol.CodePing, nil, true); got != protocol.StatusOK {
			return s.refuse(m, got), nil
		}
	}
	share, status := s.assignment(ctx, who)
	if status == protocol.StatusMemberNotFound && s.usesIggyStatuses() || s.isIggyNotFound(status) {
		return s.answer(m, protocol.StatusOK, nil), nil
	}
	if status != protocol.StatusOK {
		return s.refuse(m, status), nil
	}
	return s.answer(m, protocol.StatusOK, protocol.MustAppend(nil, &share)), nil
}

// assignment returns the client's partitions in a consumer group, according to this node's
// metadata.
func (s *Session) assignment(ctx context.Context, who protocol.GroupRef) (
	share protocol.Assignment, status protocol.Status,
) {
	if !s.withMetadata(ctx, func() {
		share, status = s.broker.meta.machine.Sync(s.user, s.member, who)
	}) {
		return share, protocol.StatusNotAccepted
	}
	return share, status
}

func (s *Session) cachedAssignment(ctx context.Context, r *route, who protocol.GroupRef) (
	protocol.Assignment, protocol.Status,
) {
	if share, known := r.assignments[who.Group]; known {
		return share, protocol.StatusOK
	}
	share, status := s.assignment(ctx, who)
	if status == protocol.StatusOK {
		r.assignments[who.Group] = share
	}
	return share, status
}

// partitionToPoll returns the partition that a member's poll reads. That is the requested
// partition, or the member's next one in rotation if the poll names none. It is [resync] if the
// member does not own the requested partition, or owns none.
func (s *Session) partitionToPoll(ctx context.Context, r *route, who protocol.GroupRef,
	asked protocol.Selector,
) (uint32, protocol.Status) {
	share, status := s.cachedAssignment(ctx, r, who)
	if status == protocol.StatusMemberNotFound && s.usesIggyStatuses() {
		return resync, protocol.StatusOK
	}
	if status != protocol.StatusOK {
		return 0, status
	}
	switch own := share.Partitions; {
	case asked.Given && slices.Contains(own, asked.Partition):
		return asked.Partition, protocol.StatusOK
	case asked.Given || len(own) == 0:
		return resync, protocol.StatusOK
	default:
		s.roundRobin++
		return own[uint64(s.roundRobin)%uint64(len(own))], protocol.StatusOK
	}
}
