package nodes

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A transfer of 200 KB in chunks of 100 bytes takes 50,000 ticks, and most recoveries take a few
// hundred. No limit on the whole time suits both. A phase therefore fails when nothing has advanced
// for a while. Four things count as an advance:
//   - a client gets one of the answers that the phase requires;
//   - a replica receives a prepare or a chunk that it has not been sent in this phase;
//   - a replica stores a repaired body that it has not stored in this phase;
//   - the operator completes a step of a change of members.
//
// A transfer that starts again and again brings nothing new, so it fails the run.

// phaseTicksMax limits a phase that keeps advancing, for example because its log grows forever.
const phaseTicksMax = 200_000

// progress records when the current phase has last advanced.
type progress struct {
	// began is the first tick of the phase.
	began int
	// advanced is the tick of the last advance.
	advanced int
	// memberVersion is the version of the member list at the last check.
	memberVersion int
	// received has the pieces that have arrived or were stored.
	received map[piece]bool
}

// piece is a repaired prepare or a chunk of a checkpoint, at one process.
type piece struct {
	process         int
	group           wire.GroupID
	command         wire.Command
	op              wire.PrepareID
	segment, offset uint64
	stored          bool
}

// beginPhase starts the clock of a phase that must make progress.
func (s *simulation) beginPhase() {
	s.progress = progress{
		began: s.schedule.Now, advanced: s.schedule.Now, memberVersion: s.memberVersion(),
		received: map[piece]bool{},
	}
}

// noteAnswer counts an answer to a request that began after the faults healed.
func (c *client) noteAnswer() {
	if !c.begunHealed {
		return
	}
	if c.answered < healedRequests {
		c.s.progress.advanced = c.s.schedule.Now
	}
	c.answered++
}

// notePiece counts a message as an advance if it is a new piece of a repair or a transfer.
func (p *process) notePiece(m wire.Message) {
	s, key := p.s, piece{process: p.ID, group: m.GroupID(), command: m.Command()}
	switch m := m.(type) { //nolint:gochecksumtype // No other message is a piece.
	case *wire.RepairPrepare:
		key.op = m.Prepare.Header.ID()
	case *wire.CheckpointChunk:
		key.op, key.segment, key.offset = m.Checkpoint, m.Segment, m.Offset
	default:
		return
	}
	s.advanceBy(key)
}

// noteStored counts an event as an advance if it stores a new body. A small WAL refuses the bodies
// of a long hole until all headers have arrived, so repair fetches those prepares a second time.
func (p *process) noteStored(group wire.GroupID, e *vsr.Event) {
	if e.Action == vsr.ActionRepairPrepare {
		id := wire.PrepareID{Op: e.Op, Checksum: e.Checksum}
		p.s.advanceBy(piece{process: p.ID, group: group, op: id, stored: true})
	}
}

// advanceBy counts each piece once in a phase.
func (s *simulation) advanceBy(key piece) {
	if s.healed && !s.progress.received[key] {
		s.progress.received[key], s.progress.advanced = true, s.schedule.Now
	}
}

// memberVersion returns the version of the newest member list.
func (s *simulation) memberVersion() int {
	if s.operator == nil {
		return 0
	}
	return int(s.operator.Members().Version)
}

// overdue describes how the phase has run out of time, or returns "". It may stand still for
// patience ticks.
func (s *simulation) overdue(patience int) string {
	p, now := &s.progress, s.schedule.Now
	if version := s.memberVersion(); version != p.memberVersion {
		p.memberVersion, p.advanced = version, now
	}
	if now-p.advanced < patience && now-p.began < phaseTicksMax {
		return ""
	}
	return fmt.Sprintf("%d ticks, the last %d without progress,", now-p.began, now-p.advanced)
}
