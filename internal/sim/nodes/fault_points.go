package nodes

import (
	"path"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/faultplan"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// Suppose that a replica is wrong only if it crashes within five ticks after it has abstained. It
// abstains once in a run of 1,500 ticks, so a crash at a random tick finds that bug in one of
// hundreds of runs. A point names such a moment, and a fault waits there.
//
// Every point is a row of the table below. A row recognizes its moment in the events of a core or
// in the operations of a disk. To add a point, add a row.

type rates = faultplan.Rates

// pointFault is a kind of fault that waits at points.
type pointFault struct {
	// name is its name in [FeatureNames].
	name string
	// rate returns how many times in 100 it strikes.
	rate func(*rates) int
	// shared is set if it has many points. Each era then enables only some of them, and each strike
	// makes the next one at that point four times less likely. A point that a run reaches in every
	// view change would otherwise leave no time for the others.
	shared bool
}

var (
	crashAtPoint    = &pointFault{"crash_at_point", func(r *rates) int { return r.CrashAt }, true}
	fullAtPoint     = &pointFault{"full_at_point", func(r *rates) int { return r.FullAt }, true}
	blackoutFault   = ownFault("blackout", func(r *rates) int { return r.Blackout })
	rotInMerge      = ownFault("rot_in_merge", func(r *rates) int { return r.RotInMerge })
	rotSnapshot     = ownFault("rot_snapshot", func(r *rates) int { return r.RotSnapshot })
	crashInMove     = ownFault("crash_in_move", func(r *rates) int { return r.CrashInMove })
	crashInRelease  = ownFault("crash_in_release", func(r *rates) int { return r.CrashInRelease })
	crashInSnapshot = ownFault("crash_in_snapshot", func(r *rates) int { return r.CrashInSnapshot })
	crashInRestore  = ownFault("crash_in_restore", func(r *rates) int { return r.CrashInRestore })
)

// ownFault returns a kind of fault that has only one point.
func ownFault(name string, rate func(*rates) int) *pointFault {
	return &pointFault{name: name, rate: rate}
}

// point is a moment at which a fault may strike.
type point struct {
	// name is its row in the coverage, after pointPrefix.
	name string
	// fault is what strikes there.
	fault *pointFault
	// after, if it is not nil, recognizes the point in an event. The process crashes soon afterwards.
	after func(p *process, group wire.GroupID, e *vsr.Event) bool
	// plan, if it is not nil, schedules that crash together with further faults.
	plan func(p *process, group wire.GroupID, e *vsr.Event)
	// rare is set if few runs reach the point. A shared fault then strikes at the first visit of
	// each era, and a respite follows any strike.
	rare bool
	// at, if it is not nil, recognizes the point in an operation of the disk, and the one before it.
	at func(previous, op *memdisk.Operation) bool
	// crash, if it is not nil, returns how that operation fails as the process crashes. Otherwise the
	// operation finds the disk full.
	crash func(chance random, op *memdisk.Operation) memdisk.Fault
}

// pointPrefix marks the points among the faults that the coverage counts.
const pointPrefix = "at_"

// pointSet has one bit for each index of points.
type pointSet uint64

func (s pointSet) has(point int) bool { return s>>point&1 != 0 }

const (
	// restorePoint is the index of the point that partitionMachine.Restore reports itself.
	restorePoint = iota
	// walPoint is that of a write to the WAL. Its files are allocated, but a copy-on-write file
	// system can still run out of space there.
	walPoint
)

var points = []point{
	restorePoint: {name: "restore", fault: crashInRestore},
	walPoint:     {name: "wal", fault: fullAtPoint, at: writeTo(walread.Suffix)},

	{name: "move", fault: crashInMove, at: movesBody, crash: tearWrite},
	{name: "release", fault: crashInRelease, at: syncsRelease, crash: failBefore},
	{name: "rename", fault: crashInSnapshot, at: namesSnapshot, crash: failAfter},

	{name: "superblock", fault: fullAtPoint, at: writeTo("superblock.tmp")},
	{name: "snapshot", fault: fullAtPoint, at: writeTo("/snapshots/")},
	{name: "member_list", fault: fullAtPoint, at: writeTo("members.tmp")},
	{name: "feature_level", fault: fullAtPoint, at: recordsLevel, rare: true},
	{name: "group_removed", fault: fullAtPoint, at: dropsGroup, rare: true},
	{name: "fetched_file", fault: fullAtPoint, at: writesFetched, rare: true},
	{name: "segment", fault: fullAtPoint, at: writeTo("/segments/")},

	{
		name: "unsynced_commit", fault: blackoutFault,
		after: (*process).commitsUnsynced, plan: (*process).planBlackout,
	},
	{
		name: "unshared_op", fault: rotInMerge,
		after: (*process).storesUnshared, plan: (*process).planRotInMerge,
	},
	{
		name: "checkpoint", fault: rotSnapshot, rare: true,
		after: (*process).takesCheckpoint, plan: (*process).planRotSnapshot,
	},
	{name: "change_stored", fault: crashAtPoint, after: (*process).storesChange, rare: true},
	{name: "open_merge", fault: crashAtPoint, after: leavesOpOpen, rare: true},
	{name: "untrusted_vote", fault: crashAtPoint, after: votesUntrusted},
	{name: "bodies_missing", fault: crashAtPoint, after: adoptsWithoutBodies},
	{name: "first_vote_of_epoch", fault: crashAtPoint, after: votesInNewEpoch, rare: true},
	{name: "rejoin", fault: crashAtPoint, after: rejoins},
	{name: "abstain", fault: crashAtPoint, after: event("Abstain"), rare: true},
	{name: "merge", fault: crashAtPoint, after: event(vsr.ActionMergeVotes)},
	{
		name: "adopt_merged", fault: crashAtPoint, after: event("BeginAdoptMerged", "AdoptMerged"),
		rare: true,
	},
	{name: "lead", fault: crashAtPoint, after: event("BeginLead", vsr.ActionBecomePrimary)},
	{name: "epoch", fault: crashAtPoint, after: event("BeginEpoch"), rare: true},
	{name: "install", fault: crashAtPoint, after: event("BeginInstall", vsr.EventInstall)},
	{name: "no_space", fault: crashAtPoint, after: event("DropAppends", "RefuseFill"), rare: true},
	{name: "body_lost", fault: crashAtPoint, after: event("LoseBody"), rare: true},
	{
		name: "unsynced_tail", fault: blackoutFault,
		after: (*process).buildsOnUnsynced, plan: (*process).planBlackout,
	},
}

// event recognizes the events of some actions.
func event(actions ...vsr.Action) func(*process, wire.GroupID, *vsr.Event) bool {
	return func(_ *process, _ wire.GroupID, e *vsr.Event) bool {
		return slices.Contains(actions, e.Action)
	}
}

func votesUntrusted(_ *process, _ wire.GroupID, e *vsr.Event) bool {
	return e.Action == vsr.ActionSendDoViewChange && e.After.Untrusted
}

func adoptsWithoutBodies(_ *process, _ wire.GroupID, e *vsr.Event) bool {
	adopts := e.Action == vsr.ActionRecover || e.Action == vsr.ActionReceiveStartView
	return adopts && len(e.After.Hollow) > 0
}

// votesInNewEpoch recognizes a vote in an epoch in which the replica has not seen a view start.
func votesInNewEpoch(_ *process, _ wire.GroupID, e *vsr.Event) bool {
	return e.Action == vsr.ActionSendDoViewChange && members.EpochOf(e.View) > 0 &&
		e.Choices.LogView <= members.EpochOf(e.View).First()
}

func leavesOpOpen(_ *process, _ wire.GroupID, e *vsr.Event) bool {
	return e.Action == vsr.ActionMergeVotes && len(e.Choices.Open) > 0
}

// rejoins recognizes that a replica on a new disk begins to write its first log (R16).
func rejoins(_ *process, _ wire.GroupID, e *vsr.Event) bool {
	return e.Action == "BeginAdopt" && e.Choices.Wiped
}

// commitsUnsynced recognizes the execution of an op that no process has synced. A power loss at all
// of them then takes an acknowledged op.
func (p *process) commitsUnsynced(group wire.GroupID, e *vsr.Event) bool {
	return e.Action == vsr.ActionWalkExecute && p.isSyncedNowhere(group, e.Checksum)
}

// buildsOnUnsynced recognizes that the last few executed ops are all unsynced. Clients have heard
// of the first of them by then, and later prepares call it committed.
func (p *process) buildsOnUnsynced(group wire.GroupID, e *vsr.Event) bool {
	const tailOps = 4
	w := p.s.check.groups[group]
	return e.Action == vsr.ActionWalkExecute && e.Op == w.last() && e.Op > tailOps &&
		p.isSyncedNowhere(group, w.at(e.Op-tailOps).checksum)
}

// isSyncedNowhere reports whether a blackout can take a prepare that the process has written. If
// no process skips syncs, it reports whether a blackout could take the prepare if they did. The
// blackouts then strike at the same points, and must take nothing.
func (p *process) isSyncedNowhere(group wire.GroupID, checksum wire.Checksum) bool {
	s := p.s
	if s.plan.rates.Blackout == 0 || !s.replicated(group) {
		return false
	}
	if s.plan.settings.skipsSync == 0 {
		return !slices.ContainsFunc(s.processes, func(p *process) bool { return !p.MayLosePower() })
	}
	prepare := walread.Record{Identity: checksum}
	// newestCopy reports whether a process has the prepare in its WAL, and whether it is synced.
	newestCopy := func(p *process) (found, synced bool) {
		for i := range slices.Backward(p.wal.live) {
			if b := &p.wal.live[i]; prepare.IsIn(b) {
				return true, b.Sequence <= p.wal.syncedSequence
			}
		}
		return false, false
	}
	if found, synced := newestCopy(p); !found || synced {
		return false
	}
	return !slices.ContainsFunc(s.processes, func(other *process) bool {
		_, synced := newestCopy(other)
		return synced || !other.MayLosePower()
	})
}

// storesChange recognizes that a change of voters has entered the log.
func (p *process) storesChange(group wire.GroupID, e *vsr.Event) bool {
	stores := e.Action == vsr.ActionPrimaryStore || e.Action == vsr.ActionReceivePrepare
	return stores && p.s.check.groups[group].mayChangeAt(e.Op)
}

// movesBody recognizes the move of a body in the WAL, which is a write after a read. A crash leaves
// the copy torn or unsynced (R17).
func movesBody(previous, op *memdisk.Operation) bool {
	return previous.Kind == memdisk.OperationRead && op.Kind == memdisk.OperationWrite &&
		path.Ext(op.Path) == walread.Suffix
}

// syncsRelease recognizes the directory's sync that makes the release of a WAL file durable.
func syncsRelease(previous, _ *memdisk.Operation) bool {
	return previous.Kind == memdisk.OperationRename && path.Ext(previous.Path) == walread.Suffix
}

// namesSnapshot recognizes the rename of a new snapshot. After a crash there, the boot finds a
// snapshot whose name is not durable (R17).
func namesSnapshot(_, op *memdisk.Operation) bool { return path.Ext(op.To) == ".snapshot" }

// dropsGroup recognizes the update of the superblock that follows the removal of a group's files.
func dropsGroup(previous, op *memdisk.Operation) bool {
	return previous.Kind == memdisk.OperationSyncDir && strings.HasPrefix(previous.Path, "groups/") &&
		strings.Contains(op.Path, "superblock.tmp")
}

// writesFetched recognizes a write to a segment or a state file that a state transfer brings.
func writesFetched(_, op *memdisk.Operation) bool {
	return op.Kind == memdisk.OperationWrite && strings.Contains(path.Base(op.Path), "incoming")
}

func recordsLevel(_, op *memdisk.Operation) bool {
	return op.Kind == memdisk.OperationCreate && strings.HasPrefix(op.Path, "feature-level-")
}

// writeTo recognizes a write to a file whose path has the given part.
func writeTo(part string) func(_, op *memdisk.Operation) bool {
	return func(_, op *memdisk.Operation) bool {
		return op.Kind == memdisk.OperationWrite && strings.Contains(op.Path, part)
	}
}

func failBefore(random, *memdisk.Operation) memdisk.Fault {
	return memdisk.Fault{Err: testbed.ErrInjected}
}

func failAfter(random, *memdisk.Operation) memdisk.Fault {
	return memdisk.Fault{Err: testbed.ErrInjected, After: true}
}

func tearWrite(chance random, op *memdisk.Operation) memdisk.Fault {
	sectors := chance.Between(1, int(op.Bytes/memdisk.SectorBytes))
	return memdisk.Fault{
		Err: testbed.ErrInjected, Bytes: sectors * memdisk.SectorBytes, After: chance.Chance(1, 4),
	}
}

// pointNames returns the rows of the coverage for the points of the shared faults.
func pointNames() (names []string) {
	for i := range points {
		if points[i].fault.shared {
			names = append(names, pointPrefix+points[i].name)
		}
	}
	return names
}

// strikes decides whether the fault of a point that the process has reached strikes now.
func (p *process) strikes(index int) bool {
	s, at := p.s, &points[index]
	rate := at.fault.rate(&s.plan.rates)
	if at.fault.shared {
		if !s.plan.points.has(index) {
			return false
		}
		if at.rare && rate > 0 {
			rate = 100
		}
		rate >>= 2 * s.strikes[index]
	} else if at.plan != nil {
		rate >>= s.strikes[index] // The cluster would otherwise commit little between two.
	}
	tears := at.crash != nil || index == restorePoint // A torn write can make the log untrusted.
	if !s.possible(rate) || tears && !p.mayBecomeUntrusted() ||
		!s.inject(s.random.points, at.fault.name, p.Site(), rate, 100) {
		return false
	}
	s.strikes[index]++
	s.planRespite(at.rare)
	if at.fault.shared {
		s.result.Injected[pointPrefix+at.name]++
	}
	return true
}

// reachState schedules a crash if an event of a replica is a point, and its fault strikes. The
// crash comes within a few ticks, so it falls before, between or after the writes that follow.
func (p *process) reachState(group wire.GroupID, e *vsr.Event) {
	s, r := p.s, &p.s.plan.rates
	if !p.Up || p.crashAt != 0 || !s.possible(r.CrashAt+r.Blackout+r.RotInMerge+r.RotSnapshot) {
		return
	}
	for i := range points {
		if at := &points[i]; at.after != nil && at.after(p, group, e) && p.strikes(i) {
			plan := at.plan
			if plan == nil {
				plan = (*process).planCrash
			}
			plan(p, group, e)
			return
		}
	}
}

// planCrash schedules the usual crash at a point. One in four is a blackout.
func (p *process) planCrash(group wire.GroupID, _ *vsr.Event) {
	chance := p.s.random.points
	p.crashAt = p.s.schedule.Now + chance.Pick(0, 0, 1, 2, 4, 8)
	if chance.Chance(1, 4) {
		p.crashHow = func() { p.blackOut(group) }
	}
}

// planBlackout schedules a blackout at once, because the next sync would end the danger.
func (p *process) planBlackout(group wire.GroupID, _ *vsr.Event) {
	p.crashAt = p.s.schedule.Now + p.s.random.points.Pick(0, 0, 0, 0, 1, 2)
	p.crashHow = func() { p.blackOut(group) }
}

// watchDisk looks for points in the disk's operations until unwatchDisk. mayCrash is set if the
// caller crashes the process after an operation has failed with testbed.ErrInjected.
func (p *process) watchDisk(mayCrash bool) {
	if p.s.healed || !mayCrash && p.s.plan.rates.FullAt == 0 {
		return
	}
	var last, op memdisk.Operation
	p.Disk.Inject(func(next memdisk.Operation) *memdisk.Fault {
		last, op = op, next
		if recordsLevel(&last, &op) {
			// A member list records a level too, which must not cancel the time for a pause.
			p.incarnation.unrecordedTicks = min(p.incarnation.unrecordedTicks, 0)
		}
		for i := range points {
			switch at := &points[i]; {
			case at.at == nil || !at.at(&last, &op):
			case at.crash == nil && (p.fullAt.has(i) || p.strikes(i)):
				p.fullAt |= 1 << i
				p.wal.writeRefused = p.wal.writeRefused || i == walPoint
				return &memdisk.Fault{Err: storage.ErrFull}
			case at.crash != nil && mayCrash && p.strikes(i):
				return new(at.crash(p.s.random.points, &op))
			}
		}
		return nil
	})
}

// unwatchDisk withdraws any fault of the disk's operations. If a point has found the disk full,
// that lasts for a while. Another program then takes any space that the process frees for it.
func (p *process) unwatchDisk() {
	p.Disk.Inject(nil)
	if p.fullAt != 0 && p.fullUntil == 0 {
		p.fillDisk(0, p.s.random.points.Skewed(fullTicksMax))
	}
}
