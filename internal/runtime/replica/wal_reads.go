package replica

import (
	"errors"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// A host has only the newest prepares in memory. It needs older ones from the WAL when it catches
// up, and when it repairs a peer. A read can wait for the disk, and on the event loop it would stop
// every group of the shard. So the WAL's I/O queue does the reads, between its appends. A read that
// hangs then also counts as a stalled disk.

// readAheadOps bounds the committed ops that one read fetches for execution. With one op for each
// read, a replica would catch up no faster than its WAL syncs.
const readAheadOps = 1024

// walReads is a host's state of its reads from the WAL.
type walReads struct {
	// queued has the prepares that are being read for a replica, so that a repeated request adds no
	// work.
	queued map[served]bool
	// awaited reports that execution waits for a read.
	awaited bool
	// ahead has the next ops to execute, oldest first. They count in Storage.cachedBytes.
	ahead []readResult
}

// readJob is a list of prepares for the WAL's I/O queue to read.
type readJob struct {
	group wire.GroupID
	ids   []wire.PrepareID
	// optional allows the queue to stop after the first prepare, when memory is short.
	optional bool
	// results has one entry for each prepare that was tried, in the order of ids.
	results []readResult
	// done runs on the host's goroutine.
	done func([]readResult)
}

type readResult struct {
	id      wire.PrepareID
	prepare *wire.Prepare
	err     error
}

func (r *readResult) bytes() int64 {
	if r.err != nil {
		return 0
	}
	return int64(len(r.prepare.Body))
}

// read fetches the prepares that the core asks for, at once if all are in memory. It skips a
// prepare that is already being read for the same replica, and a large prepare that was recently
// sent to it.
func (h *Host) read(read vsr.Read) {
	var ids []wire.PrepareID
	var cached []readResult
	for _, id := range read.IDs {
		key := served{read.To, id}
		if _, recent := h.served[key]; recent || h.walReads.queued[key] {
			continue
		}
		ids = append(ids, id)
		if p := h.bodies.get(id); p != nil {
			cached = append(cached, readResult{id: id, prepare: p})
		}
	}
	if len(cached) == len(ids) {
		h.answerRead(read.To, cached)
		return
	}
	if h.walReads.queued == nil {
		h.walReads.queued = map[served]bool{}
	}
	for _, id := range ids {
		h.walReads.queued[served{read.To, id}] = true
	}
	h.storage.submitRead(&readJob{group: h.config.Group, ids: ids, done: func(all []readResult) {
		for _, id := range ids {
			delete(h.walReads.queued, served{read.To, id})
		}
		h.answerRead(read.To, all)
	}})
}

// answerRead gives the core the prepares that could be read, and reports the others as lost.
func (h *Host) answerRead(to wire.ReplicaID, results []readResult) {
	answer := vsr.PreparesRead{To: to}
	for _, r := range results {
		if r.err != nil {
			h.noteUnreadable(r)
			h.inputs = append(h.inputs, vsr.PrepareLost{ID: r.id})
			continue
		}
		if len(r.prepare.Body) > servedBytes && to != h.config.Replica {
			h.served[served{to, r.id}] = h.ticks
		}
		answer.Prepares = append(answer.Prepares, r.prepare)
	}
	if len(answer.Prepares) > 0 {
		h.inputs = append(h.inputs, answer)
	}
}

// noteUnreadable counts a failed read, and logs it unless the WAL simply does not have the op. An
// unreadable op that is already executed makes a checkpoint due, which peers can fetch instead.
func (h *Host) noteUnreadable(r readResult) {
	h.counters.Unreadable++
	if !errors.Is(r.err, wal.ErrAbsent) {
		h.readFailed = true
		if c := &h.checkpoints; r.id.Op <= c.applied.Op {
			c.unreadable = max(c.unreadable, r.id.Op)
		}
		h.config.Log.Error("an op in the write-ahead log cannot be read; it needs repair from another "+
			"replica", "group", h.config.Group, "op", r.id.Op, "reason", r.err)
	}
}

// nextBody returns the op that is to be executed next, or the error of reading it. If it reports
// false, a read is pending, and execution continues when that completes.
func (h *Host) nextBody(id wire.PrepareID) (readResult, bool) {
	w := &h.walReads
	if len(w.ahead) > 0 && w.ahead[0].id == id {
		next := w.ahead[0]
		h.dropReadAhead(1)
		return next, true
	}
	h.dropReadAhead(len(w.ahead))
	if p := h.bodies.get(id); p != nil {
		return readResult{id: id, prepare: p}, true
	}
	w.awaited = true
	h.storage.submitRead(&readJob{
		group: h.config.Group, ids: h.storedFrom(id), optional: true, done: h.keepReadAhead,
	})
	return readResult{}, false
}

// storedFrom lists an op and the committed ops after it, up to the first that is not in the WAL or
// is still in memory.
func (h *Host) storedFrom(first wire.PrepareID) []wire.PrepareID {
	ids := []wire.PrepareID{first}
	last := min(h.core.Standing().CommitMax, first.Op+readAheadOps-1)
	for op := first.Op + 1; op <= last; op++ {
		id, stored := h.storedInLog(op)
		if !stored || h.bodies.get(id) != nil {
			break
		}
		ids = append(ids, id)
	}
	return ids
}

// storedInLog returns the prepare that the log has at an op, if its body is stored.
func (h *Host) storedInLog(op wire.Op) (id wire.PrepareID, stored bool) {
	for _, checksum := range h.core.StoredAt(op) {
		if id := (wire.PrepareID{Op: op, Checksum: checksum}); h.core.InLog(id) {
			return id, true
		}
	}
	return id, false
}

// keepReadAhead stores the ops that were read for execution. It keeps an error only for the first,
// because a later op may be repaired before its turn.
func (h *Host) keepReadAhead(results []readResult) {
	h.walReads.awaited = false
	for i, r := range results {
		if r.err != nil && i > 0 {
			break
		}
		h.walReads.ahead = append(h.walReads.ahead, r)
		h.storage.cachedBytes.Add(r.bytes())
	}
	if len(h.executes) == 0 { // A checkpoint was installed meanwhile.
		h.dropReadAhead(len(h.walReads.ahead))
	}
}

func (h *Host) dropReadAhead(n int) {
	w := &h.walReads
	for i := range n {
		h.storage.cachedBytes.Add(-w.ahead[i].bytes())
	}
	clear(w.ahead[:n])
	w.ahead = w.ahead[n:]
	if len(w.ahead) == 0 {
		w.ahead = nil
	}
}

// submitRead queues a read. Like an append, it wakes no goroutine: see [Storage.Wake].
func (s *Storage) submitRead(job *readJob) {
	l := &s.walQueue
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reads = append(l.reads, job)
}

// readLog does queued reads until it has about as many bytes as the largest append.
func (s *Storage) readLog() []Completion {
	l := &s.walQueue
	var done []Completion
	for bytes := int64(0); bytes < batchBytesMax; {
		l.mu.Lock()
		var job *readJob
		if len(l.reads) > 0 {
			job, l.reads[0], l.reads = l.reads[0], nil, l.reads[1:]
		}
		l.mu.Unlock()
		if job == nil {
			break
		}
		for _, id := range job.ids {
			r := s.readOne(job.group, id)
			job.results = append(job.results, r)
			bytes += r.bytes()
			// The cache of the newest prepares may use half of PrepareBytes. The limit here is higher, so
			// that a full cache still leaves room to read ops ahead of their execution.
			short := s.cachedBytes.Load()+bytes > s.options.PrepareBytes*3/4
			if job.optional && (short || bytes >= batchBytesMax) {
				break
			}
		}
		done = append(done, Completion{Group: job.group, read: job})
	}
	return done
}

// readOne reads a prepare, and tries once more after an error. A transient error would otherwise be
// costly: the core treats an unreadable body as lost, and a group of one replica has no other copy.
func (s *Storage) readOne(group wire.GroupID, id wire.PrepareID) readResult {
	p, err := s.Read(group, id)
	if err != nil {
		p, err = s.Read(group, id)
	}
	return readResult{id, p, err}
}
