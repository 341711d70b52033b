package process

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

const (
	// inboxEvents bounds the events that wait for a shard. Beyond it, messages are dropped and
	// retransmitted (R10), and requests are refused.
	inboxEvents = 8192
	// iterationEvents is how many events a shard handles before it checks for ticks and the WAL again.
	iterationEvents = 256
	// gatherRounds bounds how often an iteration yields, so that other goroutines can add events; see
	// [Shard.gather].
	gatherRounds = 4
	// workers is the number of goroutines of a shard. They are interchangeable: while one writes the
	// WAL for all groups of the process, the other handles the shard's events and ticks.
	workers = 2
	// flushesTogether is how many connections one goroutine writes to after an iteration. Starting a
	// goroutine costs less than one such write, so the replies to an op with many requests are spread
	// over several cores.
	flushesTogether = 32
)

// event is an entry of a shard's inbox: a function to call or, if call is nil, an input of a group.
type event struct {
	groups.Event
	call func()
}

// charge returns the bytes that the event counts against Shard.prepares. It is capped so that even
// the smallest budget admits any single event.
func (e *event) charge() int { return min(e.PrepareBytes(), 8<<20) }

// hosted is a group of a shard, with its host.
type hosted struct {
	group *groups.Group
	host  *replica.Host
}

// Shard is the event loop of some groups. The goroutine that holds its lock runs one iteration.
// Shards share the storage's I/O queues, the connections to the peers, and one memory budget for
// their inboxes.
//
// The lock order is an I/O queue first, and then one shard. The holder of a shard's lock never
// waits for an I/O queue or for another shard, so no iteration waits for a queue's disk operation.
type Shard struct {
	// inbox is read only under the lock, so that events keep their order.
	inbox chan event
	// wake makes a worker check the inbox. pending counts the events in the inbox, and busy is set
	// during an iteration. No worker is woken while busy is set, because the running worker checks
	// again after its iteration.
	wake    chan struct{}
	pending atomic.Int64
	busy    atomic.Bool
	dropped atomic.Uint64
	// prepares bounds the bytes of prepares in the inboxes of all shards.
	prepares *transport.Budget
	tick     time.Duration

	mu       sync.Mutex // It guards the rest.
	lastTick time.Time
	// walReady reports whether the WAL's queue has work. It is nil unless the workers run, because
	// the storage may be closed after they have returned.
	walReady func() bool
	groups   map[wire.GroupID]hosted
	// schedule has the groups that need ticks, and working has the hosts with ops left to execute or
	// requests left to prepare.
	schedule groups.Schedule
	working  map[wire.GroupID]*replica.Host
	// last is the message that was encoded last, and lastHead and lastBody are its encoding. They are
	// kept because most messages go to several replicas.
	last               wire.Message
	lastHead, lastBody []byte
	// unflushed is the mesh if this iteration has queued frames. They are sent together at its end.
	unflushed *transport.Mesh
	// replies are the connections for which this iteration has queued replies.
	replies []exchange.Flusher
}

func newShard(tick time.Duration) *Shard {
	return &Shard{
		inbox: make(chan event, inboxEvents), wake: make(chan struct{}, 1),
		tick: tick, groups: make(map[wire.GroupID]hosted),
		working: make(map[wire.GroupID]*replica.Host),
	}
}

// Dropped returns how many events were dropped, because the inbox or the budget for prepares was
// full.
func (s *Shard) Dropped() uint64 { return s.dropped.Load() }

// InboxBytes returns the bytes of the prepares that wait in the inboxes of all shards.
func (s *Shard) InboxBytes() int64 { return s.prepares.Used() }

// Offer implements [groups.Shard].
func (s *Shard) Offer(e groups.Event) bool { return s.offer(event{Event: e}) }

func (s *Shard) offer(e event) bool {
	if bytes := e.charge(); bytes == 0 || s.prepares.Acquire(bytes) {
		select {
		case s.inbox <- e:
			s.queued()
			return true
		default:
			s.prepares.Release(bytes)
		}
	}
	s.dropped.Add(1)
	return false
}

func (s *Shard) queued() {
	s.pending.Add(1)
	if !s.busy.Load() {
		s.wakeWorker()
	}
}

// wakeWorker makes a worker check the inbox and the WAL's queue.
func (s *Shard) wakeWorker() { wake.Up(s.wake) }

// Do implements [groups.Shard].
func (s *Shard) Do(ctx context.Context, f func()) error {
	finished := make(chan struct{})
	call := event{call: func() { f(); close(finished) }}
	select {
	case s.inbox <- call:
		s.queued()
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case <-finished:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// TryDo runs f in an iteration on the calling goroutine, if the shard is idle, and reports whether
// it has. That saves the two wake-ups of [Shard.Do]. The iteration can run other work of the
// shard's groups, so the caller must hold no lock that this work takes.
func (s *Shard) TryDo(f func()) bool {
	if !s.mu.TryLock() {
		return false
	}
	walReady := s.walReady
	if walReady == nil || s.pending.Load() > 0 { // Earlier events go first.
		s.mu.Unlock()
		return false
	}
	if s.iterateAndUnlock(f) || walReady() { // The caller must not wait for the disk.
		s.wakeWorker()
	}
	return true
}

func (s *Shard) setWALReady(walReady func() bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.walReady = walReady
}

// Adopt implements [groups.Shard].
func (s *Shard) Adopt(g *groups.Group) {
	s.inbox <- event{call: func() {
		s.groups[g.ID()] = hosted{g, g.Host()}
		s.schedule.Add(g)
	}}
	s.queued()
}

// Drop implements [groups.Shard].
func (s *Shard) Drop(g *groups.Group) {
	delete(s.groups, g.ID())
	delete(s.working, g.ID())
}

// run is the loop of one worker. After each iteration it calls serveWAL without the lock. It
// returns when the context ends or serveWAL fails. Whichever worker is free takes a tick or a
// wake-up of the WAL.
func (s *Shard) run(
	ctx context.Context, ticks <-chan time.Time, wal <-chan struct{}, serveWAL func() error,
) error {
	defer s.setWALReady(nil)
	for {
		ticked := false
		select {
		case <-ctx.Done():
			return nil
		case <-ticks:
			ticked = true
		case <-s.wake:
		case <-wal:
		}
		more := s.iterate(func() {
			if ticked {
				s.tickGroups()
			}
			s.gather(s.take(iterationEvents))
		})
		if more {
			s.wakeWorker() // This worker may have to wait for the disk.
		}
		if err := serveWAL(); err != nil {
			return err
		}
	}
}

// iterate runs do under the lock, and then some of the hosts' remaining work. It reports whether
// more work waits.
func (s *Shard) iterate(do func()) bool {
	s.mu.Lock()
	return s.iterateAndUnlock(do)
}

func (s *Shard) iterateAndUnlock(do func()) bool {
	s.busy.Store(true)
	do()
	left := s.work()
	mesh, replies := s.unflushed, s.replies
	s.unflushed, s.replies = nil, nil
	s.busy.Store(false)
	s.mu.Unlock()
	if mesh != nil {
		mesh.Flush()
	}
	flushReplies(replies)
	return left || s.pending.Load() > 0
}

// FlushLater flushes a connection's replies after the current iteration. Call it in the event loop.
func (s *Shard) FlushLater(replies exchange.Flusher) { s.replies = append(s.replies, replies) }

// flushReplies flushes a single connection itself, which saves a lone client a goroutine wake-up.
// It leaves several connections to other goroutines, because this goroutine may have to write the
// next op to the WAL.
func flushReplies(replies []exchange.Flusher) {
	if len(replies) == 1 {
		replies[0].Flush()
		return
	}
	for some := range slices.Chunk(replies, flushesTogether) {
		go func() {
			for _, connection := range some {
				connection.Flush()
			}
		}()
	}
}

// tickGroups advances the groups by one tick, however late the tick comes: time in which the
// process did not run must not count towards a timeout. After such a pause each worker may hold a
// tick, and those ticks count as one.
func (s *Shard) tickGroups() {
	now := time.Now()
	if now.Sub(s.lastTick) < s.tick/2 {
		return
	}
	s.lastTick = now
	for _, g := range s.schedule.Due() {
		g.Tick()
		s.noteWork(g.Host())
	}
}

// take handles up to limit waiting events, in order. It returns what is left of the limit.
func (s *Shard) take(limit int) (left int) {
	for ; limit > 0; limit-- {
		select {
		case e := <-s.inbox:
			s.pending.Add(-1)
			if bytes := e.charge(); bytes > 0 {
				s.prepares.Release(bytes)
			}
			s.handle(&e)
		default:
			return limit
		}
	}
	return 0
}

// gather yields to other runnable goroutines, and handles the events that they add, before a host
// prepares its requests. The scheduler prefers a goroutine that was just woken, so the first
// connection's request would otherwise get an op of its own, instead of sharing one with the
// requests that have arrived on other connections.
//
// With thousands of clients, each yield takes 50 ms or more, while the shard is locked and gets no
// ticks. The node could then miss its heartbeats. So gather ends once it has taken limit events.
func (s *Shard) gather(limit int) {
	for i := 0; i < gatherRounds && limit > 0 && len(s.working) > 0; i++ {
		runtime.Gosched()
		if s.pending.Load() == 0 {
			return
		}
		limit = s.take(limit)
	}
}

func (s *Shard) deliver(done []replica.Completion) {
	if s.iterate(func() { s.complete(done) }) {
		s.wakeWorker()
	}
}

func (s *Shard) handle(e *event) {
	if e.call != nil {
		e.call()
	} else {
		e.Handle()
		s.noteWork(e.Group().Host())
	}
}

// noteWork records a host that still has ops to execute or requests to prepare.
func (s *Shard) noteWork(h *replica.Host) {
	if h != nil && h.Busy() {
		s.working[h.Group()] = h
	}
}

func (s *Shard) complete(done []replica.Completion) {
	for _, c := range done {
		if g, here := s.groups[c.Group]; here {
			g.host.Complete(c)
			s.noteWork(g.host)
		}
	}
}

// work lets each host in s.working do a bounded amount of its remaining work, and reports whether
// any work remains.
func (s *Shard) work() (left bool) {
	for id, h := range s.working {
		h.Work()
		if !h.Busy() {
			delete(s.working, id)
		}
	}
	return len(s.working) > 0
}
