package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// These kinds of final damage corrupt one op, or all state records, on more processes than the
// fault limits allow. They hit the first group after a run has passed, if its policy is persisted.
// The cluster may then stall, but it must not start a view that lacks committed ops.

const (
	// lostQuorum counts the runs that end with [simulation.loseQuorum].
	lostQuorum = "lost_quorum"
	// lostLogView counts those that end with [simulation.loseLogViews].
	lostLogView = "lost_log_view_everywhere"
	// clusterDamageOdds gives each of the two to one run in so many. The other runs keep the final
	// damage of single disks.
	clusterDamageOdds = 8
	// lostQuorumTicks is how long the replicas are watched. It is enough for several view changes.
	lostQuorumTicks = 400
)

// damageWholeCluster may damage the whole cluster, and reports whether it did.
func (s *simulation) damageWholeCluster() bool {
	var finalDamage func()
	switch i := s.random.corruption.IntN(clusterDamageOdds); {
	case len(s.processes) == 1 || s.replicated(0) || s.plan.profile == SeasonScattered:
		return false
	case s.options.Core != 0: // Any defect turns off the refusal of a log that lacks an op.
		return false
	case i == 0 && len(s.check.groups) == 1: // A lost batch would take other groups' records too.
		finalDamage = s.loseLogViews
	case i == 1:
		finalDamage = s.loseQuorum
	default:
		return false
	}
	s.expectsForks = true
	s.goOnAfterRun(finalDamage)
	return true
}

// goOnAfterRun lets the cluster run on after its run has passed. The figures of the run stay as
// they are.
func (s *simulation) goOnAfterRun(do func()) {
	s.plan.space.idleAt, s.plan.space.cutOff = 0, false
	run, blocked := s.result, vsr.OutcomeBlocked.String()
	s.result = newResult(s.options)
	do()
	for _, p := range s.processes {
		p.collect()
	}
	run.Failure, run.Ruins, run.check = s.result.Failure, s.result.Ruins, s.result.check
	run.Merges[blocked] += s.result.Merges[blocked]
	s.result = run
}

// loseQuorum commits an op on the smallest quorum, and then corrupts it on all of that quorum. One
// replica keeps its header. No view may start without the op (R12, R15).
//
// For example, of three replicas, 0 and 1 commit op 9 while 2 is cut off. Replica 0 then loses the
// op's body, and replica 1 the whole batch. Replicas 1 and 2 have no trace of op 9, but must not
// nack it together. Replica 1 may instead lose its whole disk, and abstain (R16).
func (s *simulation) loseQuorum() {
	holders, w, c := s.cutToQuorum(), s.check.groups[0], s.clients[0]
	// Send two more requests. The batch of the second records that the first was synced.
	s.plan.shape.reads, c.answered = 0, healedRequests-2
	if !s.tickUntil(func() bool { return c.answered == healedRequests-1 }) {
		return
	}
	lost, hasBody := w.acknowledged, len(c.request.Body) > 0
	if !hasBody || !s.tickUntil(func() bool { return !c.awaitsAnswers() }) {
		return
	}
	// The header must stay on a process that was no victim, because a victim may have lost it
	// earlier.
	sound := func(p *process) bool { return !s.plan.faultLimits.mayHaveLost(p) }
	witness := slices.IndexFunc(holders, sound)
	if witness < 0 {
		return
	}
	s.result.Ruins[lostQuorum]++
	wipes := len(s.processes) > 2 && s.atHighestLevel() && s.random.corruption.Chance(1, 2)
	for i, p := range holders {
		if wipes && i == (witness+1)%len(holders) {
			s.plan.faultLimits.victims[p.ID] = true
			p.Crash(false)
			p.newDisk()
			p.RestartAfter(1)
			continue
		}
		p.corruptRecords(wal.KindPrepare, func(b *walread.Batch, x walread.Record) {
			if i == witness && x.Op == lost {
				p.flipBit(b.At.Path, x.Offset+x.Bytes-1)
			} else if i != witness && x.Op >= lost {
				p.corruptIndexes(b.At)
			}
		})
	}
	s.network.EndPartition()
	s.watchPrimaries(lost)
}

// watchPrimaries runs for lostQuorumTicks, and fails the run if a view starts without an op.
func (s *simulation) watchPrimaries(op wire.Op) {
	s.tickUntil(func() bool {
		s.check.checkPrimariesHave(op)
		return false
	})
}

// loseLogViews destroys the state records on all processes, and leaves their prepares. No view may
// start without the ops that the last prepare records as committed (R14).
func (s *simulation) loseLogViews() {
	w := s.check.groups[0]
	last := wire.PrepareID{Op: wire.Op(len(w.log)), Checksum: w.log[len(w.log)-1].checksum}
	for _, p := range s.processes {
		p.corruptRecords(wal.KindState, func(b *walread.Batch, _ walread.Record) {
			p.corruptIndexes(b.At)
		})
	}
	s.tick()
	var committed wire.Op
	for _, p := range s.processes {
		if !p.Up {
			return
		}
		if prepare, err := p.storage.Read(0, last); err == nil {
			committed = prepare.Header.Commit
		}
	}
	if committed == 0 {
		return
	}
	s.result.Ruins[lostLogView]++
	for range 3 { // The first view changes after the boots fail, so allow more time.
		s.watchPrimaries(committed)
	}
}

// cutToQuorum cuts the links between the smallest replication quorum around the first group's
// primary and all other processes. It returns that quorum.
func (s *simulation) cutToQuorum() []*process {
	id := int(s.processes[0].state(0).Primary)
	primary := slices.IndexFunc(s.processes, func(p *process) bool { return p.ID == id })
	ring := slices.Concat(s.processes[primary:], s.processes[:primary])
	quorum := vsr.QuorumsOf(len(ring)).Replication
	s.network.NoticedAt = never
	for _, p := range ring[:quorum] {
		for _, other := range ring[quorum:] {
			s.network.Blocked[p.ID][other.ID], s.network.Blocked[other.ID][p.ID] = true, true
		}
	}
	return ring[:quorum]
}

// tickUntil runs until done returns true, for at most lostQuorumTicks. It reports whether that
// happened without a failure.
func (s *simulation) tickUntil(done func() bool) bool {
	for range lostQuorumTicks {
		if s.tick(); s.result.Failure != nil || done() {
			return s.result.Failure == nil
		}
	}
	return false
}

// corruptRecords makes a process a victim and kills it. It calls corrupt for each of the first
// group's records of one kind, and restarts the process at the next tick.
func (p *process) corruptRecords(kind wal.Kind, corrupt func(*walread.Batch, walread.Record)) {
	p.s.plan.faultLimits.victims[p.ID] = true
	p.Crash(false)
	p.noteCorruption()
	for i := range p.wal.live {
		for _, x := range p.wal.live[i].Records {
			if x.Kind == kind && x.Group == 0 {
				corrupt(&p.wal.live[i], x)
			}
		}
	}
	p.RestartAfter(1)
}

// checkPrimariesHave requires that every primary of the first group has an acknowledged op in its
// log.
func (c *checker) checkPrimariesHave(op wire.Op) {
	for _, p := range c.s.processes {
		if p.Up && p.state(0).Leads && p.state(0).Head < op {
			c.s.fail(FailDurability, "process %d, group 0: leads view %d without op %d, which was "+
				"acknowledged", p.ID, p.state(0).View, op)
		}
	}
}
