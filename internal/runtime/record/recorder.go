package record

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/traces"
)

// Group is the group ID that [Recorder.Record] gives to every event.
const Group = "0"

// Options chooses which detailed events are recorded.
type Options struct {
	// Refusals also records why inputs were refused. Such events are frequent.
	Refusals bool
}

// Recorder writes the events of a group's replicas to one trace. It is not safe for concurrent
// use.
type Recorder struct {
	to      *traces.Writer
	options Options
	err     error
}

// New returns a recorder that writes to a trace. The trace's header, such as that of [Header], must
// have been written already. The caller closes the writer.
func New(to *traces.Writer, options Options) *Recorder {
	return &Recorder{to: to, options: options}
}

// Header returns the header for a simulator's trace, which has one metadata group with the
// durability "persisted". spec is the hash of the specification's modules against which the trace
// is to be checked.
func Header(seed uint64, replicas int, spec string) traces.Header {
	quorums := vsr.QuorumsOf(replicas)
	return traces.Header{
		Source: traces.SourceSim, Replicas: replicas,
		Quorum: traces.Quorum{
			Replication: quorums.Replication, ViewChange: quorums.ViewChange, Nack: quorums.Nack,
		},
		Seed: seed, Spec: spec, CommitDrivers: traces.CommitDriversWalk,
		Groups: []traces.Group{{ID: Group, Plane: "metadata", Durability: "persisted"}},
	}
}

// NodeHeader returns the header for the trace of one process, which records each of its groups
// under the group's number. With several replicas, the trace orders only the events of its own
// replica. replicas counts the voters of epoch 0, and is 0 if that epoch is retired.
func NodeHeader(replicas int, spec string) traces.Header {
	h := Header(0, replicas, spec)
	h.Source, h.Groups, h.Checkpoints, h.EarlyPrepare = traces.SourceNode, nil, true, true
	if replicas == 0 {
		h.Version, h.Quorum = traces.VersionEpochs, traces.Quorum{}
	}
	if replicas != 1 {
		h.Order = traces.OrderReplica
	}
	return h
}

// Record writes one event of a replica, unless the options leave it out. A write error is kept for
// [Recorder.Err], because the core could not handle it.
func (r *Recorder) Record(replica int, e vsr.Event) { r.RecordOf(Group, replica, e) }

// RecordOf writes one event of a replica of a group, as [Recorder.Record] does.
func (r *Recorder) RecordOf(group string, replica int, e vsr.Event) {
	if r.err != nil || e.Action == vsr.EventRefuse && !r.options.Refusals {
		return
	}
	event := Event(replica, e)
	event.Group = group
	r.RecordEvent(event)
}

// RecordEvent writes an event of a trace. It need not come from a core; see [Fault].
func (r *Recorder) RecordEvent(e traces.Event) {
	if r.err != nil {
		return
	}
	if err := r.to.Write(e); err != nil {
		r.err = fmt.Errorf("record %s of replica %d: %w", e.Action, e.Replica, err)
	}
}

// EarlyPrepare returns the flag in the trace's header which says that a primary may send a prepare
// before it has stored it.
func (r *Recorder) EarlyPrepare() bool { return r.to.EarlyPrepare() }

// Err returns the error that stopped the recording, or nil.
func (r *Recorder) Err() error { return r.err }
