package nodes

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// faultLimits decides which processes may lose data that they have acknowledged.
//
// The protocol guarantees nothing if a whole replication quorum loses the same op. So for each op,
// one process fewer than that quorum may lose it: one of three, or two of five. Most runs choose
// those processes for each era, as victims that may lose anything. A scattered run has no victims.
// There the first processes that corruption hits at an op become faulty for that op.
//
// Kills, power losses, torn writes, full disks and failed operations may hit every process. Under
// the replicated policy a power loss can take acknowledged ops, and the specification then judges
// whether the group may go on without them (check_loss.go).
type faultLimits struct {
	// victims marks the processes that may lose anything.
	victims [processesMax]bool
	// faulty lists the processes that have lost each op. It is nil unless the run is scattered.
	faulty map[groupOp][]int
	// formerVictims marks the processes that were victims in an earlier era, and have recovered.
	formerVictims [processesMax]bool
}

// groupOp is an op of one group.
type groupOp struct {
	// group is the group.
	group wire.GroupID
	// op is an op of its log, or logViewOp.
	op wire.Op
}

// logViewOp, as the op of a groupOp, stands for the group's state records, which hold its log view.
const logViewOp = 0

// groupOpOf returns the op that a process loses if it loses a record.
func groupOpOf(x walread.Record) groupOp {
	if x.Kind == wal.KindState {
		return groupOp{x.Group, logViewOp}
	}
	return groupOp{x.Group, x.Op}
}

// drawFaultLimits chooses the victims of the first era.
func drawFaultLimits(r random, replicas int) (a faultLimits) {
	for _, p := range r.Perm(replicas)[:vsr.QuorumsOf(replicas).Replication-1] {
		a.victims[p] = true
	}
	return a
}

// mayHaveLost reports whether a fault has struck a process that is a victim, or has been one.
func (a *faultLimits) mayHaveLost(p *process) bool {
	return (a.victims[p.ID] || a.formerVictims[p.ID]) && p.wasStruck()
}

// wasStruck reports whether a fault has damaged or replaced a disk of the process.
func (p *process) wasStruck() bool { return p.corrupted || p.replaced || p.disks > 1 }

// mayLose reports whether a process may lose acknowledged data, by corruption or by a lost or
// misdirected write.
func (a *faultLimits) mayLose(p *process) bool { return a.victims[p.ID] }

// mayLack reports whether a fault may have removed an op from a process's disk. A victim has no
// excuse until a fault has really struck it.
func (a *faultLimits) mayLack(p *process, group wire.GroupID, op wire.Op) bool {
	isVictim := a.victims[p.ID] ||
		a.formerVictims[p.ID] && op <= p.s.check.groups[group].excusedThrough[p.ID]
	return isVictim && p.wasStruck() || slices.Contains(a.faulty[groupOp{group, op}], p.ID)
}

// tryGrant makes a process faulty for the ops of all the given records, and reports whether it
// could. It refuses if one of those ops has too many faulty processes already. It also refuses an
// uncommitted op, which may have no other copy, so that only an operator could resolve its loss.
func (a *faultLimits) tryGrant(p *process, records []walread.Record) bool {
	tolerated := vsr.QuorumsOf(len(p.s.processes)).Replication - 1
	if a.faulty == nil || tolerated == 0 {
		return false
	}
	var more []groupOp
	for _, x := range records {
		switch at := groupOpOf(x); {
		case a.mayLack(p, at.group, at.op), slices.Contains(more, at):
		case len(a.faulty[at]) >= tolerated, at.op > p.s.check.groups[at.group].last():
			return false
		default:
			more = append(more, at)
		}
	}
	for _, at := range more {
		a.faulty[at] = append(a.faulty[at], p.ID)
	}
	return true
}

// MayLosePower implements testbed.Process. A process may not lose its unsynced writes while its
// disk hides a lost write. Until a later batch is synced, no recovery could tell the gap from the
// end of the log.
func (p *process) MayLosePower() bool { return !p.hidesLostWrite() && p.mayBecomeUntrusted() }

// mayLoseDisk reports whether a process may lose its whole disk. A wiped replica joins no quorum
// until the others have started a view (R16). That needs at least three voters.
func (a *faultLimits) mayLoseDisk(p *process) bool {
	return a.mayLose(p) && p.s.fewestVoters() > 2 && p.mayMissVote(1)
}

// mayBecomeUntrusted reports whether a fault may make a process's log untrusted, without taking
// away the progress that the run requires.
func (p *process) mayBecomeUntrusted() bool { return p.replaced || p.mayMissVote(0) }

// mayCorrupt reports whether a process's log may be corrupted. That is stricter than
// mayBecomeUntrusted, because the log may hold the only copy of an op.
func (p *process) mayCorrupt() bool {
	before := p.unrepairedLog
	p.unrepairedLog = true
	defer func() { p.unrepairedLog = before }()
	// Below feature level 2, no other log is untrusted while this disk is being replaced.
	return p.replaced && !p.s.atHighestLevel() || p.mayMissVote(0)
}

// mayMissVote reports whether the cluster can still change views if this process's vote is
// untrusted too. replaced is the number of disks that are about to be replaced.
//
// Untrusted votes make no quorum unless all replicas have voted (R15). Below feature level 2 a
// wiped replica does not abstain, so a view-change quorum of the others must then stay trusted.
// While the only copy of an op may be corrupt, a nack quorum must stay trusted (R12).
func (p *process) mayMissVote(replaced int) bool {
	missing, rotten := 1, p.unrepairedLog
	for _, other := range p.s.processes {
		rotten = rotten || other.unrepairedLog
		switch {
		case other == p:
		case other.replaced || other.wiped():
			replaced++
			missing++
		case other.mayBeUntrusted():
			missing++
		}
	}
	n := p.s.fewestVoters()
	quorums := vsr.QuorumsOf(n)
	allCanVote := replaced == 0 || p.s.atHighestLevel()
	return (allCanVote || missing <= n-quorums.ViewChange) && (!rotten || missing <= n-quorums.Nack)
}

// mayBeUntrusted reports whether a process's next vote may be untrusted, or may be unable to nack
// an op. It assumes so if the process is down, or does not host all groups yet.
func (p *process) mayBeUntrusted() bool {
	relapses := p.damage.lasting && !p.s.atHighestLevel()
	return !p.Up || p.unseenDamage || relapses || p.awaitsGroup() ||
		slices.ContainsFunc(p.hosts, (*replica.Host).Doubts)
}

// wiped reports whether some replica of the process has lost its disk and holds no current log
// (R16).
func (p *process) wiped() bool {
	return slices.ContainsFunc(p.hosts, (*replica.Host).Wiped)
}

// noteCorruption records that a fault has damaged the process's WAL.
func (p *process) noteCorruption() {
	p.unseenDamage, p.unrepairedLog = true, true
	p.noteDamagedLog()
}

// updateRecovered runs at each tick, and clears the flags of damage that the process has repaired.
// The fault limits can then allow further faults.
func (p *process) updateRecovered() {
	if p.unrepairedLog && p.Up && !p.mayBeUntrusted() {
		p.unrepairedLog = slices.ContainsFunc(p.hosts, func(h *replica.Host) bool {
			now := h.Standing()
			return now.Head != now.CommitMin
		})
	}
	if p.replaced && len(p.hosts) > 0 {
		p.replaced = p.oldCopy.isPutBack || p.rejoining || p.wiped() || p.damage.segments ||
			p.awaitsGroup()
	}
}

// describe returns where synced data may be lost in the first era, for Result.Features.
func (a *faultLimits) describe() string {
	var victims []string
	for i, victim := range a.victims {
		if victim {
			victims = append(victims, fmt.Sprint(i))
		}
	}
	where := "nowhere"
	if len(victims) > 0 {
		where = strings.Join(victims, ",")
	}
	if a.faulty != nil {
		where = "by_op"
	}
	return "loss:" + where
}

// hasLastingDamage reports whether the next boot may find the same damage as this one.
func hasLastingDamage(r wal.Report) bool {
	misdirected := func(d wal.Discard) bool { return d.Reason == wal.Misdirected }
	return r.Gap > 0 || slices.ContainsFunc(r.Discarded, misdirected)
}
