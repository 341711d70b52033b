package nodes

import (
	"math"

	"github.com/zeebo/xxh3"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// checker checks the safety properties while a run goes on. Its evidence is what the disks hold,
// what the hosts execute, and the frames and replies that the processes send.
type checker struct {
	// handovers has the tick at which each pending handover of the shared topic began.
	handovers map[metadata.Handover]int
	// s is the run.
	s *simulation
	// groups is indexed by the group's number.
	groups []*groupRecord
	// answers counts the results of executed requests, by kind.
	answers [clienttable.NotAccepted + 1]int
	// levels are the feature levels, as far as any replica has executed the metadata.
	levels metadata.Levels
	// list is the member list as far as that. It is nil until the first list is executed.
	list *members.List
	// lists has the encoding of each version of the member list that a process has used.
	lists map[uint64]string
	// sends has each batch that has arrived on a connection, by its bytes.
	sends map[string]*sentBatch
	// answerBuffer is reused to hash the results of one op.
	answerBuffer []byte
}

// groupRecord is everything that the checker has observed of one group. Its arrays are indexed by
// process.
type groupRecord struct {
	// exists is set if the group exists, according to the furthest that any replica has executed the
	// metadata.
	exists bool
	// removedAt is the metadata op that deleted the group, or 0.
	removedAt wire.Op
	// purges is how many purges the metadata has ordered for it.
	purges uint64
	// partition is the configuration of its state machine, as a broker has last given it.
	partition partition.Config
	// revisions are those purges, and the group's deletion.
	revisions []revision
	// failover is what its replicas have done about their views.
	failover failover
	// everExecuted is the last op that each member has executed or restored in any boot.
	everExecuted [processesMax]wire.Op
	// hostedOn is the number of the last disk on which each process has hosted the group, or 0.
	hostedOn [processesMax]uint64
	// firstBoot is the boot in which it first hosted the group on that disk.
	firstBoot [processesMax]int
	// log is the agreed log: what the first replica to get there executed at each op above skipped.
	log []executedOp
	// skipped counts the ops of an old group that lie below its first checkpoint (age.go).
	skipped wire.Op
	// executedThrough is the last op that each process has executed in its current boot.
	executedThrough [processesMax]wire.Op
	// polledAt is the value of executedThrough at the process's last local poll.
	polledAt [processesMax]wire.Op
	// prepared has the checksum of the prepare that each view has sent for an op.
	prepared map[viewOp]wire.Checksum
	// framePrefixes has the first bytes of each prepare's frame. The checker searches disks for them.
	framePrefixes map[wire.PrepareID][]byte
	// bodyBytes has the size of each prepare's body.
	bodyBytes map[wire.Checksum]int
	// changes are the prepares that change the voters.
	changes []wire.PrepareID
	// foundAt caches where on each disk those bytes were last found.
	foundAt [processesMax]map[wire.PrepareID]memdisk.Found
	// acknowledged is the highest op that any reply to a client has shown.
	acknowledged wire.Op
	// announcedCommit is the highest commit number that any prepare has carried.
	announcedCommit wire.Op
	// lastScatteredOp is the last committed op at the time of the last scattered corruption.
	lastScatteredOp wire.Op
	// lastRequests has each client's last request that reached a state machine.
	lastRequests map[wire.ClientID]*request
	// requestsByOp has the requests of each op, in the order of their execution. Its index is the op
	// less skipped.
	requestsByOp [][]request
	// batches tracks the ops that several requests share, for the coverage.
	batches batches
	// checkpoints has the checksum of the snapshot at each op that some superblock has referred to.
	checkpoints map[wire.Op]wire.Checksum
	// durable is the group's state in each process's superblock, at the last check. A new disk resets
	// it.
	durable [processesMax]superblock.VsrState
	// promises has the ops that each process has promised to hold.
	promises [processesMax]promises
	// repairAttempts counts each process's fruitless repair requests as primary.
	repairAttempts [processesMax]repairAttempts
	// messages has the payload that clients have seen at each offset. Only a trimmed partition uses
	// it.
	messages map[uint64]seenMessage
	// expiries is the history of a trimmed partition's expiry.
	expiries expiries
	// excusedThrough is the last op that a former victim may have lost.
	excusedThrough [processesMax]wire.Op
	// uncached has the copies of prepares that were unsynced when a page cache was lost.
	uncached map[uncachedCopy]bool
	// struck has the checksums of the prepares that were in a corrupt batch, or on a lost disk.
	struck map[wire.Checksum]bool
	// readAt is the tick at which a primary last took a linearizable read.
	readAt int
	// evictionDue is set while an eviction waits for the next request (fault_group.go).
	evictionDue bool
	// losses counts how often the group has gone on without executed ops.
	losses int
	// orphans has the requests of lost sessions that have reached a primary since.
	orphans map[request]bool
	// led marks the processes that were the primary after their last step. It is kept only then.
	led [processesMax]bool
	// lostAt is the history's time of the last such loss.
	lostAt int64
}

// last returns the last op of the agreed log.
func (w *groupRecord) last() wire.Op { return w.skipped + wire.Op(len(w.log)) }

// at returns an op of the agreed log. An op below the first checkpoint is unknown, and zero.
func (w *groupRecord) at(op wire.Op) executedOp {
	if op <= w.skipped {
		return executedOp{}
	}
	return w.log[op-w.skipped-1]
}

// viewOp is an op in the log of one view.
type viewOp struct {
	// view is the view whose primary prepared the op.
	view wire.View
	// op is its number.
	op wire.Op
}

// executedOp is the result of executing an op, which must be equal on all replicas.
type executedOp struct {
	// checksum identifies the prepare.
	checksum wire.Checksum
	// view is that of the first replica to execute the op. All later views have the op.
	view wire.View
	// at is the history's time of that execution.
	at int64
	// answers is a hash of the results of the op's requests.
	answers xxh3.Uint128
	// state is the checksum of the state machine and the client table after the op. It is zero unless
	// the op is a multiple of shape.stateEvery.
	state wire.Checksum
}

// framePrefixBytes covers the checksums of a frame's header and body, so no two prepares share it.
const framePrefixBytes = 32

func newChecker(s *simulation) checker {
	c := checker{s: s, lists: map[uint64]string{}, sends: map[string]*sentBatch{}}
	for group := range wire.GroupID(len(s.plan.shape.policies)) {
		c.groups = append(c.groups, newGroupRecord())
		c.groups[group].exists = group < s.plan.initialGroups()
	}
	return c
}

func newGroupRecord() *groupRecord {
	w := &groupRecord{
		prepared: map[viewOp]wire.Checksum{}, framePrefixes: map[wire.PrepareID][]byte{},
		checkpoints: map[wire.Op]wire.Checksum{}, lastRequests: map[wire.ClientID]*request{},
		messages: map[uint64]seenMessage{}, uncached: map[uncachedCopy]bool{},
		failover: failover{granted: map[asker]members.Nodes{}}, orphans: map[request]bool{},
		struck: map[wire.Checksum]bool{}, bodyBytes: map[wire.Checksum]int{}, expiries: newExpiries(),
	}
	for i := range w.foundAt {
		w.foundAt[i] = map[wire.PrepareID]memdisk.Found{}
	}
	return w
}

// noteBoot records that a process will execute a group's log again, from its checkpoint.
func (c *checker) noteBoot(p *process, group wire.GroupID) {
	c.groups[group].executedThrough[p.ID] = 0
}

// onRestore requires that a restored checkpoint ends at an op of the agreed log.
func (c *checker) onRestore(p *process, group wire.GroupID, id wire.PrepareID) {
	w := c.groups[group]
	if !p.damagedForGood && (id.Op > w.last() || w.at(id.Op).checksum != id.Checksum) {
		c.s.fail(FailAgreement, "process %d, group %d: resumed from a checkpoint of %s, which "+
			"no replica executed", p.ID, group, id)
	}
	if w.skipped > 0 && p.has(group) && w.executedThrough[p.ID] == 0 {
		c.s.result.Hosts[hostOldInstall]++
	}
	w.executedThrough[p.ID] = id.Op
	p.noteReached(group, id.Op)
}

// onExecute runs after a host has executed an op. Each boot must execute each op once, in order
// (R5). All replicas must execute the same prepares, with the same results and the same state.
func (c *checker) onExecute(
	p *process, group wire.GroupID, h *wire.PrepareHeader, answers []clienttable.Answer,
) {
	w := c.groups[group]
	if h.Op != w.executedThrough[p.ID]+1 {
		c.s.fail(FailExecution, "process %d, group %d: op %d is executed after op %d", p.ID, group,
			h.Op, w.executedThrough[p.ID])
		return
	}
	w.executedThrough[p.ID] = h.Op
	p.noteReached(group, h.Op)
	got := executedOp{checksum: h.Checksum}
	c.answerBuffer = c.answerBuffer[:0]
	for i := range answers {
		c.answers[answers[i].Kind]++
		c.answerBuffer = statemachine.AppendAnswer(c.answerBuffer, answers[i])
	}
	got.answers = xxh3.Hash128(c.answerBuffer)
	c.executedBatch(p, w, h, answers)
	if h.Op%c.s.plan.shape.stateEvery == 0 {
		got.state = p.sessions(group).Checksum()
	}
	if h.Op > w.last() {
		got.view, got.at = p.hostOf(group).Standing().View, c.s.history.clock
		w.log = append(w.log, got)
		c.onFirstExecution(p, h)
		return
	}
	first := w.at(h.Op)
	switch {
	case first.checksum != got.checksum:
		c.s.fail(FailAgreement, "process %d, group %d: op %d is %v, others executed %v", p.ID,
			group, h.Op, got.checksum, first.checksum)
	case first.answers != got.answers:
		c.s.fail(FailAnswer, "process %d, group %d: op %d has different results than on other "+
			"replicas: %v", p.ID, group, h.Op, answers)
	case first.state != got.state:
		c.s.fail(FailState, "process %d, group %d: its state after op %d differs from the other "+
			"replicas'", p.ID, group, h.Op)
	default:
		c.s.result.Comparisons++
	}
}

// onFirstExecution runs when the first replica has executed an op. It follows the metadata's
// changes, and counts the op for the coverage.
func (c *checker) onFirstExecution(p *process, h *wire.PrepareHeader) {
	c.checkTimestamp(h)
	if m, ok := p.sessions(h.Group).Machine().(*metadataMachine); ok {
		c.noteGroups(m.Machine, h.Op)
		c.checkHandovers(m.Machine, h)
		c.checkConsumerGroups(p, m.Machine)
		c.checkLevelProposed(m.Levels(), h)
		c.checkLevelEnabled(m.Levels())
		c.levels = m.Levels()
	}
	switch {
	case h.Operation == wire.OperationLogout && h.Request == math.MaxUint64:
		c.s.result.Brokers[brokerAbsent]++
	case h.Client.IsZero() && h.Operation != wire.OperationBatch:
		c.s.result.Brokers[brokerProposed]++
	}
}

// afterTick checks the state of a process that has had a tick.
func (c *checker) afterTick(p *process) {
	c.checkStalledReads(p)
	c.checkReadiness(p)
	c.checkReadyReplicas(p)
	c.checkMark(p)
	c.checkOwnList(p)
	c.checkLevelPinned(p)
	c.checkRecordedInTime(p)
}

// checkClientTable requires that a host's client table is at the same op as its state machine, even
// after a failed install of a checkpoint. Otherwise the table would answer for requests that the
// state lacks (R18, R21).
func (c *checker) checkClientTable(p *process, h *replica.Host) {
	table, machine := h.Sessions().Op(), c.groups[h.Group()].executedThrough[p.ID]
	forged := p.damagedForGood && machine == table+1 // forked_snapshot raises only the op.
	if table != machine && !forged {
		c.s.fail(FailState, "process %d, group %d: its client table is at op %d, its state "+
			"machine at op %d", p.ID, h.Group(), table, machine)
	}
}

// sessions returns a group's client table, which wraps its state machine.
func (p *process) sessions(group wire.GroupID) *statemachine.Sessions {
	return p.hostOf(group).Sessions()
}

// checkSuperblock compares a process's superblock with its previous content. View, log view, commit
// number and checkpoint must never decrease on one disk (R1, R2, R17).
func (c *checker) checkSuperblock(p *process) {
	for _, now := range p.storage.Groups() {
		if now.Group == datadir.Identity {
			continue
		}
		w := c.groups[now.Group]
		was := w.durable[p.ID]
		if now.View < was.View || now.LogView < was.LogView || now.CommitMax < was.CommitMax ||
			now.Checkpoint.Op < was.Checkpoint.Op {
			c.s.fail(FailMonotone, "process %d, group %d: its superblock went back to %+v from %+v",
				p.ID, now.Group, now.VsrState, was)
		}
		if now.View > was.View || now.LogView > was.LogView || now.Checkpoint != was.Checkpoint {
			p.checkStaleUpdate(superblock.GroupState{Group: now.Group, VsrState: was})
		}
		w.durable[p.ID] = now.VsrState
		if now.Checkpoint.Op > was.Checkpoint.Op {
			c.checkCoveredOpSynced(p, now.Group, now.Checkpoint.Op)
		}
		c.compareCheckpoint(p, now.Group, now.Checkpoint)
	}
	for group, w := range c.groups {
		if c.groups[metadataGroup].durable[p.ID].Checkpoint.Op < w.removedAt {
			c.checkInSuperblock(p, wire.GroupID(group))
		}
	}
}

// compareCheckpoint requires that all replicas' snapshots of one op are identical.
func (c *checker) compareCheckpoint(p *process, group wire.GroupID, id wire.PrepareID) {
	w := c.groups[group]
	known, seen := w.checkpoints[id.Op]
	if seen && known != id.Checksum {
		c.s.fail(FailState, "process %d, group %d: its checkpoint at op %d differs from another "+
			"replica's", p.ID, group, id.Op)
	}
	w.checkpoints[id.Op] = id.Checksum
}

// forgetDisk forgets the superblock and the promises of a process that gets a new disk.
func (c *checker) forgetDisk(p *process) {
	for _, w := range c.groups {
		w.durable[p.ID], w.promises[p.ID] = superblock.VsrState{}, promises{}
	}
}
