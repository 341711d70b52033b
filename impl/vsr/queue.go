package vsr

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// queue holds requests that a primary has taken and not prepared, in the order of their arrival.
// Its pipeline is full, or it gathers them. They are promised nothing: the end of the view drops
// them.
type queue struct {
	requests []*wire.Request
	bytes    int // of their bodies
	// registers counts the Registers among them.
	registers int
}

func (q *queue) push(m *wire.Request) {
	q.requests = append(q.requests, m)
	q.bytes += len(m.Body)
	if m.Operation == wire.OperationRegister {
		q.registers++
	}
}

// take removes the oldest requests, at least one: as many as one prepare may hold.
func (q *queue) take(l *Limits) []*wire.Request {
	n, bytes := 0, 0
	for _, m := range q.requests {
		if n == l.BatchRequests || n > 0 && !batchable(m) ||
			n > 0 && wire.BatchBytes(n+1, bytes+len(m.Body)) > l.BatchBytes {
			break
		}
		bytes += len(m.Body)
		if n++; !batchable(m) {
			break
		}
	}
	taken := slices.Clone(q.requests[:n])
	q.requests = slices.Delete(q.requests, 0, n)
	q.bytes -= bytes
	if taken[0].Operation == wire.OperationRegister { // It shares its op with no other request.
		q.registers--
	}
	return taken
}

// batchable reports whether a request may share a prepare: those that bind and end sessions
// have an op of their own, which is the session's name (R18).
func batchable(m *wire.Request) bool {
	return wire.MayShareOp(m.Operation) && !m.Client.IsZero()
}

func (r *Replica) queueHasRoom(m *wire.Request) bool {
	q, limits := &r.queue, &r.config.Limits
	return len(q.requests) < limits.Queue && q.bytes+len(m.Body) <= limits.QueueBytes &&
		(m.Operation != wire.OperationRegister || limits.Registers <= 0 || q.registers < limits.Registers)
}

func (r *Replica) pipelineFull() bool {
	return len(r.pipeline)+len(r.appending) >= r.config.Limits.Pipeline
}

// isUnderWay reports whether this very request waits or is in the pipeline. Preparing it again
// would be harmless, as executing decides (R18): this saves the work. It forgets what is
// committed, and the batches of an earlier view.
func (r *Replica) isUnderWay(m *wire.Request) bool {
	if m.Client.IsZero() {
		return false // the cluster's own have no numbers
	}
	for i := range r.pipeline {
		entry := &r.pipeline[i]
		if isOneOf(r.log.at(entry.id.Op), entry.requests, m) {
			return true
		}
	}
	for i := range r.appending {
		if isOneOf(&r.appending[i].prepare.Header, r.appending[i].requests, m) {
			return true
		}
	}
	return slices.ContainsFunc(r.queue.requests, func(q *wire.Request) bool {
		return sameRequest(q, m)
	})
}

// isOneOf reports whether a prepare is of a request: alone, or together with others.
func isOneOf(h *wire.PrepareHeader, batch []*wire.Request, m *wire.Request) bool {
	if h.Operation != wire.OperationBatch {
		return h.Client == m.Client && h.Request == m.Number && h.Session == m.Session &&
			h.RequestChecksum == m.RequestChecksum && h.Operation == m.Operation
	}
	return slices.ContainsFunc(batch, func(q *wire.Request) bool { return sameRequest(q, m) })
}

func sameRequest(a, b *wire.Request) bool {
	return a.Client == b.Client && a.Number == b.Number && a.Session == b.Session &&
		a.RequestChecksum == b.RequestChecksum && a.Operation == b.Operation
}

// prepareBatch puts requests into one prepare and stores it.
func (r *Replica) prepareBatch(requests []*wire.Request) {
	newest := uint64(0)
	for _, m := range requests {
		newest = max(newest, m.Timestamp)
	}
	p := r.newPrepare(newest)
	p.Header.Operation, p.Body = wire.OperationBatch, wire.AppendBatch(nil, requests)
	p.Seal()
	r.appendPrepare(p, requests)
}

// prepareQueued prepares the requests that wait, until the pipeline is full, several in one
// prepare as the limits allow. Only a primary has a queue.
func (r *Replica) prepareQueued() {
	for len(r.queue.requests) > 0 && r.transition == nil && !r.pipelineFull() {
		if taken := r.queue.take(&r.config.Limits); len(taken) == 1 {
			r.prepare(taken[0])
		} else {
			r.prepareBatch(taken)
		}
	}
}

// dropQueue sends the clients that wait to another replica: the view is over.
func (r *Replica) dropQueue() {
	for _, m := range r.queue.requests {
		r.refuse(RefuseViewChanged, m)
		r.deny(m, wire.ReplyNotPrimary)
	}
	r.queue = queue{}
}

func (r *Replica) deny(m *wire.Request, status uint32) {
	r.out.Replies = append(r.out.Replies, &wire.Reply{
		Cluster: r.config.Cluster, Group: r.config.Group, View: r.view,
		Replica: r.config.Replica, Client: m.Client, Number: m.Number, Operation: m.Operation,
		Status: status, RequestChecksum: m.RequestChecksum,
	})
}

// reply answers the clients of an executed op: one, or each of a batch.
func (r *Replica) reply(h *wire.PrepareHeader, in *Executed) {
	if h.Operation != wire.OperationBatch {
		r.replyTo(new(wire.Reply), h, RequestResult{
			Client: h.Client, Number: h.Request, Operation: h.Operation,
			RequestChecksum: h.RequestChecksum, Body: in.Result,
		})
		return
	}
	replies := make([]wire.Reply, len(in.Results)) // all at once
	for i, result := range in.Results {
		r.replyTo(&replies[i], h, result)
	}
}

// replyTo makes a reply in the memory given, if a client waits for it.
func (r *Replica) replyTo(reply *wire.Reply, h *wire.PrepareHeader, result RequestResult) {
	if result.Client.IsZero() {
		return
	}
	*reply = wire.Reply{
		Cluster: r.config.Cluster, Group: r.config.Group, View: r.view,
		Replica: r.config.Replica, Client: result.Client, Op: h.Op, Commit: r.commitMin,
		Timestamp: h.Timestamp, Number: result.Number, Operation: result.Operation,
		RequestChecksum: result.RequestChecksum, Body: result.Body,
	}
	r.out.Replies = append(r.out.Replies, reply)
}
