package engine

import (
	"sync/atomic"
	"time"
)

// A command may take a microsecond or a second, so a count of commands or ops says nothing about
// how long a caller will wait. The applier therefore times its calls of the machine. That one
// measurement sizes the batches, bounds the commands in flight, and gives the backlog (backlog.go).
//
// For example, suppose that a command takes 40 ms, and that 256 goroutines submit one each. In one
// request, their commands would get no result for 10 s, because a reply needs the whole op. With
// the bound on the commands in flight, only 13 are sent at a time: the 12 that fit into batchTime,
// and one more. The other callers wait at their node.
//
// Now suppose that each transaction takes 300 ms, however many commands it has. A smaller batch
// then has a higher time per command, which would lower the bound again, down to one command. The
// applier therefore also remembers the time of a single command. A batch that has taken about as
// long as a single command consists mostly of that fixed cost, and the next batch may be twice as
// large.

const (
	// batchTime is the time that one batch of commands should take. It is far above the cost of a
	// synced transaction, so that a slow disk still gets large batches. It is far below the heartbeat
	// timeout, in which the primary must answer.
	batchTime = 500 * time.Millisecond
	// paceBatches is how many batches the estimate covers. With only the last one, a single cheap
	// command would admit hundreds of expensive ones.
	paceBatches = 8
	// flightBatches is how many batches may be in flight if a fixed cost dominates: one batch is being
	// applied, one waits, and the results of one are being returned to their callers.
	flightBatches = 3
)

// effort is an amount of work that the state machine has done, with the time that it took.
type effort struct {
	ops      int64
	commands int64
	// took is the time of the calls.
	took time.Duration
}

// fitting returns how many commands would take batchTime at this speed.
func (e effort) fitting() int64 { return e.commands * int64(batchTime) / int64(max(e.took, 1)) }

// pace measures the recent speed of a state machine, and derives the size of batches from it. The
// zero value has measured nothing.
type pace struct {
	// now returns the time in microseconds. It is nil if no caller waits for the commands, and nothing
	// is measured then.
	now func() uint64
	// recent has the last batches, the newest first. It belongs to the worker, the goroutine that
	// calls the machine.
	recent [paceBatches]effort
	// single estimates the fixed cost of a call. It is the time of the last batch with one command, or
	// of a later batch that was quicker. It belongs to the worker.
	single time.Duration
	// sinceSingle counts the batches since the last batch with one command. It belongs to the worker.
	sinceSingle int
	// commands is the limit on the commands in flight, minus one; see [pace.inFlight]. Any goroutine
	// may read it.
	commands atomic.Int64
	// opTime is the mean time of an op, in nanoseconds. Any goroutine may read it.
	opTime atomic.Int64
}

// isFixedCost reports whether a batch has taken about as long as a single command. The two times
// may differ by a factor of 1.9. That is just below 2, because without any fixed cost two commands
// would take twice as long as one.
func (p *pace) isFixedCost(batch effort) bool {
	return 10*batch.took <= 19*p.single && 10*p.single <= 19*batch.took
}

// amortized returns the size of the largest batch, among the last flightBatches, that took about as
// long as a single command. It returns 0 if there is none.
func (p *pace) amortized() (commands int64) {
	for _, batch := range p.recent[:flightBatches] {
		if p.isFixedCost(batch) {
			commands = max(commands, batch.commands)
		}
	}
	return commands
}

// limit returns the number of commands for the next call of the machine, at least one.
func (p *pace) limit() int {
	if p.now == nil {
		return runCommandsMax
	}
	last := p.recent[0]
	// If the last batch was slow enough to shrink the limits, the fixed cost may have risen. Only a
	// batch of one command can show that. So measure a single command again, but at most once in
	// paceBatches batches.
	if last.took > batchTime/flightBatches && !p.isFixedCost(last) && p.sinceSingle >= paceBatches {
		return 1
	}
	return int(min(max(last.fitting(), 2*p.amortized(), 1), runCommandsMax))
}

// inFlight returns how many commands a node may have in flight. The limit is one more than
// p.commands, so that one command can be replicated while the others are applied.
func (p *pace) inFlight() int { return int(max(p.commands.Load(), 1)) + 1 }

func (p *pace) timeOf(ops uint64) time.Duration {
	return time.Duration(int64(ops) * p.opTime.Load())
}

// measure times a function that applies a batch. One slow batch lowers the estimate at once, and
// only several quick batches raise it.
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
	p.single, p.sinceSingle = min(p.single, last.took), p.sinceSingle+1
	if commands == 1 {
		p.single, p.sinceSingle = last.took, 0
	}
	// Allow the commands that fit into batchTime, at the slower of the last and the average speed. If
	// a fixed cost dominates, allow at least flightBatches batches of the amortized size. That number
	// is lowered by 1 here, because inFlight adds 1.
	p.commands.Store(max(min(last.fitting(), p.total().fitting()), flightBatches*p.amortized()-1))
	return err
}

// completed records how many ops the preceding batches have completed, and updates the mean time of
// an op.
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
