package client

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	lin "github.com/viewstamp/viewstamp/linearizability/history"
)

// A linearizability checker needs a history: each call with its result and the times of both. A
// Recorder collects that history from real clients.

// Recorder records clients' calls and results as histories for "viewstamp lin check". It keeps one
// history for each model: partition for messages, offsets for consumers, and metadata for the names
// of streams. Clients that share a recorder share its histories. The zero Recorder is ready for
// use, and a nil one records nothing.
//
// An operation with an unknown outcome is recorded as open: it has a call but no return. A failure
// without effect is left out.
type Recorder struct {
	mu    sync.Mutex
	start time.Time
	// A history gives each operation a process, which runs one operation at a time. free lists the
	// idle process numbers, and next is the first unused one.
	free      []int
	next      int
	id        uint64
	histories map[lin.Model][]lin.Operation
}

// History returns the operations recorded so far for a model: partition, offsets or metadata.
func (r *Recorder) History(model lin.Model) *lin.History {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := &lin.History{Model: model, Unit: lin.Nanoseconds}
	h.Operations = append(h.Operations, r.histories[model]...)
	return h
}

// begin records the call of an operation, and assigns it an idle process. A local poll always gets
// a new process; see [Recorder.end].
func (r *Recorder) begin(o lin.Operation) lin.Operation {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.start.IsZero() {
		r.start, r.histories = time.Now(), make(map[lin.Model][]lin.Operation)
	}
	if n := len(r.free); n > 0 && o.Input.Level == lin.LevelLinearizable {
		o.Client, r.free = r.free[n-1], r.free[:n-1]
	} else {
		o.Client = r.next
		r.next++
	}
	r.id++
	o.ID, o.Call = r.id, time.Since(r.start).Nanoseconds()
	return o
}

// end records the result. The process is not reused after an unknown outcome, because its operation
// never returns. Nor is it reused after a local poll. A local poll reads one node's state and may
// be stale, so the checker must not order it with other polls of one process.
func (r *Recorder) end(model lin.Model, o lin.Operation, v Verdict) {
	r.mu.Lock()
	defer r.mu.Unlock()
	o.Return = time.Since(r.start).Nanoseconds()
	if v != Unknown && o.Input.Level == lin.LevelLinearizable {
		r.free = append(r.free, o.Client)
	}
	switch v {
	case Failed:
		return
	case Unknown:
		o.Open, o.Return, o.Output = true, 0, lin.Output{}
	case Succeeded:
	}
	r.histories[model] = append(r.histories[model], o)
}

func verdictOf(err error) Verdict {
	o, ok := outcomeOf(err)
	switch {
	case err == nil:
		return Succeeded
	case ok:
		return o.Verdict
	}
	return Unknown // Such as a reply that cannot be read.
}

// rejectedAs reports whether the state machine rejected the request with one of the statuses. Such
// a rejection is a result that the checker can verify.
func rejectedAs(err error, statuses ...protocol.Status) bool {
	o, ok := outcomeOf(err)
	return ok && o.Rejected && slices.Contains(statuses, o.Status)
}

func number(n uint64) lin.Number { return lin.Int(int64(min(n, math.MaxInt64))) }

// create records the creation of a stream, which do carries out. A refusal because the name exists
// counts as a result.
func (r *Recorder) create(name string, do func() (uint32, error)) error {
	if r == nil {
		_, err := do()
		return err
	}
	o := r.begin(lin.Operation{Kind: lin.Create, Input: lin.Input{Value: lin.Text(name)}})
	id, err := do()
	verdict := verdictOf(err)
	switch {
	case err == nil:
		o.Output.Number = number(uint64(id))
	case rejectedAs(err, protocol.StatusStreamExists):
		verdict = Succeeded
	}
	r.end(lin.Metadata, o, verdict)
	return err
}

// remove records the deletion of a stream by name, which do carries out. A refusal because there is
// no such stream counts as a result.
func (r *Recorder) remove(stream protocol.Identifier, do func() error) error {
	if r == nil || stream.Kind != protocol.ByName {
		return do()
	}
	o := r.begin(lin.Operation{Kind: lin.Delete, Input: lin.Input{Value: lin.Text(stream.Name)}})
	err := do()
	verdict := verdictOf(err)
	o.Output.OK = err == nil
	if rejectedAs(err, protocol.StatusStreamNameNotFound) {
		verdict = Succeeded
	}
	r.end(lin.Metadata, o, verdict)
	return err
}

// lookup records a linearizable lookup by name. The model has no other lookups.
func (r *Recorder) lookup(
	stream protocol.Identifier, level Level, do func() (uint32, bool, error),
) error {
	if r == nil || level != Linearizable || stream.Kind != protocol.ByName {
		_, _, err := do()
		return err
	}
	o := r.begin(lin.Operation{Kind: lin.Lookup, Input: lin.Input{Value: lin.Text(stream.Name)}})
	id, found, err := do()
	if err == nil && found {
		o.Output.Number = number(uint64(id))
	}
	r.end(lin.Metadata, o, verdictOf(err))
	return err
}

// key names a partition in a history. It is also the prefix of the keys of that partition's
// consumer offsets.
func (at route) key() string {
	return fmt.Sprintf("%s/%s/%d", at.stream, at.topic, at.partition)
}
