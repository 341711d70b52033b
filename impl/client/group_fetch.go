package client

import (
	"context"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/heartbeat"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// A caller of Next may have less time than a poll takes, and a worker should not wait for a poll
// after each batch. So a goroutine fetches for a GroupConsumer, one batch ahead of the application.
//
// It polls a partition until it has reached the end. The partition is then called quiet. For all
// quiet partitions the goroutine sends one wait: a request that a node holds until there are new
// messages. The reply to that wait shows which partitions have changed.

// freshFor is how long after its poll Next may return a batch without checking it at a node. An
// older batch is stale: its messages may have expired, or the member may have lost the partition.
// freshFor is half the period of the member's pings, so only a worker that spends far longer than a
// round trip on each batch pays for the extra request.
const freshFor = heartbeat.Period / 2

// fetcher is the state of the goroutine that fetches.
type fetcher struct {
	// started is set once Next has been called.
	started bool
	// asked is when the application began to wait for the next batch. That is the time of its first
	// call of Next since Next last returned a batch or a failure. It is zero if there has been no such
	// call.
	asked time.Time
	// ahead is the batch that Next returns next, or nil.
	ahead *batchAhead
	// aheadDue is when to fetch the next batch, unless the application commits or calls Next before
	// then.
	//
	// A commit has to wait for a poll that is in flight. So the next poll begins only once the
	// application has worked on the current batch for as long as that batch's poll took. On a slow
	// link, a quick worker thus commits without delay.
	aheadDue time.Time
	// failure is an error that no retry can cure. The goroutine makes no request until Next has
	// returned it.
	failure error
	// cursor is the index in partitions at which the search for the next partition to poll begins.
	cursor int
	// waiting is the wait that is in progress, or nil.
	waiting *groupWait
	// waitDue is the earliest time for the next wait, unless waitsAtOnce is set.
	waitDue time.Time
	// waitsAtOnce reports that a poll has found messages since the last wait.
	waitsAtOnce bool
}

// batchAhead is a batch that the application has not got yet.
type batchAhead struct {
	fetched
	partition *ownPartition
	// jumps is the value of Consumer.jumps at the time of the poll. If that counter has risen since,
	// the position in the partition was reset, and the batch is useless.
	jumps uint64
	// seen is when a poll last returned the batch's first message.
	seen time.Time
	took time.Duration
}

// groupWait is one wait at the nodes, for all partitions of a member.
type groupWait struct {
	partitions []*ownPartition
	// body is the request, with the partitions' positions in the same order. It is nil if the nodes do
	// not support waits.
	body   *protocol.Wait
	cancel context.CancelFunc
	// ended receives the state of each partition, such as its end offset, from the reply. It receives
	// nil if the reply has no such states.
	ended chan []heartbeat.Progress
}

// isStale reports whether the batch ahead was older than freshFor when the application began to
// wait for it (g.asked).
func (g *GroupConsumer) isStale() bool {
	return !g.asked.IsZero() && g.asked.Sub(g.ahead.seen) > freshFor
}

// take returns the prefetched batch or the fetcher's failure to a call of Next. It returns neither
// if there is no failure and no fresh batch.
func (g *GroupConsumer) take() (from *ownPartition, _ []Message, _ error) {
	g.started = true
	if g.asked.IsZero() {
		g.asked, g.failure = time.Now(), nil // The cause of an earlier failure may be gone.
	}
	if failure := g.failure; failure != nil {
		g.asked = time.Time{}
		return nil, nil, failure
	}
	if g.ahead == nil || g.isStale() {
		return nil, nil, nil
	}
	a, p := g.ahead, g.ahead.partition
	g.ahead, g.asked, g.aheadDue = nil, time.Time{}, time.Now().Add(a.took)
	p.accept(&a.fetched)
	g.returnedEnd[p.of.ID] = max(g.returnedEnd[p.of.ID], p.trail.last().offset+1)
	return p, a.Messages, nil
}

// dropAhead forgets the batch ahead, so that it is fetched again.
func (g *GroupConsumer) dropAhead() {
	if g.ahead != nil {
		g.ahead.partition.quiet, g.ahead = false, nil
	}
}

func (g *GroupConsumer) run() {
	ctx := g.running
	for g.lock(ctx) == nil {
		idleUntil, err := g.step(ctx)
		pause := err != nil && g.overcome(err)
		g.settle()
		if g.ahead != nil && !g.isStale() || g.failure != nil || len(g.notices) > 0 {
			wake.Up(g.nextDue)
		}
		g.turn <- struct{}{}
		if pause {
			sleep(ctx, g.options.Interval)
		} else if !idleUntil.IsZero() {
			select {
			case <-g.fetcherDue:
			case <-time.After(time.Until(idleUntil)):
			case <-ctx.Done():
			}
		}
	}
}

// step makes the most urgent request, and returns a zero time. If no request is due, it returns
// when to look again. g.sync reads the member's assignment of partitions, and is due at g.syncDue.
func (g *GroupConsumer) step(ctx context.Context) (idleUntil time.Time, _ error) {
	g.finishWait()
	switch {
	case g.failure != nil:
		// Any long time will do, because the next call of Next wakes this goroutine.
		return time.Now().Add(waitLimit), nil
	case time.Until(g.syncDue) <= 0:
		return time.Time{}, g.sync(ctx)
	case g.ahead != nil && g.isStale():
		g.confirm(ctx)
		return time.Time{}, nil
	case g.ahead != nil || !g.started:
		return g.syncDue, nil
	case g.asked.IsZero() && time.Until(g.aheadDue) > 0:
		return earlier(g.aheadDue, g.syncDue), nil
	}
	p, isAssigned := g.nextDuePartition(), func(p *ownPartition) bool { return !p.revoked }
	g.keepWaiting(ctx, p == nil)
	if p != nil {
		return time.Time{}, g.fetchFrom(ctx, p)
	}
	if g.waiting == nil && slices.ContainsFunc(g.partitions, isAssigned) {
		return earlier(g.waitDue, g.syncDue), nil
	}
	return g.syncDue, nil
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

// overcome prepares the next step after an error, and reports whether a pause should come first. A
// zero syncDue makes the next step read the assignment again.
func (g *GroupConsumer) overcome(err error) (pause bool) {
	switch {
	case g.running.Err() != nil:
		return false
	// If the consumer group is not found, first read the assignment again. That error is final only if
	// such a reading was already due.
	case isReassigned(err), hasStatus(err, protocol.StatusGroupIDNotFound) && !g.syncDue.IsZero():
		g.syncDue = time.Time{}
	case isTransient(err):
		g.noteRetry(err)
	default:
		g.failure, g.syncDue = err, time.Time{}
		g.dropAhead()
		g.cancelJobs()
		return false
	}
	return true
}

// nextDuePartition returns the next partition to poll, in round-robin order, or nil if all are
// quiet.
func (g *GroupConsumer) nextDuePartition() *ownPartition {
	for range g.partitions {
		p := g.partitions[g.cursor%len(g.partitions)]
		g.cursor = g.cursor%len(g.partitions) + 1
		if p.isDue() {
			return p
		}
	}
	return nil
}

func (g *GroupConsumer) fetchFrom(ctx context.Context, p *ownPartition) error {
	ctx, cancel := g.client.withDefaultTimeout(ctx)
	defer cancel()
	p.quiet, p.polledAt = false, p.jumps
	f, err := p.fetch(ctx, new(pollMemory))
	g.noteReplacement(p)
	switch {
	case err != nil && !g.noteJump(p, err):
		return err
	case err != nil:
	case f.reassigned:
		g.syncDue = time.Time{}
	case len(f.Messages) == 0:
		p.quiet, p.polledIn = true, f.history
	default:
		p.quiet, p.polledIn = f.Messages[len(f.Messages)-1].Offset >= f.Current, f.history
		g.ahead = &batchAhead{
			fetched: f, partition: p, jumps: p.jumps, seen: time.Now(), took: time.Since(f.began),
		}
		g.waitsAtOnce = true
	}
	return nil
}

// confirm asks for the first message of a stale batch again. If the answer differs in any way, it
// drops the batch, and the next poll deals with the cause.
func (g *GroupConsumer) confirm(ctx context.Context) {
	a, p := g.ahead, g.ahead.partition
	first := a.Messages[0].Offset
	again, err := g.client.poll(ctx, p.of, p.options.ID, PollFrom{protocol.FromOffset, first}, 1,
		false, Linearizable, new(pollMemory))
	if err == nil && len(again.Messages) > 0 && again.Messages[0].Offset == first &&
		again.history == a.history {
		a.seen = time.Now()
	} else {
		g.dropAhead()
	}
}

// keepWaiting starts a wait for the quiet partitions, unless a wait covers them already. While
// other partitions have messages, a wait returns at once, so it is then repeated only once per
// interval. The same limit applies if a wait has reported a change but no poll has found messages,
// as happens while a partition is being handed over from another member.
func (g *GroupConsumer) keepWaiting(ctx context.Context, allAreQuiet bool) {
	assigned := slices.DeleteFunc(slices.Clone(g.partitions), func(p *ownPartition) bool {
		return p.revoked
	})
	if g.waiting != nil && !g.waiting.covers(assigned) {
		g.waiting.cancel()
		g.waiting = nil
	}
	isDue := time.Until(g.waitDue) <= 0 || allAreQuiet && g.waitsAtOnce
	isQuiet := func(p *ownPartition) bool { return !p.isDue() }
	if g.waiting != nil || !isDue || !slices.ContainsFunc(assigned, isQuiet) {
		return
	}
	g.waitDue, g.waitsAtOnce = time.Now().Add(min(g.options.Interval, defaultInterval)), false
	consumers := make([]*Consumer, len(assigned))
	for i, p := range assigned {
		consumers[i] = p.Consumer
	}
	w := &groupWait{
		partitions: assigned, body: g.client.waitBody(consumers),
		ended: make(chan []heartbeat.Progress, 1),
	}
	ctx, w.cancel = context.WithCancel(ctx)
	g.waiting = w
	go func() {
		defer w.cancel()
		reply, waited := g.client.waitAtNodes(ctx, w.body)
		if !waited {
			sleep(ctx, g.options.Interval)
		}
		w.ended <- heartbeat.DecodeProgress(reply, len(w.partitions))
		wake.Up(g.fetcherDue)
	}()
}

// covers reports whether the wait is still valid for the given partitions. It must be for exactly
// those partitions, and must not wait for a later offset than the next one that a quiet partition
// needs.
func (w *groupWait) covers(partitions []*ownPartition) bool {
	if !slices.Equal(w.partitions, partitions) {
		return false
	}
	for i, p := range partitions {
		if w.body != nil && !p.isDue() && p.unseen() < w.body.Positions[i].Offset {
			return false
		}
	}
	return true
}

// finishWait handles the reply to the wait, if it has come. A partition whose state in the reply
// differs from that of its last poll is no longer quiet. If the reply has no states, every
// partition is polled again. A wait that ends without new messages may have ended for a rebalance,
// so the assignment is then read again.
func (g *GroupConsumer) finishWait() {
	w := g.waiting
	if w == nil || len(w.ended) == 0 {
		return
	}
	g.waiting = nil
	reply, hasMessages := <-w.ended, false
	for i, p := range w.partitions {
		last := heartbeat.Progress{Incarnation: p.of.incarnation, History: p.polledIn, End: p.unseen()}
		if reply == nil || reply[i] != last {
			p.quiet = false
		}
		hasMessages = hasMessages || reply != nil && reply[i].End > w.body.Positions[i].Offset
	}
	if !hasMessages {
		g.syncDue = time.Time{}
	}
}
