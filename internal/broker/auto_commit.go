package broker

import (
	"context"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
)

// A poll with auto-commit is a read and then a write. Two such polls of one consumer can both read
// offset 7 before either has stored it. Both would then deliver the same message. So the write is
// conditional: it succeeds only if no offset of 7 or more has been stored. If the write fails, the
// broker repeats the poll's read. Apache Iggy's clients, and all clients while the cluster's
// feature level is below historyLevel, get a write without that condition. The conditional write
// also names the history (history.go), which is the version of the partition's log from which the
// poll has read.

// asksAutoCommit reports whether the body of a poll has the auto-commit flag, which is its last
// byte.
func asksAutoCommit(body []byte) bool { return len(body) > 0 && body[len(body)-1] == 1 }

// autoCommit stores the offset of the last polled message. It returns StatusOK if the poll's reply
// may be sent, and statusStale if the caller must repeat the poll's read. With any other status,
// the caller must refuse the poll.
func (s *Session) autoCommit(ctx context.Context, t target, polled *wire.Reply) protocol.Status {
	var ask protocol.Poll
	offset, found := partition.Reached(polled.Body)
	if !found || protocol.Decode(t.body, &ask) != nil {
		return protocol.StatusOK
	}
	commit := protocol.CommitOffset{
		GetOffset: protocol.GetOffset{
			Consumer: ask.Consumer, Stream: ask.Stream, Topic: ask.Topic,
			Partition: protocol.InPartition(t.desc.Partition),
		},
		Offset: offset, History: s.broker.history(polled.View), Below: offset + 1,
	}
	// The client is Apache Iggy's, or the feature level is too low for a conditional write.
	if !s.numbered || commit.History == 0 {
		return s.advanceOffset(ctx, t, &commit)
	}
	// A poll for the next unread messages must fail if another poll has stored any of their offsets.
	if ask.Strategy == protocol.FromNext {
		first, _ := batch.View(polled.Body[pollBatchesAt:])
		commit.Below = first.First()
	}
	const operation = protocol.OperationCommitOffset
	status := s.writeOffset(ctx, t, operation, operation, &commit)
	if status == protocol.StatusOffsetMoved && ask.Strategy != protocol.FromNext {
		return protocol.StatusOK // The client has asked for old messages, and the offset stays.
	}
	switch status { //nolint:exhaustive // The others are passed on.
	case protocol.StatusOffsetMoved, protocol.StatusHistoryEnded, protocol.StatusNotAssigned,
		statusHandover:
		return statusStale
	}
	return status
}

// advanceOffset raises the stored offset without a condition. It returns StatusOK even after most
// failures, so that the poll is answered. Two failures are returned, and refuse the poll.
//
// If the partition has no room for another consumer's offset, that consumer would get the same
// messages forever. If the write has entered no log (Status.Open), the client can simply poll
// again.
func (s *Session) advanceOffset(
	ctx context.Context, t target, commit *protocol.CommitOffset,
) protocol.Status {
	status := s.writeOffset(ctx, t, protocol.OperationStoreOffset, partition.OperationAdvanceOffset,
		&protocol.StoreOffset{GetOffset: commit.GetOffset, Offset: commit.Offset, Quorum: true})
	if status == protocol.StatusTooManyOffsets || status.Open() {
		return status
	}
	if status != protocol.StatusOK { // It may be stored anyway, or the partition has a new owner.
		s.broker.config.Log.Debug("offset not stored", "group", t.group.id, "status", uint32(status))
	}
	return protocol.StatusOK
}

// writeOffset submits a write of an offset to the partition, and waits for the result. The broker
// routes and authorizes the write as the operation routed, but puts the operation logged into the
// log.
func (s *Session) writeOffset(
	ctx context.Context, t target, routed, logged wire.Operation, body protocol.Body,
) protocol.Status {
	request := &wire.Request{Group: t.desc.ID, Operation: routed, Body: protocol.MustAppend(nil, body)}
	waiting := newWaitingResponder()
	w := s.newWrite(ctx, request, waiting)
	w.operation = logged
	waiting.await(ctx, s.broker.env.Clock, w.submitOrRefuse)
	var result protocol.Result
	switch reply := w.result; {
	case tooManyOffsets(reply):
		return protocol.StatusTooManyOffsets
	case reply.Status != 0:
		return protocol.Status(reply.Status)
	case protocol.Decode(reply.Body, &result) == nil && len(result.Rejections) > 0:
		return result.Rejections[0].Status
	}
	return protocol.StatusOK
}
