package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/storage/witness"
)

// A scattered run corrupts the logs of all processes, each at different ops. No log is then
// complete, but every op survives somewhere, and the cluster must recover (R12, R14).

const (
	// rotScattered is the name of this fault.
	rotScattered = "rot_scattered"
	// scatterTries is how many ops are tried at one process until the fault limits allow a
	// corruption. The last try is for the state records.
	scatterTries = 4
)

// scatter sets up a scattered run: fault limits without victims, and several ops in flight at a
// time.
func (p *plan) scatter(random random) {
	think := p.shape.thinkTicks
	p.speedUp(random, 2)
	p.shape.thinkTicks, p.shape.RestartTicks = 4*think, 20
	p.shape.clients, p.limits.Pipeline = max(p.shape.clients, 6), max(p.limits.Pipeline, 4)
	p.faultLimits.victims, p.faultLimits.faulty = [processesMax]bool{}, map[groupOp][]int{}
	p.shape.checkpointOps = random.Pick(4, 8, p.shape.checkpointOps)
	p.rates.LeaveView = max(p.rates.LeaveView, 20) // It writes log views that can be lost.
	p.rates.RotScattered = 10 << random.Between(0, 2)
}

// scatterCorruption corrupts records of one group at each process. It prefers ops that are
// committed although no prepare says so yet, because a view change most easily drops those. Seven
// times in eight it then kills all processes, so that no trusted log is left.
func (s *simulation) scatterCorruption() {
	chance, rate := s.random.corruption, s.plan.rates.RotScattered
	if !s.possible(rate) {
		return
	}
	group := wire.GroupID(chance.IntN(len(s.check.groups)))
	w := s.check.groups[group]
	committed := w.last()
	unsaid := int(committed - min(committed, w.announcedCommit))
	// A process whose checkpoint covers such an op may be the only one that knows of the commit. It
	// loses its state records first.
	knows := func(p *process) bool { return w.durable[p.ID].Checkpoint.Op > w.announcedCommit }
	if slices.ContainsFunc(s.processes, knows) {
		rate *= 64
	}
	if committed == w.lastScatteredOp ||
		!s.due(chance, rotScattered, site{}, rate*(1+4*min(unsaid, 4)), 10_000) {
		return
	}
	w.lastScatteredOp = committed
	all, span := chance.Chance(7, 8), chance.Pick(unsaid, unsaid, unsaid, 4*recentMax)
	for _, i := range chance.Perm(len(s.processes)) {
		p := s.processes[i]
		for try, struck := 0, false; try < scatterTries && p.Up && !struck; try++ {
			op := committed - min(committed, wire.Op(chance.IntN(max(span, 1))))
			if try == scatterTries-1 || try == 0 && knows(p) {
				op = logViewOp
			}
			struck = p.corruptOp(chance, groupOp{group, op})
		}
		if all || chance.Chance(1, 3) {
			p.Crash(false)
		}
	}
}

// corruptOp corrupts the records of an op as far as the fault limits allow, and reports whether it
// hit any. For logViewOp, those are the state records of the newest log view.
func (p *process) corruptOp(chance random, at groupOp) (struck bool) {
	view := p.s.check.groups[at.group].durable[p.ID].LogView
	for i := range p.wal.live {
		for _, x := range p.wal.live[i].Records {
			if groupOpOf(x) == at && x.Bytes > 0 && (x.Kind != wal.KindState || x.View >= view) {
				struck = p.corruptRecord(chance, p.wal.live[i:], x) || struck
			}
		}
	}
	return struck
}

// corruptRecord flips a bit in a record of the first of the batches, or in both indexes of that
// batch. It reports false if the fault limits do not allow the loss.
func (p *process) corruptRecord(chance random, batches []walread.Batch, x walread.Record) bool {
	lost, resumes, kind := []walread.Record{x}, true, "scattered_prepare"
	indexes := chance.Chance(1, 4)
	if indexes || x.Kind == wal.KindState {
		lost, resumes = lostWith(batches)
		kind = "scattered_state"
	}
	if !resumes && p.hasLastWholeEnd() || !p.s.plan.faultLimits.tryGrant(p, lost) {
		return false
	}
	if !resumes { // Recovery would also truncate whatever the process wrote next.
		p.Crash(false)
		p.damage.endCut = true
	}
	if at := batches[0].At; indexes {
		kind = "scattered_batch"
		p.corruptIndexes(at)
	} else {
		p.flipBit(at.Path, x.Offset+int64(chance.IntN(int(x.Bytes))))
	}
	p.noteDamagedLog()
	p.s.result.Injected[kind]++
	p.s.result.Injected[rotScattered]++
	return true
}

// hasLastWholeEnd reports whether the WALs of all other voters may have lost their ends, and are
// not repaired yet. A cluster stops if this one loses its end too (R15), so that is no fault which
// it must survive.
func (p *process) hasLastWholeEnd() bool {
	voters := p.broker.Members().Target().Voters
	return !slices.ContainsFunc(p.s.processes, func(q *process) bool {
		keepsProof := len(q.Disk.Contents(witness.UnrepairedPath, false)) > 0
		lacksEnd := keepsProof || q.damage.endCut && !q.Up
		return q != p && voters.Has(wire.ReplicaID(q.ID)) && !lacksEnd
	})
}

// lostWith returns the records that recovery may discard if the first of the batches is unreadable.
// They reach up to the first batch that records all its predecessors as synced (R14). resumes
// reports whether there is such a batch.
func lostWith(batches []walread.Batch) (lost []walread.Record, resumes bool) {
	for i := range batches {
		if i > 0 && batches[i].Synced+1 == batches[i].Sequence {
			return lost, true
		}
		lost = slices.Concat(lost, batches[i].Records)
	}
	return lost, false
}
