package nodes

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/sim/nodes/internal/walread"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/traces"
)

// atlas says where faults may go that take away what a replica acknowledged. The protocol
// promises nothing to clients if all of a replication quorum lose the same op, so at each op one
// process fewer than that may be faulty. Either these are the same at all ops, the victims, and may
// lose anything at all; or there are no victims, and they are those that rot strikes first at that
// op. What takes away only what nobody acknowledged may happen everywhere: kills, torn and unsynced
// writes, full disks, failed operations.
type atlas struct {
	victims [processesMax]bool
	// faulty are the processes that have lost a record of an op; nil in a run with victims.
	faulty map[groupOp][]int
	// everywhere says that power may be lost by all processes, even at once: no group of the
	// run is of the policy replicated, whose acknowledgements die with the power of a quorum.
	everywhere bool
}

// groupOp is an op of a group; logViewOp stands for its state records, which hold its log view.
type groupOp struct {
	group wire.GroupID
	op    wire.Op
}

const logViewOp = 0

// at is the op at which a process is faulty that loses the record.
func groupOpOf(x walread.Record) groupOp {
	if x.Kind == wal.KindState {
		return groupOp{x.Group, logViewOp}
	}
	return groupOp{x.Group, x.Op}
}

// drawAtlas lets the seed choose the victims.
func drawAtlas(r random, replicas int, replicated int) atlas {
	a := atlas{everywhere: replicated == 0}
	order := r.Perm(replicas)
	for _, p := range order[:vsr.QuorumsOf(replicas).Replication-1] {
		a.victims[p] = true
	}
	return a
}

// mayLose says whether a process may lose what it acknowledged: by rot, by a write that the
// disk drops or puts elsewhere.
func (a *atlas) mayLose(p *process) bool { return a.victims[p.ID] }

// excuses says that the disk of a process need not have an op.
func (a *atlas) excuses(p *process, group wire.GroupID, op wire.Op) bool {
	return a.victims[p.ID] || slices.Contains(a.faulty[groupOp{group, op}], p.ID)
}

// grant makes a process faulty at the ops of some records, if it may be at all of them, and reports
// whether. An op that is not committed may have no other copy, and a person would have to help.
func (a *atlas) grant(p *process, records []walread.Record) bool {
	tolerated := vsr.QuorumsOf(len(p.s.processes)).Replication - 1
	if a.faulty == nil || tolerated == 0 {
		return false
	}
	var more []groupOp
	for _, x := range records {
		switch at := groupOpOf(x); {
		case a.excuses(p, at.group, at.op), slices.Contains(more, at):
		case len(a.faulty[at]) >= tolerated, int(at.op) > len(p.s.check.groups[at.group].log):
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

// mayLosePower says whether a process may lose what it did not flush. One that the disk owes a
// write may not until later batches show the hole: nobody could tell a log that ends before the
// lost write from one that never had it.
func (a *atlas) mayLosePower(p *process) bool {
	return (a.everywhere || a.victims[p.ID]) && !p.owesWrite() && p.mayDoubt()
}

// mayLoseDisk says whether a process may lose its whole disk. A replica that has lost it takes
// no part in quorums until the others are in a view (R16), which two are not without each other.
func (a *atlas) mayLoseDisk(p *process) bool {
	return a.mayLose(p) && p.s.fewestVoters() > 2 && p.mayMissVote(1)
}

// mayDoubt reports whether the log of a process may become untrusted, by a torn write or
// corruption. Untrusted votes make no quorum unless all replicas have voted (R15). Below feature
// level 2 a wiped replica does not abstain, so a view-change quorum of the others must then stay
// trusted. While the only copy of an op may be corrupt, a nack quorum must stay trusted (R12).
func (p *process) mayDoubt() bool { return p.replaced || p.mayMissVote(0) }

// mayRot says whether the log of a process may rot, which the op of no other log may survive.
func (p *process) mayRot() bool {
	before := p.rotten
	p.rotten = true
	defer func() { p.rotten = before }()
	// Below feature level 2, no other log is untrusted while this disk is being replaced.
	return p.replaced && p.s.plan.upgrade != upgradeDone || p.mayMissVote(0)
}

// mayMissVote says whether the vote of a process may be missing, given that so many disks are
// about to be new.
func (p *process) mayMissVote(replaced int) bool {
	missing, rotten := 1, p.rotten
	for _, other := range p.s.processes {
		rotten = rotten || other.rotten
		switch {
		case other == p:
		case other.replaced || other.wiped():
			replaced++
			missing++
		case other.doubts():
			missing++
		}
	}
	n := p.s.fewestVoters()
	quorums := vsr.QuorumsOf(n)
	allCanVote := replaced == 0 || p.s.plan.upgrade == upgradeDone
	return (allCanVote || missing <= n-quorums.ViewChange) && (!rotten || missing <= n-quorums.Nack)
}

// doubts says that a process may vote in doubt, or be in doubt about an op: nobody knows of one
// that is down, or of a group that it does not host yet.
func (p *process) doubts() bool {
	relapses := p.hurt.lasting && p.s.plan.upgrade != upgradeDone
	return !p.Up || p.latent || relapses || p.awaitsGroup() ||
		slices.ContainsFunc(p.hosts, (*replica.Host).Doubts)
}

// wiped says that some replica takes no part in votes, as if its disk were new (R16).
func (p *process) wiped() bool {
	return slices.ContainsFunc(p.hosts, (*replica.Host).Wiped)
}

// rot takes note that the log of a process has rotted.
func (p *process) rot() {
	p.hurt.elsewhere, p.latent, p.rotten = true, true, true
	p.recordFault(traces.FaultLog)
}

// rejoin takes note that the replicas of a process on a new disk hold logs of the others again,
// and that those of one whose log has rotted miss no body of it.
func (p *process) rejoin() {
	if p.rotten && p.Up && !p.doubts() {
		p.rotten = slices.ContainsFunc(p.hosts, func(h *replica.Host) bool {
			now := h.Standing()
			return now.Head != now.CommitMin
		})
	}
	if p.replaced && len(p.hosts) > 0 {
		p.replaced = p.returning || p.wiped() || p.hurt.segments || p.awaitsGroup()
	}
}

// words says where what may happen.
func (a *atlas) words() string {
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
	power := where
	if a.everywhere {
		power = "everywhere"
	}
	if a.faulty != nil {
		where = "by_op"
	}
	return fmt.Sprintf("loss:%s power_loss:%s", where, power)
}

// findsAgain reports whether the next boot may find the same damage as this one.
func findsAgain(r wal.Report) bool {
	misdirected := func(d wal.Discard) bool { return d.Reason == wal.Misdirected }
	return r.Gap > 0 || slices.ContainsFunc(r.Discarded, misdirected)
}
