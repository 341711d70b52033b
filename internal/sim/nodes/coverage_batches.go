package nodes

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
)

// The events that Result.Batches counts, for ops that several requests share.
const (
	// batchPrepared counts those that a primary has sent.
	batchPrepared = "prepared"
	// batchExecuted counts their first executions.
	batchExecuted = "executed"
	// batchReplayed counts their executions after a reboot.
	batchReplayed = "replayed"
	// batchRepaired counts how often one was sent as a repair.
	batchRepaired = "repaired"
	// batchPrimaryDied counts primaries that crashed before any replica had executed their last one.
	batchPrimaryDied = "primary_died"
	// batchInherited counts those that were first executed in a later view than their own.
	batchInherited = "inherited"
	// batchRepeats counts their requests that had been executed before.
	batchRepeats = "repeats"
)

var batchNames = []string{
	batchPrepared, batchExecuted, batchReplayed, batchRepaired, batchPrimaryDied, batchInherited,
	batchRepeats,
}

// batches is what the coverage needs to know about a group's shared ops.
type batches struct {
	// newest is the highest shared op that each view has prepared.
	newest map[wire.View]wire.Op
	// done is the highest op that each process has executed in any boot.
	done [processesMax]wire.Op
}

// sent counts a shared op when its primary first sends it.
func (b *batches) sent(r *Result, w *groupRecord, p *wire.Prepare) {
	h := &p.Header
	if h.Operation != wire.OperationBatch {
		return
	}
	if _, again := w.prepared[viewOp{h.View, h.Op}]; again {
		return
	}
	if b.newest == nil {
		b.newest = map[wire.View]wire.Op{}
	}
	b.newest[h.View] = max(b.newest[h.View], h.Op)
	r.Batches[batchPrepared]++
}

// repaired counts a shared op that is sent as a repair.
func (b *batches) repaired(r *Result, p *wire.Prepare) {
	if p.Header.Operation == wire.OperationBatch {
		r.Batches[batchRepaired]++
	}
}

// executedBatch counts the execution of a shared op.
func (c *checker) executedBatch(
	p *process, w *groupRecord, h *wire.PrepareHeader, answers []clienttable.Answer,
) {
	seen, counts := w.batches.done[p.ID] >= h.Op, c.s.result.Batches
	w.batches.done[p.ID] = max(w.batches.done[p.ID], h.Op)
	if h.Operation != wire.OperationBatch {
		return
	}
	if seen {
		counts[batchReplayed]++
	}
	if h.Op <= w.last() {
		return
	}
	counts[batchExecuted]++
	if current := p.latestView(h.Group); current > h.View {
		counts[batchInherited]++
	}
	for i := range answers {
		if a := &answers[i]; a.Kind == clienttable.Replied && a.Op != h.Op {
			counts[batchRepeats]++
		}
	}
}

// latestView returns a process's view in a group, or 0 while that group's host is booting.
func (p *process) latestView(group wire.GroupID) wire.View {
	if !p.has(group) {
		return 0
	}
	return p.state(group).View
}

// noteCrash counts the groups in which a crashing primary leaves a shared op unexecuted.
func (c *checker) noteCrash(p *process) {
	for _, h := range p.hosts {
		w, standing := c.groups[h.Group()], h.Standing()
		if standing.Leads && w.batches.newest[standing.View] > w.last() {
			c.s.result.Batches[batchPrimaryDied]++
		}
	}
}

// drawLimits chooses the limits of the pipeline and of batches. A short pipeline fills quickly, so
// that requests wait and then share ops. The pinned digests depend on the order of the draws.
func (p *plan) drawLimits(random random, calm bool) {
	p.limits = vsr.Limits{
		Pipeline:      random.Pick(1, 1, 2, 4, vsr.PipelineMax),
		BatchRequests: random.Pick(1, 2, 8, 64, 64),
		BatchBytes:    random.Pick(300, 1000, vsr.BatchBytesMax, vsr.BatchBytesMax),
		Queue:         random.Pick(4, 64, 256, 256),
	}
	p.gathers = random.IntN(3) > 0 || calm // The server does.
	if calm {
		p.limits = vsr.Limits{Pipeline: 4, BatchRequests: 256, Queue: 4096}
	}
}

// growClients raises the number of clients to at least the given one, since only many clients make
// large batches. It enlarges what they need too: the client table, the WAL's files, the chunks, and
// the number of keys, so that the histories can still be decided.
func (p *plan) growClients(clients int) {
	s := &p.shape
	if clients <= s.clients {
		return
	}
	s.clients, s.capacity, s.keys = clients, max(s.capacity, clients), s.keys+clients/6
	s.logFileBytes, s.chunkBytes = max(s.logFileBytes, 128<<10), max(s.chunkBytes, 4000)
	p.limits.BatchRequests = max(p.limits.BatchRequests, 4)
	p.limits.BatchBytes = max(p.limits.BatchBytes, 4000)
}

func (p *plan) describeLimits() string {
	l := &p.limits
	return fmt.Sprintf("pipeline=%d queue=%d batch<=%d,%d gather=%t", l.Pipeline, l.Queue,
		l.BatchRequests, l.BatchBytes, p.gathers)
}
