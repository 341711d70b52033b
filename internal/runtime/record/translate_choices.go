package record

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/traces"
)

// choices translates the details that a core records with an event if vsr.Config.RecordChoices is
// set. It reuses into if that is not nil, and returns nil if c is nil.
func (t *Translator) choices(into *traces.Choices, c *vsr.Choices) *traces.Choices {
	if c == nil {
		return nil
	}
	if into == nil {
		into = new(traces.Choices)
	}
	*into = traces.Choices{
		Base: uint64(c.Base), Checkpoint: uint64(c.Checkpoint), Wiped: c.Wiped,
		Replicated: c.Policy == vsr.PolicyReplicated, Born: uint32(c.Born),
		Snapshot: t.hex(wire.Uint128(c.Snapshot)), Parent: t.hex(wire.Uint128(c.Parent)),
		Change: uint32(c.Change), Head: t.hex(wire.Uint128(c.Head)), LogBase: uint64(c.LogBase),
		LogView: uint32(c.LogView), Commit: uint64(c.Commit), Untrusted: c.Untrusted,
		Quorum: c.Quorum, Blank: c.Blank, Abstention: c.Abstention, Round: c.Round,
		Linearizable: c.Linearizable, Stored: t.names(c.Stored), Faulty: t.names(c.Faulty),
		Doubtful: t.names(c.Doubtful), Nacked: t.names(c.Nacked), Detached: t.names(c.Detached),
		Voters: nodeNumbers(c.Voters), Open: opNumbers(c.Open),
	}
	return into
}

func (t *Translator) names(checksums []wire.Checksum) []string {
	texts := slices.Grow([]string(nil), len(checksums))
	for _, checksum := range checksums {
		texts = append(texts, t.hex(wire.Uint128(checksum)))
	}
	return texts
}
