package replica

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
)

// The core decides which op to execute next, but knows neither its body nor the state machine. The
// host fetches the body, passes each request through the client table so that a retry executes only
// once (R18), and reports the results to the core.

// prepared caches prepares that are about to be stored. A primary also records their requests as in
// flight.
func (h *Host) prepared(prepares []vsr.StorePrepare) {
	summary := h.core.Standing()
	h.noteView(summary.View)
	if !h.storage.hasOps.Load() { // A load is cheaper than a store that all shards would share.
		h.storage.hasOps.Store(true)
	}
	for _, p := range prepares {
		h.bodies.add(p.Prepare)
		h.counters.LoggedBytes += uint64(p.Prepare.Header.Size)
		if summary.Leads && !p.Fill && p.Prepare.Header.View == summary.View {
			h.markInFlight(p.Prepare)
		}
	}
}

// noteView forgets the requests in flight when the view changes, because the new log may lack them.
// Forgetting too much is safe: the client table detects a duplicate when it executes (R18).
func (h *Host) noteView(view wire.View) {
	if h.view != view {
		h.view = view
		h.preflight.Reset()
	}
}

func (h *Host) markInFlight(p *wire.Prepare) {
	err := wire.EachRequest(p, func(q *wire.Prepare) {
		h.preflight.Prepared(q.Header.Op, statemachine.MessageOf(&q.Header))
	})
	if err != nil {
		panic(fmt.Sprintf("replica: a prepare of this host: %v", err)) // The core built it.
	}
}

// answerBytes is the space reserved for each answer of a request batch. Most are shorter.
const answerBytes = 96

// execute runs the oldest op that the core has handed out. It returns the size of the op's body as
// a measure of the work done, or 0 if the state machine has not run in this call. If the op cannot
// be read, it reports that to the core, which repairs the op (R6). The op stays queued while its
// body is being read, or while a streaming state machine, which runs on its own goroutine, has yet
// to apply it. Such a machine may also decline the op, if it needs a peer's checkpoint first.
func (h *Host) execute() (bodyBytes int) {
	id := h.executes[0]
	if id.Op == h.stream.declined {
		h.executes = slices.Delete(h.executes, 0, 1)
		h.inputs = append(h.inputs, vsr.Declined{ID: id})
		return 0
	}
	next, available := h.nextBody(id)
	if !available || h.awaitsMachine(next) {
		return 0
	}
	h.executes = slices.Delete(h.executes, 0, 1) // in place: the core hands out one at a time
	if next.err != nil {
		h.noteUnreadable(next)
		h.inputs = append(h.inputs, vsr.NotExecuted{ID: id})
		return 0
	}
	p := next.prepare
	done := vsr.Executed{ID: id}
	h.answers = h.answers[:0]
	bytes := h.encoded[:0] // The encoded answers of a batch, back to back.
	batch := p.Header.Operation == wire.OperationBatch
	// A backup sends no replies, so it skips encoding a batch's answers. That is safe, because the
	// core gets this result before the replica can become primary.
	summary := h.core.Standing()
	noReplies := batch && summary.Status == vsr.StatusNormal && !summary.Leads
	if n := wire.RequestsOf(p); batch && !noReplies {
		h.results = slices.Grow(h.results[:0], n) // The core is done with the previous results.
		h.encoded = slices.Grow(bytes, n*answerBytes)
		done.Results, bytes = h.results, h.encoded
	}
	h.sessions.Decide(p, func(q *wire.Prepare, answer clienttable.Answer) {
		h.runMutants(q, answer)
		if h.preflight.Len() > 0 {
			h.preflight.Executed(id.Op, statemachine.MessageOf(&q.Header))
		}
		h.answers = append(h.answers, answer)
		if noReplies {
			return
		}
		if batch {
			start := len(bytes)
			bytes = statemachine.AppendAnswer(bytes, answer)
			done.Results = append(done.Results, vsr.ResultOf(q, bytes[start:len(bytes):len(bytes)]))
			return
		}
		done.Result = statemachine.AppendAnswer(nil, answer)
	})
	h.executeList(p)
	h.counters.Executed++
	h.counters.Requests += uint64(len(h.answers))
	if h.config.OnExecute != nil {
		h.config.OnExecute(&p.Header, h.answers)
	}
	h.inputs = append(h.inputs, done)
	h.bodies.executed(p)
	h.executed(&p.Header)
	if h.stream.machine != nil { // The machine has applied the op on its own goroutine.
		return 0
	}
	return len(p.Body)
}

// runMutants executes a request again, bypassing the client table, if a test has switched on a
// deliberate defect (a mutant) that does so. One repeats every seventh op, and the other executes
// retried requests.
func (h *Host) runMutants(p *wire.Prepare, answer clienttable.Answer) {
	defects := h.storage.options.Defects
	twice := defects.Has(DefectExecuteTwice) && p.Header.Op%7 == 0
	duplicate := answer.Kind == clienttable.Replied && answer.Op != p.Header.Op
	if twice || defects.Has(DefectNoSessions) && duplicate {
		h.sessions.Machine().Execute(p)
	}
}
