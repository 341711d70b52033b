package transport

import (
	"net"
	"slices"
	"sync"
	"syscall"
	"time"
)

// Replies come from event loops, which must never wait for a client. So a reply is queued first,
// and then written without blocking. A separate goroutine is needed only if the socket does not
// accept the whole reply, or if TLS must encrypt it.

// joinBytes is the size below which the parts of replies are copied into one buffer. For such a
// part, the copy costs less than a separate write.
const joinBytes = 32 << 10

// replyQueue has the replies of one connection that are not written yet. At most one goroutine at a
// time is the queue's writer. The caller of add becomes the writer if there is none, and stays so
// until the queue is empty.
type replyQueue struct {
	conn *clientConn
	// stream is what the replies are written to, with TLS if the connection uses it.
	stream net.Conn
	// raw allows writes that never wait. It is nil with TLS, and if the connection is not TCP.
	raw syscall.RawConn

	// mu guards ready and hasWriter.
	mu sync.Mutex
	// ready has the answered requests that the writer has not taken yet.
	ready []*request
	// hasWriter is set while some goroutine must empty the queue.
	hasWriter bool

	// batch has the requests whose replies are being written. The writer owns it and the fields below.
	batch []*request
	// parts has the bytes of those replies. Each reply adds its Frame and its Body, unless they are
	// empty.
	parts [][]byte
	// done is the number of parts that are written.
	done int
	// deadline is the stream's write deadline.
	deadline time.Time
	// direct writes to raw.
	direct directWriter
}

// add queues the reply of a request, and reports whether the caller has become the writer.
func (q *replyQueue) add(r *request) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.ready = append(q.ready, r)
	first := !q.hasWriter
	q.hasWriter = true
	return first
}

// Flush empties the queue without blocking. It leaves to a new goroutine whatever the socket does
// not accept at once. Only the writer may call it.
func (q *replyQueue) Flush() {
	for q.takeBatch() {
		if !q.writeAtOnce() {
			q.conn.server.running.Go(func() {
				q.endBatch(q.writeRest())
				q.writeAll()
			})
			return
		}
		q.endBatch(nil)
	}
}

// writeAll empties the queue, and waits for the client if it must. Only the writer may call it.
func (q *replyQueue) writeAll() {
	for q.takeBatch() {
		q.writeAtOnce()
		q.endBatch(q.writeRest())
	}
}

// takeBatch makes a batch of all replies that are ready. If there are none, it reports false, and
// the caller is no longer the writer.
func (q *replyQueue) takeBatch() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.batch, q.ready = q.ready, q.batch[:0]
	q.hasWriter = len(q.batch) > 0
	for _, r := range q.batch {
		for _, part := range [...][]byte{r.reply.Frame, r.reply.Body} {
			if len(part) > 0 {
				q.parts = append(q.parts, part)
			}
		}
	}
	return q.hasWriter
}

// writeAtOnce writes as much of the batch as the socket accepts without blocking, and reports
// whether that was all of it.
func (q *replyQueue) writeAtOnce() bool {
	written := 0
	if q.raw != nil && len(q.parts) > 0 {
		written = q.direct.try(q.raw, q.parts)
	}
	for ; q.done < len(q.parts) && written >= len(q.parts[q.done]); q.done++ {
		written -= len(q.parts[q.done])
	}
	if q.done == len(q.parts) {
		return true
	}
	q.parts[q.done] = q.parts[q.done][written:]
	return false
}

// writeRest writes the remaining parts of the batch. It blocks if necessary. Consecutive small
// parts share a write. A large part is written in pieces, and each piece renews the deadline. A
// client is thus not cut off while it makes progress, even if many connections share one slow link.
func (q *replyQueue) writeRest() error {
	for rest := q.parts[q.done:]; len(rest) > 0; {
		count := slices.IndexFunc(rest, func(part []byte) bool { return len(part) >= joinBytes })
		if count < 0 {
			count = len(rest)
		}
		next := rest[0]
		if count > 1 {
			next = slices.Concat(rest[:count]...)
		}
		rest = rest[max(count, 1):]
		for piece := range slices.Chunk(next, sliceBytes) {
			q.limitWrite(len(next))
			if _, err := q.stream.Write(piece); err != nil {
				return err
			}
		}
	}
	return nil
}

func (q *replyQueue) limitWrite(bytes int) {
	limits := &q.conn.server.config.Limits
	limit := limits.Write + limits.Pace.limit(bytes)
	if time.Until(q.deadline) < limit { // Moving the deadline for each small reply is costly.
		q.deadline = time.Now().Add(limit + limit/16)
		_ = q.stream.SetWriteDeadline(q.deadline) // If it fails, so does the write.
	}
}

// endBatch ends the requests of the batch. err is the error of its write, or nil.
func (q *replyQueue) endBatch(err error) {
	for _, r := range q.batch {
		if err == nil && r.reply.Frame != nil {
			q.conn.server.stats.replies.Add(1)
		}
	}
	clear(q.parts)
	q.parts, q.done = q.parts[:0], 0
	q.conn.requests.end(q.batch, err)
}
