package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/sim/nodes/internal/walread"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/traces"
)

// Rot at all processes, each at other ops. No log is whole then, and no op is lost (R12, R14).

const (
	rotScattered = "rot_scattered"
	// scatterTries is how many ops the atlas is asked for until one rots; the last is logViewOp.
	scatterTries = 4
)

// scatter gives a run an atlas that goes by op, and several ops under way at a time.
func (p *plan) scatter(random random) {
	think := p.shape.thinkTicks
	p.hasten(random, 2)
	p.shape.thinkTicks, p.shape.RestartTicks = 4*think, 20
	p.shape.clients, p.limits.Pipeline = max(p.shape.clients, 6), max(p.limits.Pipeline, 4)
	p.atlas.victims, p.atlas.faulty = [processesMax]bool{}, map[groupOp][]int{}
	p.shape.checkpointOps = random.Pick(4, 8, p.shape.checkpointOps)
	p.rates.LeaveView = max(p.rates.LeaveView, 20) // A log view must be there to be lost.
	p.rates.RotScattered = 10 << random.Between(0, 2)
}

// scatterRot lets records of a group rot at each process. It prefers the moments at which ops are
// committed and no prepare says so yet, and then those ops. Mostly all processes die at once, so
// that no trusted log is left.
func (s *simulation) scatterRot() {
	chance, rate := s.chances.decay, s.plan.rates.RotScattered
	if !s.possible(rate) {
		return
	}
	group := wire.GroupID(chance.IntN(len(s.check.groups)))
	w := s.check.groups[group]
	committed := wire.Op(len(w.log))
	unsaid := int(committed - min(committed, w.said))
	// Who has a checkpoint of such an op may be the last to know of it, and loses its log view.
	knows := func(p *process) bool { return w.durable[p.ID].Checkpoint.Op > w.said }
	if slices.ContainsFunc(s.processes, knows) {
		rate *= 64
	}
	if committed == w.scattered ||
		!s.due(chance, rotScattered, site{}, rate*(1+4*min(unsaid, 4)), 10_000) {
		return
	}
	w.scattered = committed
	all, span := chance.Chance(7, 8), chance.Pick(unsaid, unsaid, unsaid, 4*recentMax)
	for _, i := range chance.Perm(len(s.processes)) {
		p := s.processes[i]
		for try, struck := 0, false; try < scatterTries && p.Up && !struck; try++ {
			op := committed - min(committed, wire.Op(chance.IntN(max(span, 1))))
			if try == scatterTries-1 || try == 0 && knows(p) {
				op = logViewOp
			}
			struck = p.rotOp(chance, groupOp{group, op})
		}
		if all || chance.Chance(1, 3) {
			p.Crash(false)
		}
	}
}

// rotOp lets the records of an op rot, as far as the atlas grants it, and reports whether any. Of
// state records it takes those of the newest log view.
func (p *process) rotOp(chance random, at groupOp) (struck bool) {
	view := p.s.check.groups[at.group].durable[p.ID].LogView
	for i := range p.tape.live {
		for _, x := range p.tape.live[i].Records {
			if groupOpOf(x) == at && x.Bytes > 0 && (x.Kind != wal.KindState || x.View >= view) {
				struck = p.rotRecord(chance, p.tape.live[i:], x) || struck
			}
		}
	}
	return struck
}

// rotRecord flips a bit in a record of the first of the batches, or in both its indexes, if the
// atlas grants it, and reports whether.
func (p *process) rotRecord(chance random, batches []walread.Batch, x walread.Record) bool {
	lost, resumes, kind := []walread.Record{x}, true, "scattered_prepare"
	indexes := chance.Chance(1, 4)
	if indexes || x.Kind == wal.KindState {
		lost, resumes = lostWith(batches)
		kind = "scattered_state"
	}
	if !p.s.plan.atlas.grant(p, lost) {
		return false
	}
	if !resumes { // What it wrote next might be cut too.
		p.Crash(false)
	}
	if at := batches[0].At; indexes {
		kind = "scattered_batch"
		p.rotIndexes(at)
	} else {
		p.rotAt(at.Path, x.Offset+int64(chance.IntN(int(x.Bytes))))
	}
	p.hurt.elsewhere = true
	p.recordFault(traces.FaultLog)
	p.s.result.Injected[kind]++
	p.s.result.Injected[rotScattered]++
	return true
}

// lostWith are the records that a boot may not find if the first of the batches is illegible: up to
// one that calls all before it flushed (R14). It reports whether there is such a batch.
func lostWith(batches []walread.Batch) (lost []walread.Record, resumes bool) {
	for i := range batches {
		if i > 0 && batches[i].Synced+1 == batches[i].Sequence {
			return lost, true
		}
		lost = slices.Concat(lost, batches[i].Records)
	}
	return lost, false
}
