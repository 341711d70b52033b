package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Ruins of the whole cluster: rot at more processes than an atlas has victims. They strike the
// first group, if that has the policy persisted, in ops that are made for it when a run has passed.

const (
	scatteredRot, lostQuorum = "scattered_rot", "lost_quorum"
	// clusterRuinOdds is of how many such runs one ends with each of the two.
	clusterRuinOdds = 8
	// lostQuorumTicks is how long replicas have to do wrong: several view changes.
	lostQuorumTicks = 400
)

// ruinCluster reports whether the run has had such an end.
func (s *simulation) ruinCluster() bool {
	ends := []func(){s.scatterRot, s.loseQuorum}
	i := s.chances.decay.IntN(clusterRuinOdds)
	if i >= len(ends) || len(s.processes) == 1 || s.replicated(0) {
		return false
	}
	s.plan.space.idleAt, s.plan.space.cutOff = 0, false
	run, blocked := s.result, vsr.OutcomeBlocked.String()
	s.result = newResult(s.options) // The figures of the run stay as they are.
	ends[i]()
	for _, p := range s.processes {
		p.collect()
	}
	run.Failure, run.Ruins = s.result.Failure, s.result.Ruins
	run.Merges[blocked] += s.result.Merges[blocked]
	s.result = run
	return true
}

// scatterRot ends all processes, and at each another op rots. Every op has good copies, so nothing
// may be lost, and all must go on (R14).
func (s *simulation) scatterRot() {
	mayBeWiped := func(p *process) bool { return p.marked && p.hurt.elsewhere } // and cannot vote
	first := wire.Op(len(s.check.groups[0].log)) + 1
	if slices.ContainsFunc(s.processes, mayBeWiped) || !s.serveAgain(len(s.processes)+1) {
		return
	}
	s.result.Ruins[scatteredRot]++
	for i, at := range s.chances.decay.Perm(len(s.processes)) {
		p := s.processes[at]
		p.rotPrepares(func(b *rawBatch, x rawRecord) {
			switch {
			case x.op != first+wire.Op(i):
			case len(b.records) == 1 && s.chances.decay.chance(1, 3):
				p.rotIndexes(b.at)
			default:
				p.rotAt(b.at.path, x.offset+int64(s.chances.decay.IntN(int(x.bytes))))
			}
		})
	}
	if s.serveAgain(1) {
		s.compareStates()
	}
}

// askAgain has a client of the first group make so many more requests, one after the other.
func (s *simulation) askAgain(requests int) {
	s.plan.shape.reads, s.clients[0].answered = 0, healedRequests-requests
}

// serveAgain is another healed phase for so many requests. It reports whether it passed.
func (s *simulation) serveAgain(requests int) bool {
	s.askAgain(requests)
	for since := s.schedule.now; s.result.Failure == nil && !s.settled(since); {
		s.tick()
	}
	return s.result.Failure == nil
}

// loseQuorum lets an op commit at no more replicas than it must, and takes it from them all; one
// keeps its header. Nobody owes progress then, but no view may begin without the op (R12, R15).
func (s *simulation) loseQuorum() {
	holders, w, c := s.cutToQuorum(), s.check.groups[0], s.clients[0]
	s.askAgain(2) // The batch of the second says that the first was flushed.
	if !s.tickUntil(func() bool { return c.answered == healedRequests-1 }) {
		return
	}
	lost, hasBody := w.acknowledged, len(c.request.Body) > 0
	if !hasBody || !s.tickUntil(func() bool { return !c.isOwed() }) {
		return
	}
	s.result.Ruins[lostQuorum]++
	// The victims are one fewer than the holders, and may have lost more than is done to them here.
	witness := slices.IndexFunc(holders, func(p *process) bool { return !s.plan.atlas.mayLose(p) })
	for i, p := range holders {
		p.rotPrepares(func(b *rawBatch, x rawRecord) {
			if i == witness && x.op == lost {
				p.rotAt(b.at.path, x.offset+x.bytes-1)
			} else if i != witness && x.op >= lost {
				p.rotIndexes(b.at)
			}
		})
	}
	s.network.healPartition()
	s.tickUntil(func() bool {
		s.check.ledWith(lost)
		return false
	})
}

// cutToQuorum lets the primary of the first group reach a replication quorum and no more, and
// returns that.
func (s *simulation) cutToQuorum() []*process {
	primary := int(s.processes[0].state(0).Primary)
	ring := slices.Concat(s.processes[primary:], s.processes[:primary])
	quorum := vsr.QuorumsOf(len(ring)).Replication
	for _, p := range ring[:quorum] {
		for _, other := range ring[quorum:] {
			s.network.blocked[p.id][other.id], s.network.blocked[other.id][p.id] = true, true
		}
	}
	return ring[:quorum]
}

// tickUntil reports whether something has come about within lostQuorumTicks, and no failure.
func (s *simulation) tickUntil(done func() bool) bool {
	for range lostQuorumTicks {
		if s.tick(); s.result.Failure != nil || done() {
			return s.result.Failure == nil
		}
	}
	return false
}

// rotPrepares makes a victim of a process and ends it; rot sees each prepare of the first group in
// its log. It boots in the next tick.
func (p *process) rotPrepares(rot func(*rawBatch, rawRecord)) {
	p.s.plan.atlas.victims[p.id] = true
	p.crash(false)
	p.rot()
	for i := range p.tape.live {
		for _, x := range p.tape.live[i].records {
			if x.kind == wal.KindPrepare && x.group == 0 {
				rot(&p.tape.live[i], x)
			}
		}
	}
	p.s.schedule.after(1, event{kind: eventRestart, process: p.id})
}

// ledWith demands that whoever leads the first group has an op in the log that was acknowledged.
func (c *checker) ledWith(op wire.Op) {
	for _, p := range c.s.processes {
		if p.up && p.state(0).Leads && p.state(0).Head < op {
			c.s.fail(FailDurability, "process %d, group 0: leads view %d without op %d, which was "+
				"acknowledged", p.id, p.state(0).View, op)
		}
	}
}
