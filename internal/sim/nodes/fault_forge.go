package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
)

// A forgery is a valid frame from another history, such as a forgotten replica of an earlier
// cluster with the same name would send. VSR does not tolerate Byzantine faults in general. But a
// message that contradicts what its receiver holds must change nothing there (R20).

// otherHistory is a checksum that no prepare of a run has.
var otherHistory = wire.ChecksumOf([]byte("another history"))

// forgedCommands lists the kinds of message that are forged.
var forgedCommands = []wire.Command{
	wire.CommandPrepare, wire.CommandPrepareOK, wire.CommandCommit, wire.CommandStartView,
	wire.CommandConfirmViewOK, wire.CommandCheckpointChunk,
}

// forgedOverrun counts the chunks that were forged to end beyond their checkpoint.
const forgedOverrun = "chunk_beyond_total"

// forge may give a host a forgery of a message, just before the real one arrives.
func (p *process) forge(h *replica.Host, of *testbed.Packet, m wire.Message) {
	s := p.s
	chunk, isChunk := m.(*wire.CheckpointChunk)
	isChunk = isChunk && !chunk.IsOffer()
	if isChunk && s.result.Forgeries[forgedOverrun] == 0 { // No host sees it, so any run may try.
		s.checkOverrunRefused(*chunk)
	}
	if !s.possible(s.plan.rates.Forge) {
		return
	}
	before := h.Standing()
	if before.Status != vsr.StatusNormal || m.InView() != before.View ||
		!s.due(s.random.timing, "forge", of.Site(), s.plan.rates.Forge, 1000) {
		return
	}
	if isChunk {
		p.sendCorruptChunk(h, *chunk)
	}
	forged := s.forgeryOf(m, &before)
	if forged == nil || h.InTransition() { // The host would handle it later, in another state.
		return
	}
	s.result.Injected["forge"]++
	s.result.Forgeries[forged.Command().String()]++
	p.checkIgnored(h, forged)
}

// forgeLateAnswer runs after a wiped replica has abstained from the view of m. It gives the replica
// an answer to its probe from the view before. The replica must not ask its peers to confirm that
// view, because it could then acknowledge ops which its blank vote has hidden (R16).
func (p *process) forgeLateAnswer(m wire.Message) {
	s, group, view := p.s, m.GroupID(), m.InView()-1
	primary := wire.ReplicaID(uint64(view) % uint64(len(s.processes)))
	if !s.possible(s.plan.rates.Forge) || !p.has(group) || int(primary) == p.ID {
		return
	}
	h := p.hostOf(group)
	p.run(h, func() {})
	frames := s.result.Frames
	p.checkIgnored(h, &wire.StartView{
		Cluster: ClusterID, Group: group, View: view, Replica: primary,
		Incarnation: p.storageOptions().Incarnation,
	})
	if s.result.Frames > frames {
		s.fail(FailPromise, "process %d, group %d: considers view %d after it has abstained from "+
			"the next (R16)", p.ID, group, view)
	}
}

// checkOverrunRefused requires that the codec refuses a chunk that ends one byte beyond its
// checkpoint, although its checksums are valid. A host would write out of bounds (R20, R21).
func (s *simulation) checkOverrunRefused(m wire.CheckpointChunk) {
	m.Offset = m.Total - uint64(len(m.Data)) + 1
	s.result.Forgeries[forgedOverrun]++
	if _, err := testbed.Encode(&m).Decode(); err == nil {
		s.fail(FailCorruption, "for a checkpoint of %d bytes, a chunk of %d at offset %d was "+
			"accepted", m.Total, len(m.Data), m.Offset)
	}
}

// sendCorruptChunk gives a host the first chunk of a snapshot with a flipped bit, ahead of the real
// chunk. The host must refuse that checkpoint and fetch it again (R21).
func (p *process) sendCorruptChunk(h *replica.Host, m wire.CheckpointChunk) {
	if m.Offset == 0 && m.Segment == 0 && len(m.Data) > 0 {
		m.Data = slices.Clone(m.Data)
		m.Data[p.s.random.timing.IntN(len(m.Data))] ^= 1
		p.run(h, func() { h.Receive(&m) })
	}
}

// checkIgnored delivers a forgery, and requires that the host neither changes its state nor answers
// a client.
func (p *process) checkIgnored(h *replica.Host, forged wire.Message) {
	p.run(h, func() {}) // Finish pending executions, which would look like an effect of the forgery.
	if !p.Up {
		return
	}
	s, before, replies := p.s, h.Standing(), h.Counters().Replies
	lawless := s.expectsForks
	s.expectsForks = true
	p.run(h, func() { h.Receive(forged) })
	s.expectsForks = lawless
	if after := h.Standing(); p.Up && (after != before || h.Counters().Replies != replies) {
		s.fail(FailCorruption, "process %d, group %d: acts on a %s of another history", p.ID, h.Group(),
			forged.Command())
	}
}

// mayForgeNext reports whether a backup would recognize a forgery of the op after m.
//
// Behind a gap it cannot check the parent yet. If it has no memory to keep that prepare, it asks
// for the op until the op arrives or the view ends. A real primary stores each op that it has sent,
// or leaves its view (R23). So a forgery behind a gap needs an op that the primary has.
func (s *simulation) mayForgeNext(m *wire.Prepare, at *vsr.Standing) bool {
	primary, group := s.processes[at.Primary], m.GroupID()
	return m.Header.Op <= at.Head || !primary.Up || !primary.has(group) ||
		m.Header.Op < primary.hostOf(group).Standing().Head
}

// forgeryOf returns a forgery of a message that a replica in the given state can recognize, or nil.
func (s *simulation) forgeryOf(m wire.Message, at *vsr.Standing) wire.Message {
	switch m := m.(type) { //nolint:gochecksumtype // No replica could recognize other forgeries.
	case *wire.Prepare: // This op or the next, with a wrong parent (R8).
		forged := *m
		if s.random.timing.IntN(2) == 1 && s.mayForgeNext(m, at) {
			forged.Header.Op++
		}
		forged.Header.Parent = otherHistory
		forged.Header.Commit = min(m.Header.Commit, at.CommitMax) // A backup cannot check that number.
		forged.Seal()
		return &forged
	case *wire.PrepareOK:
		if at.Leads && s.random.timing.Chance(1, 2) {
			return &wire.Commit{
				Cluster: m.Cluster, Group: m.Group, View: m.View, Replica: m.Replica, Commit: at.Head + 1,
			}
		}
		forged := *m
		forged.PrepareChecksum, forged.Commit = otherHistory, 0
		return &forged
	case *wire.Commit: // A later view of this primary, whose log lacks executed ops (R11).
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
