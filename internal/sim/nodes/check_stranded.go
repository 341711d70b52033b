package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
)

// Under the replicated policy, nodes 0 and 2 commit op 26, and node 3 stores a later header which
// says so. Node 2 then loses its copy with its page cache, and node 0 loses its copy by corruption
// or with its disk. Each fault alone is allowed. Together they leave no copy of an op that the
// group knows to be committed. The group is stranded: it must start no view until an operator gives
// that op up.
//
// The simulator does not avoid this case. Such a run ends at the stall, and its history is checked.

// strandedName counts such runs. It is also the kind of the failure that ends their phases, until
// acceptStranding removes it.
const strandedName = "stranded"

// noteStruck records the prepares in those batches of the WAL that a fault destroys or corrupts.
func (p *process) noteStruck(strikes func(walread.Place) bool) {
	for i := range p.wal.live {
		if b := &p.wal.live[i]; strikes(b.At) {
			for _, x := range b.Records {
				p.s.check.groups[x.Group].struck[x.Identity] = true
			}
		}
	}
}

// stall ends a run whose cluster has not recovered.
func (s *simulation) stall(format string, args ...any) {
	kind := FailStalled
	for group := range s.check.groups {
		if s.isStranded(wire.GroupID(group)) {
			kind = strandedName
		}
	}
	s.fail(kind, format, args...)
}

// isStranded reports whether a group has no primary, and a power loss and damage to a disk have
// taken all copies of an executed op.
func (s *simulation) isStranded(group wire.GroupID) bool {
	leads := func(p *process) bool { return p.has(group) && p.state(group).Leads }
	if s.gone(group) || slices.ContainsFunc(s.processes, leads) {
		return false
	}
	w := s.check.groups[group]
	for i, op := range w.log {
		id := wire.PrepareID{Op: w.skipped + wire.Op(i+1), Checksum: op.checksum}
		holds := func(p *process) bool { return p.mayServe(group, id) }
		if w.struck[op.checksum] && w.lostFromCache(op) && !slices.ContainsFunc(s.processes, holds) {
			return true
		}
	}
	return false
}

// mayServe reports whether a process has an op's body, or a checkpoint that covers the op. It
// assumes so if the process is down.
func (p *process) mayServe(group wire.GroupID, id wire.PrepareID) bool {
	if !p.Up || id.Op <= p.s.check.groups[group].durable[p.ID].Checkpoint.Op {
		return true
	}
	_, err := p.storage.Read(group, id)
	return err == nil
}

// acceptStranding reports whether the run has ended with a stranded group, which is no failure.
func (s *simulation) acceptStranding() bool {
	r := s.result
	if r.Failure == nil || r.Failure.Kind != strandedName {
		return false
	}
	r.Failure = nil
	r.Ruins[strandedName]++
	return true
}
