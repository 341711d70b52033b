package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
)

// Some runs whose final restore has healed end with a second restore. The operator puts back the
// copies of a quorum, and declares none. The other processes are cut off, so the copies go on.
// Their evidence comes only when the links work again (R40).
//
// The processes then have two histories, which is beyond the fault model. The run checks only that
// no process panics, and that each copy ends held.

// The coverage rows of such a restore.
const (
	// copiesHeldLate counts the restores.
	copiesHeldLate = "copies_held_late"
	// copyGoneOn counts the copies that have logged an op before the evidence came.
	copyGoneOn = "copy_gone_on"
)

// restoreUndeclared carries out that restore, if each process gets evidence against each copy.
func (s *simulation) restoreUndeclared() {
	if voters := len(s.processes); vsr.QuorumsOf(voters).Replication == voters {
		return // No process would be left to remember anything.
	}
	for _, p := range s.processes {
		p.snapshot = volumeSnapshot{}
	}
	s.takeVolumeSnapshots()
	s.beginRound()
	if !s.tickUntil(s.remembersLaterAges) {
		return
	}
	s.endTrace()
	s.hasTwoHistories = true
	copies := s.cutToQuorum()
	for _, p := range copies {
		p.putBack(p.snapshot.disk)
		p.RestartAfter(1)
	}
	s.runRounds(2) // The first view changes after the boots fail, so allow more time.
	s.heal()
	s.runRounds(1)
	s.hasTwoHistories = false
	s.checkCopiesAreHeld(copies)
	s.result.Ruins[copiesHeldLate]++
	for _, p := range copies {
		if p.Up && p.runtime().HasGoneOn() {
			s.result.Ruins[copyGoneOn]++
		}
	}
}

// remembersLaterAges reports whether each process has a snapshot, and each other process would
// notice that snapshot.
func (s *simulation) remembersLaterAges() bool {
	return !slices.ContainsFunc(s.processes, func(p *process) bool {
		return !p.hasVolumeSnapshot() || !p.isNoticedByAll(p.snapshot.disk)
	})
}

// runRounds lets the clients send, for so many periods of lostQuorumTicks.
func (s *simulation) runRounds(rounds int) {
	for range rounds {
		s.beginRound()
		s.tickUntil(func() bool { return false })
	}
}
