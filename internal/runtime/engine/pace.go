package engine

import (
	"sync/atomic"
	"time"
)

// A command may take a microsecond or a second, so a count of commands or ops says nothing about
// how long a caller will wait. The applier therefore times its calls of the machine. That one
// measurement sizes the batches, bounds the commands in flight, and gives the backlog (backlog.go).
//
// For example, let a command take 40 ms, and let 256 goroutines submit. In one request, their
// commands would get no result for 10 s, because a reply needs the whole op. With the bound, 13 are
// in flight, and the other callers wait at their node.

const (
	// batchTime is far above the cost of a synced transaction, so that a slow disk still gets large
	// batches. It is far below the heartbeat timeout, in which the primary must answer.
	batchTime = 500 * time.Millisecond
	// paceBatches is how many batches the estimate covers. With only the last one, a single cheap
	// command would admit hundreds of expensive ones.
	paceBatches = 8
)

// effort is what the machine has done in some time.
type effort struct {
	// ops counts the ops that were completed.
	ops int64
	// commands counts the commands that were applied.
	commands int64
	// took is the time of the calls.
	took time.Duration
}

// fitting returns how many commands would take batchTime at this speed. If there was time to spare,
// it is more than before. A transaction of 300 ms would otherwise never get a second command.
func (e effort) fitting() int64 {
	fitting := e.commands * int64(batchTime) / int64(max(e.took, 1))
	if e.took < batchTime {
		return max(fitting, e.commands+1)
	}
	return fitting
}

// pace is the recent speed of a machine. The zero value has measured nothing.
type pace struct {
	// now returns microseconds. It is nil if no caller waits for the commands.
	now func() uint64
	// recent has the last batches, the newest first. It belongs to the worker.
	recent [paceBatches]effort
	// commands is how many commands of all those batches fit into batchTime. Any goroutine may read
	// it.
	commands atomic.Int64
	// opTime is the mean time of an op, in nanoseconds. Any goroutine may read it.
	opTime atomic.Int64
}

// limit returns the number of commands for the next call of the machine, at least one.
func (p *pace) limit() int {
	if p.now == nil {
		return runRequestsMax
	}
	return int(min(max(p.recent[0].fitting(), 1), runRequestsMax))
}

// inFlight returns how many commands a node may have in flight. One more than a batch lets a
// command be replicated while the others are applied.
func (p *pace) inFlight() int { return int(max(p.commands.Load(), 1)) + 1 }

// timeOf returns how long some ops will probably take.
func (p *pace) timeOf(ops uint64) time.Duration {
	return time.Duration(int64(ops) * p.opTime.Load())
}

// measure times a function that applies a batch. One slow batch lowers the estimate at once, and
// only several quick ones raise it.
func (p *pace) measure(commands int, apply func() error) error {
	if p.now == nil {
		return apply()
	}
	began := p.now()
	err := apply()
	took := max(int64(p.now()-began), 1) // The clock may have been set back.
	last := effort{commands: int64(commands), took: time.Duration(took) * time.Microsecond}
	copy(p.recent[1:], p.recent[:])
	p.recent[0] = last
	p.commands.Store(min(last.fitting(), p.total().fitting()))
	return err
}

// completed counts the ops of a run, after its batches.
func (p *pace) completed(ops int) {
	p.recent[0].ops += int64(ops)
	total := p.total()
	p.opTime.Store(int64(total.took) / total.ops)
}

func (p *pace) total() (sum effort) {
	for _, batch := range p.recent {
		sum.ops += batch.ops
		sum.commands += batch.commands
		sum.took += batch.took
	}
	return sum
}
