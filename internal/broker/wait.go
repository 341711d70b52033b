package broker

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/heartbeat"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// A consumer that polls an idle partition must choose between latency and load. With
// [protocol.CodeWait] its session blocks until the partition has a new message. The reply only
// hints at the partitions that are worth a poll, so it needs no consistency of its own. A waiting
// session normally has no timer other than its timeout, and it does not keep the group awake.

// waitMax bounds a wait, because a client can vanish without closing its connection.
const waitMax = 2 * time.Minute

// arrivals wakes the sessions that wait for new messages or other changes in one group. Any
// goroutine may read the atomic fields.
type arrivals struct {
	waiters
	// changes counts the events that end all waits for the group. For a partition such an event is a
	// view change. For the metadata group such an event is a revision (an op that can change routing
	// or permissions), or a change in whether this node can serve.
	changes atomic.Uint64
	// pending is the highest op of a backup's log, if the backup has not executed that op yet, and 0
	// otherwise. The primary may already have committed the ops that the backup has not executed.
	pending atomic.Uint64
	// view is a partition's view at the last tick.
	view atomic.Uint64
	// seen is the state at the last tick. It belongs to the event loop.
	seen waitConditions
}

// waitConditions is the state whose change ends all waits.
type waitConditions struct {
	// view is a partition's view.
	view wire.View
	// revision is the metadata's latest revision.
	revision wire.Op
	// cannotServe is the result of [Broker.cannotServe]. Only the metadata group tracks it.
	cannotServe bool
}

// noteArrivals wakes the group's waiting sessions if its state has changed. It runs on each tick.
func (g *Group) noteArrivals() {
	a, standing := &g.arrivals, g.Host().Standing()
	var fresh waitConditions
	var pending uint64
	if g.isMetadata() {
		fresh.revision, fresh.cannotServe = g.broker.meta.revisions.latest.get(), g.broker.cannotServe()
	} else {
		fresh.view = standing.View
		if standing.Status == vsr.StatusNormal && !standing.Leads && standing.Head > standing.CommitMin {
			pending = uint64(standing.Head)
		}
	}
	changed := fresh != a.seen
	if changed {
		a.seen = fresh
		a.view.Store(uint64(fresh.view))
		a.changes.Add(1)
	}
	if a.pending.Swap(pending) < pending || changed {
		a.wake()
	}
	if !standing.Leads && a.any() { // A backup notices a pending op only at a tick.
		g.runtime.Hurry()
	}
}

// cannotServe reports that this node is shutting down, or would not learn of new messages.
func (b *Broker) cannotServe() bool { return b.runtime.Leaving() || !b.runtime.ReachesQuorum() }

// awaitedPartition is a partition that a session waits for.
type awaitedPartition struct {
	// group is the partition.
	group *Group
	// offset is the first offset that the client has not read.
	offset uint64
	// committedEnd is an offset below which the primary has committed all messages, or 0.
	committedEnd uint64
}

func (s *Session) isWait(m *wire.Request) bool {
	return m.Operation == wire.OperationNonReplicated &&
		protocol.Code(m.Code).Query() == protocol.CodeWait && s.session != 0 && m.Client == s.client
}

// wait answers [protocol.CodeWait]. It returns when an awaited message has arrived, when the
// waitConditions change, or at the request's timeout. ctx is the connection's context. It lacks the
// deadline of an ordinary request, because a wait may last longer.
func (s *Session) wait(ctx context.Context, m *wire.Request) []byte {
	var request protocol.Wait
	if protocol.Decode(m.Body, &request) != nil || len(request.Positions) == 0 {
		return s.refuse(m, protocol.StatusInvalidFormat)
	}
	limit := min(time.Duration(request.Milliseconds)*time.Millisecond, waitMax)
	ctx, cancel := s.broker.env.Clock.WithTimeout(ctx, max(limit, s.broker.config.Tick))
	defer cancel()

	// The session subscribes before it reads any state, so that it misses no change.
	signal, meta := make(chan struct{}, 1), &s.broker.meta.group.arrivals
	defer meta.add(signal)()
	changes := meta.changes.Load()
	partitions, status := s.findAwaited(ctx, &request)
	if status != protocol.StatusOK {
		return s.refuse(m, status)
	}
	for _, p := range partitions {
		defer p.group.arrivals.add(signal)()
	}
	changes += viewChanges(partitions)
	for pause := s.broker.config.Tick; ctx.Err() == nil; {
		if s.broker.cannotServe() || meta.changes.Load()+viewChanges(partitions) != changes {
			break
		}
		arrived, unsure := s.lookForArrivals(ctx, partitions)
		if arrived {
			break
		}
		if unsure {
			s.broker.env.Clock.Wait(ctx, signal, pause)
			pause = min(2*pause, groups.RetryPause)
		} else {
			s.broker.env.Clock.Wait(ctx, signal, 0)
			pause = s.broker.config.Tick
		}
	}
	return s.answer(m, protocol.StatusOK, s.broker.progressOf(partitions))
}

// progressOf returns the reply to a wait: for each partition, its replica group, the name of its
// history (R35), and the offset at which its messages end.
func (b *Broker) progressOf(partitions []awaitedPartition) []byte {
	all := make([]heartbeat.Progress, len(partitions))
	for i, p := range partitions {
		all[i] = heartbeat.Progress{
			Incarnation: p.group.id, History: b.history(wire.View(p.group.arrivals.view.Load())),
			End: max(p.group.retention.counters.next.Load(), p.committedEnd),
		}
	}
	return heartbeat.EncodeProgress(all)
}

func viewChanges(partitions []awaitedPartition) (sum uint64) {
	for _, p := range partitions {
		sum += p.group.arrivals.changes.Load()
	}
	return sum
}

// findAwaited returns the partitions of a wait, if the user may poll them.
func (s *Session) findAwaited(ctx context.Context, request *protocol.Wait) (
	[]awaitedPartition, protocol.Status,
) {
	r, err := s.findRoute(ctx, protocol.TopicRef{Stream: request.Stream, Topic: request.Topic})
	if err != nil {
		return nil, protocol.StatusNotAccepted
	}
	if len(r.groups) > 0 && len(request.Positions) > len(r.groups) {
		return nil, protocol.StatusInvalidFormat // Each position costs memory for the whole wait.
	}
	var partitions []awaitedPartition
	for _, position := range request.Positions {
		desc, status := r.partition(position.Partition)
		g := s.broker.Group(desc.ID)
		switch {
		case status != protocol.StatusOK:
			return nil, status
		case r.poll != protocol.StatusOK:
			return nil, r.poll
		case g == nil: // The partition is being started.
			return nil, protocol.StatusNotAccepted
		}
		partitions = append(partitions, awaitedPartition{group: g, offset: position.Offset})
	}
	return partitions, protocol.StatusOK
}

// lookForArrivals reports whether a partition has an awaited message. If none has, unsure reports
// whether such a message may commit without waking the session, so that the caller must look again
// after a pause.
//
// For example, a backup has stored op 8, and the primary commits it a moment later. The backup
// would learn of that only with the next heartbeat, so it asks the primary.
func (s *Session) lookForArrivals(ctx context.Context, partitions []awaitedPartition) (
	arrived, unsure bool,
) {
	executed := func(p awaitedPartition) bool {
		return p.group.retention.counters.next.Load() > p.offset
	}
	if slices.ContainsFunc(partitions, executed) {
		return true, false
	}
	for i, p := range partitions {
		if p.group.arrivals.pending.Load() == 0 {
			continue
		}
		poll := pollOfRange(p.offset, 1)
		reply := s.readLinearizably(ctx, p.group, protocol.CodePoll, poll)
		if reply.Status == 0 && len(reply.Body) > pollBatchesAt {
			partitions[i].committedEnd = p.offset + 1
			return true, false
		}
		unsure = true
	}
	return false, unsure
}
