package broker

import (
	"context"
	"maps"
	"math/bits"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
)

// Sends are most of a broker's requests, and each spends most of its time waiting for a quorum. So
// the connection's goroutine only routes a write and submits it, and does not wait. The partition's
// event loop later builds the reply.

// write is an operation on its way to a partition, and back to the client. The write has the
// exclusive use of its Session until the client has been answered. No goroutine waits while the
// partition replicates the operation.
type write struct {
	// session is the client's session.
	session *Session
	// to receives the reply.
	to exchange.Responder
	// ctx ends at the request's deadline.
	ctx context.Context
	// cancel releases ctx.
	cancel context.CancelFunc
	// original is the client's request.
	original *wire.Request
	// operation is what the partition is asked to execute.
	operation wire.Operation
	// rotation is the session's roundRobin before the first routing, so that a balanced send keeps its
	// partition when it is routed again.
	rotation uint32

	// target is the result of the latest routing.
	target target
	// writer is the connection's entry in the client table of the target partition. It is nil for a
	// numbered send, for which the client has registered an entry of its own (producer.go).
	writer *writer
	// holder is the group whose log may hold a copy of this request from an earlier attempt, or nil.
	// That copy may still commit. So while holder is set, a failure is reported as an unknown outcome,
	// and never as "not accepted".
	holder *Group
	// result is the partition's reply, or the refusal, once the write has ended.
	result *wire.Reply
}

// noWait is a context that has ended. A step that is given this context succeeds only if it need
// not wait. Otherwise it fails without an effect, and can be repeated where waiting is allowed.
var noWait = func() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}()

// isWrite reports whether a request is an operation for a partition, of the client that has logged
// in.
func (s *Session) isWrite(m *wire.Request) bool {
	return protocol.PlaneOf(m.Operation) == protocol.PlanePartition && s.session != 0 &&
		m.Client == s.client
}

func (s *Session) newWrite(ctx context.Context, m *wire.Request, to exchange.Responder) *write {
	w := &write{session: s, to: to, original: m, operation: m.Operation, rotation: s.roundRobin}
	w.ctx, w.cancel = s.broker.env.Clock.WithTimeout(ctx, s.broker.config.Deadline)
	s.balancedTicket = 0
	return w
}

// begin tries to submit a client's write without waiting, and returns nil if it has done so. That
// usually works, because the session caches its routes until the metadata changes. After any
// failure, begin returns a function that tries again and may wait. Only that second attempt sends a
// refusal to the client.
func (w *write) begin() (rest func()) {
	s := w.session
	s.trimBody(w.original) // Its result is false only for requests about users.
	if s.checkToken(noWait) == protocol.StatusOK && w.submit(noWait) == nil {
		return nil
	}
	return func() {
		if refusal, err := s.refuseToken(w.ctx, w.original); refusal != nil {
			w.cancel()
			w.to.Reply(exchange.Reply{Frame: refusal, Err: err})
			return
		}
		w.submitOrRefuse()
	}
}

func (w *write) submitOrRefuse() {
	if refusal := w.submit(w.ctx); refusal != nil {
		w.to.Reply(w.finish(refusal))
	}
}

// submit routes the write and hands it to the partition's event loop, which calls Conclude. It
// returns a refusal if the routing or the numbering fails, which includes the case that ctx ends
// first.
func (w *write) submit(ctx context.Context) (refusal *wire.Reply) {
	s := w.session
	s.roundRobin = w.rotation
	t, status := s.locate(ctx, w.original, true)
	// The request now routes elsewhere, but the earlier group may still commit its copy. So the
	// outcome is unknown.
	if w.holder != nil && t.group != w.holder {
		status = protocol.StatusNotCommitted
	}
	if status != protocol.StatusOK || t.group == nil {
		return &wire.Reply{Status: uint32(status)}
	}
	w.target = t
	request, status := w.number(ctx)
	if status != protocol.StatusOK {
		return t.group.refusal(w.original, status)
	}
	submission := t.group.runtime.NewSubmission(w.ctx, request, w.holder != nil, w)
	w.to.Watch(submission)
	submission.Start()
	return nil
}

// number returns the request for the partition's log, with the session and the request number by
// which the partition's client table detects duplicates. A numbered send brings its own. Any other
// write uses the connection's writer, which is registered at its first use.
func (w *write) number(ctx context.Context) (*wire.Request, protocol.Status) {
	s, t := w.session, &w.target
	if w.operation == protocol.OperationSendNumbered {
		producer, send := s.producer(t.producer), t.body[protocol.NumberedSendPrefixBytes:]
		return s.nextRequest(&producer, protocol.OperationSend, t.stamp, send), protocol.StatusOK
	}
	w.writer = s.writers[t.group.id]
	if w.writer == nil { // This is the connection's first write to the partition.
		prune(s.writers, func(id wire.GroupID) bool { return s.broker.Group(id) == nil })
		w.writer = &writer{client: s.broker.runtime.DrawClient()}
		s.writers[t.group.id] = w.writer
	}
	if w.writer.session == 0 { // After a timeout, this repeats the same Register.
		if status := s.register(ctx, t.group, w.writer); status != protocol.StatusOK {
			return nil, status
		}
	}
	return s.nextRequest(w.writer, w.operation, t.stamp, t.body), protocol.StatusOK
}

// prune removes the entries of deleted partitions from one of a connection's maps. Call it before a
// key is added. It scans the map only when its size is a power of two, so that filling a map still
// takes linear time.
func prune[K comparable, V any](entries map[K]V, isDeleted func(K) bool) {
	if bits.OnesCount(uint(len(entries))) == 1 {
		maps.DeleteFunc(entries, func(key K, _ V) bool { return isDeleted(key) })
	}
}

// Conclude implements [groups.Caller]. It replies to the client, or routes the write again if the
// primary has found its metadata stale. held is set if the log may hold a copy of the request.
// Conclude usually runs in the partition's event loop.
func (w *write) Conclude(reply *wire.Reply, held bool) exchange.Flusher {
	if w.writer == nil {
		reply = w.concludeNumbered(reply, held)
	} else {
		reply = w.concludePlain(reply)
	}
	if reply.Status != uint32(statusStale) {
		w.holder = nil // The submission has taken the earlier copies into account.
		return w.to.Queue(w.finish(reply))
	}
	if held {
		w.holder = w.target.group
	}
	w.routeAgain(reply)
	return nil
}

func (w *write) routeAgain(stale *wire.Reply) {
	w.to.Go(func() {
		if w.session.catchUp(w.ctx, w.target, stale) {
			w.submitOrRefuse()
		} else {
			w.to.Reply(w.finish(&wire.Reply{Status: uint32(protocol.StatusNotAccepted)}))
		}
	})
}

// concludePlain handles the reply to a write that the broker itself has numbered. After a success,
// it advances the request number of the connection's writer. After a definite refusal, the number
// stays. If the outcome is unknown, it discards the writer.
func (w *write) concludePlain(reply *wire.Reply) *wire.Reply {
	s, g := w.session, w.target.group
	switch protocol.Status(reply.Status) { //nolint:exhaustive // The others are unknown outcomes.
	case protocol.StatusOK:
		w.writer.last++
		g.acknowledged.raise(reply.Op)
		s.recordStoredOffset(w.target, reply)
	case statusStale, protocol.StatusNotAccepted, protocol.StatusDiskFull,
		protocol.StatusMessagesTooLarge: // The number was not used, so the next request takes it.
	default: // The client table may have evicted the session, so the outcome is unknown.
		delete(s.writers, g.id)
		return g.refusal(w.original, protocol.StatusNotCommitted)
	}
	return reply
}

// finish ends the write, and translates its result for the client.
func (w *write) finish(result *wire.Reply) exchange.Reply {
	s, m := w.session, w.original
	w.cancel()
	if w.holder != nil { // This node gives up, but a log may hold a copy of the request.
		delete(s.writers, w.holder.id) // The request's number may have been used.
		result = &wire.Reply{Status: uint32(protocol.StatusNotCommitted)}
	}
	w.result = result
	response := *result
	// Replace internal statuses, and use Apache Iggy's statuses for a client that expects them.
	switch status := protocol.Status(response.Status); {
	case status == statusHandover, status == protocol.StatusMemberNotFound && s.usesIggyStatuses():
		response.Status = uint32(protocol.StatusNotAssigned)
	case s.isIggyNotFound(status) && s.clientStatus(status) != protocol.StatusGroupIDNotFound:
		response.Status = uint32(protocol.StatusResourceNotFound)
	default:
		response.Status = uint32(s.clientStatus(status))
	}
	if storesOffset(m.Operation) && tooManyOffsets(result) {
		response.Body = protocol.Reject(nil, protocol.StatusTooManyOffsets)
	}
	response.Operation = m.Operation
	response.Client, response.Number, response.RequestChecksum = m.Client, m.Number, m.RequestChecksum
	return exchange.Reply{Frame: wire.AppendClientReply(nil, &response)}
}

func storesOffset(o wire.Operation) bool {
	return o == protocol.OperationStoreOffset || o == protocol.OperationCommitOffset
}

// tooManyOffsets reports whether a partition has refused to store an offset because it already has
// as many stored offsets as it may.
func tooManyOffsets(reply *wire.Reply) bool {
	var result protocol.Result
	return reply.Status == 0 && protocol.Decode(reply.Body, &result) == nil &&
		len(result.Rejections) == 1 && result.Rejections[0].Status == protocol.StatusFeatureUnavailable
}
