package client

import (
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/heartbeat"
)

// An offset does not identify a job. Suppose that jobs 0 to 9 are running when the cluster is
// restored, and that ten new jobs get those offsets. A commit for the old job 9 would skip them
// all.
//
// So each job of [GroupConsumer.Work], which is the processing of one message, belongs to a
// delivery, and its success is committed only while that delivery is the partition's current one.

// delivery is a run of consecutive messages that Work has taken from one partition. It ends when
// all of them are committed, or when the consumer's position in the partition moves back.
type delivery struct {
	partition uint32
	// jumps is the value of Consumer.jumps when the delivery began. That counter rises whenever the
	// position in the partition changes other than by reading on.
	jumps uint64
	// owned is the context of the jobs. It ends with the delivery, or when cancelJobs cancels them.
	owned context.Context
	end   context.CancelFunc
	// open is a context that ends when no job may start or be retried any more. The delivery is then
	// draining: it only waits for its running jobs. open never outlasts owned.
	open  context.Context
	drain context.CancelFunc
	// committedEnd is the offset after the last one that was committed, or the delivery's first offset
	// if none was. The consumer's lock, GroupConsumer.turn, guards it.
	committedEnd uint64
	// checked is when checkHandovers last asked the cluster about this delivery. The same lock guards
	// it.
	checked time.Time

	// mu guards the fields below.
	mu sync.Mutex
	// startedEnd is the offset after that of the last job that was started, or the delivery's first
	// offset if none was.
	startedEnd uint64
	// unfinished has the offsets of the jobs that were started and have not succeeded, ascending.
	unfinished []uint64
	// running counts the unfinished jobs that are still being tried.
	running int
}

// deliveryOf returns the partition's delivery. If there is none, it begins one with the batch that
// was just taken, and derives the jobs' context from ctx.
func deliveryOf(ctx context.Context, p *ownPartition) *delivery {
	if p.delivery == nil {
		d := &delivery{
			partition: p.of.ID, jumps: p.jumps, committedEnd: p.batchStart, startedEnd: p.batchStart,
		}
		d.owned, d.end = context.WithCancel(ctx)
		d.open, d.drain = context.WithCancel(d.owned)
		p.delivery = d
	}
	return p.delivery
}

// isDraining reports whether the delivery only waits for its running jobs. d may be nil.
func (d *delivery) isDraining() bool { return d != nil && d.open.Err() != nil }

func (d *delivery) start(offset uint64) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isDraining() {
		return false
	}
	d.unfinished, d.startedEnd = append(d.unfinished, offset), offset+1
	d.running++
	return true
}

// finish records that a job has ended: it has succeeded, or will not be tried again.
func (d *delivery) finish(offset uint64, succeeded bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.running--
	if succeeded {
		i, _ := slices.BinarySearch(d.unfinished, offset)
		d.unfinished = slices.Delete(d.unfinished, i, i+1)
	}
}

// progress returns the offset below which all jobs have succeeded, and how many jobs are running.
func (d *delivery) progress() (finishedEnd uint64, running int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.unfinished) > 0 {
		return d.unfinished[0], d.running
	}
	return d.startedEnd, d.running
}

// settleDelivery drains the partition's delivery if the partition is assigned to another member, or
// its position has jumped. Once a draining delivery has no running job and nothing more to commit,
// the position returns to the group's stored offset. A delivery without uncommitted messages ends.
func (p *ownPartition) settleDelivery() {
	d := p.delivery
	if d == nil {
		return
	}
	if p.revoked || p.jumps != d.jumps {
		d.drain()
	}
	if p.uncommitted && d.isDraining() {
		if finishedEnd, running := d.progress(); running == 0 && finishedEnd == d.committedEnd {
			p.moveTo(afterStored)
		}
	}
	if !p.uncommitted {
		d.end()
		p.delivery = nil
	}
}

// checkHandovers ends a draining delivery if its partition was replaced, or if the cluster has
// stopped waiting for this member's commit and has handed the partition to another member. A
// draining partition is not polled, even if it is assigned to this member again.
//
// Without polls, only the reply to a commit reveals a replacement or a handover, and a job that
// hangs causes no commit. So the member asks to store an offset that no partition accepts, and
// looks at the reason for the refusal.
func (g *GroupConsumer) checkHandovers(ctx context.Context) {
	for _, p := range g.partitions {
		d := p.delivery
		if !d.isDraining() || time.Since(d.checked) < heartbeat.Period {
			continue
		}
		d.checked = time.Now()
		who := protocol.Consumer{Kind: protocol.Group, ID: g.groupID}
		r, err := request(protocol.CodeStoreOffset, &protocol.StoreOffset{
			GetOffset: offsetOf(p.of.Partition, who), Offset: math.MaxUint64, Quorum: true,
		})
		if err == nil {
			err = p.failed(g.client.consume(ctx, p.of, who, r).Err())
		}
		if isReassigned(err) {
			g.giveUp(p)
		} else {
			g.noteJump(p, err)
		}
	}
}

// cancelJobs ends the contexts of all running jobs. Those that succeed anyway are still committed.
func (g *GroupConsumer) cancelJobs() {
	for _, p := range g.partitions {
		if p.delivery != nil {
			p.delivery.end()
		}
	}
}
