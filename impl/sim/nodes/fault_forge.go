package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/testbed"
)

// A forgery is a frame of another history, as a forgotten replica of an earlier cluster of the same
// name would send it. VSR does not survive lies in general; but what contradicts that which the
// receiver holds must change nothing there (R20).

// otherHistory is the checksum of no prepare of a run.
var otherHistory = wire.ChecksumOf([]byte("another history"))

// forgedCommands are those that there are forgeries of.
var forgedCommands = []wire.Command{
	wire.CommandPrepare, wire.CommandPrepareOK, wire.CommandCommit, wire.CommandStartView,
	wire.CommandConfirmViewOK, wire.CommandCheckpointChunk,
}

const forgedOverrun = "chunk_beyond_total"

// forge may give a host the forgery of a frame that is about to arrive.
func (p *process) forge(h *replica.Host, of *testbed.Packet, m wire.Message) {
	s := p.s
	if !s.possible(s.plan.rates.Forge) {
		return
	}
	before := h.Standing()
	if before.Status != vsr.StatusNormal || m.InView() != before.View ||
		!s.due(s.chances.moments, "forge", of.Site(), s.plan.rates.Forge, 1000) {
		return
	}
	if chunk, ok := m.(*wire.CheckpointChunk); ok && !chunk.IsOffer() {
		s.overrun(*chunk)
		p.garble(h, *chunk)
	}
	forged := s.forgeryOf(m, &before)
	if forged == nil || h.InTransition() { // The host would judge it later, in another state.
		return
	}
	s.result.Injected["forge"]++
	s.result.Forgeries[forged.Command().String()]++
	p.ignores(h, forged)
}

// overrun demands that the codec refuses a part of a checkpoint that ends one byte behind it,
// sealed as it is: a host would write there (R20, R21).
func (s *simulation) overrun(m wire.CheckpointChunk) {
	m.Offset = m.Total - uint64(len(m.Data)) + 1
	s.result.Forgeries[forgedOverrun]++
	if _, err := testbed.Encode(&m).Decode(); err == nil {
		s.fail(FailCorruption, "for a checkpoint of %d bytes, a chunk of %d at offset %d was "+
			"accepted", m.Total, len(m.Data), m.Offset)
	}
}

// garble gives a host the first part of a snapshot with a flipped bit, ahead of the true one. The
// host must refuse that checkpoint and fetch it again (R21).
func (p *process) garble(h *replica.Host, m wire.CheckpointChunk) {
	if m.Offset == 0 && m.Segment == 0 && len(m.Data) > 0 {
		m.Data = slices.Clone(m.Data)
		m.Data[p.s.chances.moments.IntN(len(m.Data))] ^= 1
		p.run(h, func() { h.Receive(&m) })
	}
}

// ignores demands that a message moves nothing at a host, and answers no client.
func (p *process) ignores(h *replica.Host, forged wire.Message) {
	if p.run(h, func() {}); !p.Up { // Executions that were throttled would run with the forgery.
		return
	}
	s, before, replies := p.s, h.Standing(), h.Counters().Replies
	lawless := s.lawless
	s.lawless = true
	p.run(h, func() { h.Receive(forged) })
	s.lawless = lawless
	if after := h.Standing(); p.Up && (after != before || h.Counters().Replies != replies) {
		s.fail(FailCorruption, "process %d, group %d: acts on a %s of another history", p.ID, h.Group(),
			forged.Command())
	}
}

// forgeryOf returns one that a replica which stands there can tell from the truth, or nil.
func (s *simulation) forgeryOf(m wire.Message, at *vsr.Standing) wire.Message {
	switch m := m.(type) { //nolint:gochecksumtype // Of the others nobody could tell.
	case *wire.Prepare: // This one, or the next, which waits for this one (R8).
		forged := *m
		forged.Header.Op += wire.Op(s.chances.moments.IntN(2))
		forged.Header.Parent = otherHistory
		forged.Header.Commit = min(m.Header.Commit, at.CommitMax) // A backup cannot check that number.
		forged.Seal()
		return &forged
	case *wire.PrepareOK:
		if at.Leads && s.chances.moments.Chance(1, 2) {
			return &wire.Commit{
				Cluster: m.Cluster, Group: m.Group, View: m.View, Replica: m.Replica, Commit: at.Head + 1,
			}
		}
		forged := *m
		forged.PrepareChecksum, forged.Commit = otherHistory, 0
		return &forged
	case *wire.Commit: // The next view of this primary, without what is executed here (R11).
		if at.Leads || at.CommitMin == 0 || s.options.Core != 0 { // Any defect turns that refusal off.
			return nil
		}
		return &wire.StartView{
			Cluster: m.Cluster, Group: m.Group, View: m.View + wire.View(len(s.processes)),
			Replica: m.Replica,
		}
	case *wire.ConfirmViewOK:
		forged := *m
		forged.Incarnation = wire.Incarnation(otherHistory)
		return &forged
	case *wire.CheckpointChunk:
		if !m.IsOffer() || at.Stop == vsr.StopTransferring {
			return nil
		}
		forged := *m
		forged.Checkpoint.Checksum = otherHistory
		return &forged
	}
	return nil
}
