package record

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/traces"
)

// Fault returns the event of a fault that was injected into a node's disk, such as
// [traces.FaultLog].
func Fault(node int, fault string) traces.Event {
	return traces.Event{
		Replica: node, Action: traces.EventFault, Stutter: true, Args: traces.Args{Reason: fault},
		Open: []string{"status"},
	}
}

// RecordFault writes the event of [Fault].
func (r *Recorder) RecordFault(node int, fault string) { r.write(Fault(node, fault)) }

// RecordEvent writes an event that no core has emitted, such as an exact fault.
func (r *Recorder) RecordEvent(e traces.Event) { r.write(e) }

func choices(c *vsr.Choices) *traces.Choices {
	if c == nil {
		return nil
	}
	translated := &traces.Choices{
		Base: uint64(c.Base), Checkpoint: uint64(c.Checkpoint), Wiped: c.Wiped,
		Replicated: c.Policy == vsr.PolicyReplicated, Born: uint32(c.Born),
		Snapshot: hex(wire.Uint128(c.Snapshot)), Parent: hex(wire.Uint128(c.Parent)),
		Change: uint32(c.Change), Head: hex(wire.Uint128(c.Head)), LogBase: uint64(c.LogBase),
		LogView: uint32(c.LogView), Commit: uint64(c.Commit), Untrusted: c.Untrusted,
		Quorum: c.Quorum, Blank: c.Blank, Abstention: c.Abstention, Round: c.Round,
		Linearizable: c.Linearizable, Stored: names(c.Stored), Faulty: names(c.Faulty),
		Doubtful: names(c.Doubtful), Nacked: names(c.Nacked), Detached: names(c.Detached),
	}
	for voter := range c.Voters.All {
		translated.Voters = append(translated.Voters, int(voter))
	}
	for _, op := range c.Open {
		translated.Open = append(translated.Open, uint64(op))
	}
	return translated
}

func names(checksums []wire.Checksum) (texts []string) {
	for _, checksum := range checksums {
		texts = append(texts, hex(wire.Uint128(checksum)))
	}
	return texts
}
