package nodes

import (
	"math"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/viewstamp/viewstamp/impl/clienttable"
	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/storage/memdisk"
	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// checker holds what all processes have done against what they may do. It believes disks,
// executions, frames and replies.
type checker struct {
	// handovers has the tick at which each pending one began.
	handovers map[metadata.Handover]int
	s         *simulation
	groups    []*watched
	// answers counts what executing came to, by kind.
	answers [clienttable.NotAccepted + 1]int
	// bytes is memory of the answers of one op.
	bytes []byte
}

// watched is what is known of a group.
type watched struct {
	// exists, removed and purges are what the catalogue says of it, as far as anybody has executed
	// that; removed is the op with which it is gone.
	exists  bool
	removed wire.Op
	purges  uint64
	// hostedOn is the last disk of each process that has had a host of it, firstBoot the boot with
	// the first one on that disk.
	hostedOn  [processesMax]uint64
	firstBoot [processesMax]int
	// wiped marks the processes that have lost their replica with a disk, and adopted no log since.
	wiped [processesMax]bool
	// log is the one log: what was executed at each op, op 1 first.
	log []executed
	// done is the highest op that each process has executed since its boot, polled where that was
	// at its last poll.
	done, polled [processesMax]wire.Op
	// prepared is which prepare a view has at an op (one primary per view).
	prepared map[viewOp]wire.Checksum
	// needles are the first bytes of the frames of prepares: what a disk is searched for.
	needles map[wire.PrepareID][]byte
	// changes are the ops at which some view has prepared a change of voters.
	changes []wire.Op
	// found is where each process's disk had them.
	found [processesMax]map[wire.PrepareID]memdisk.Found
	// acknowledged is the highest op that a client was told of.
	acknowledged wire.Op
	// said is the highest op that a prepare calls committed, scattered the highest that was when rot
	// last struck all processes.
	said, scattered wire.Op
	// newest is the last request of each client that has reached a machine, places the requests of
	// each op in the order in which they did, by op.
	newest map[wire.ClientID]*request
	places [][]request
	// batches are the ops that several requests share.
	batches batches
	// checkpoints are the pairings that superblocks had, by op.
	checkpoints map[wire.Op]wire.Checksum
	// views are the highest that each process has spoken for, durable what its superblock said
	// last.
	views   [processesMax]wire.View
	durable [processesMax]superblock.VsrState
	// promises are what each process speaks for.
	promises [processesMax]promises
	heads    heads
	starving [processesMax]starving
	// messages are those that clients have seen of a trimmed partition, by offset.
	messages map[uint64]string
}

type viewOp struct {
	view wire.View
	op   wire.Op
}

// executed is what is compared of an op between replicas.
type executed struct {
	checksum wire.Checksum
	// view is that of the first replica to execute the op. All later views have the op.
	view wire.View
	// answers stands for all bytes of the answers.
	answers xxh3.Uint128
	// state is the machine's and the client table's after the op; zero if nobody looked.
	state wire.Checksum
}

// needleBytes are the checksums of header and body: no two prepares share them.
const needleBytes = 32

func newChecker(s *simulation) checker {
	c := checker{s: s}
	for group := range wire.GroupID(len(s.plan.shape.policies)) {
		c.groups = append(c.groups, newWatched())
		c.groups[group].exists = group < s.plan.founded()
	}
	return c
}

func newWatched() *watched {
	w := &watched{
		prepared: map[viewOp]wire.Checksum{}, needles: map[wire.PrepareID][]byte{},
		checkpoints: map[wire.Op]wire.Checksum{}, newest: map[wire.ClientID]*request{},
		heads: heads{}, messages: map[uint64]string{},
	}
	for i := range w.found {
		w.found[i] = map[wire.PrepareID]memdisk.Found{}
	}
	return w
}

// booting takes note that a process executes from its checkpoint on again.
func (c *checker) booting(p *process, group wire.GroupID) {
	c.groups[group].done[p.ID] = 0
}

// restored takes note that a process goes on from a checkpoint, which covers the one log up to an
// op of it.
func (c *checker) restored(p *process, group wire.GroupID, id wire.PrepareID) {
	w := c.groups[group]
	if !p.ruined && (int(id.Op) > len(w.log) || w.log[id.Op-1].checksum != id.Checksum) {
		c.s.fail(FailAgreement, "process %d, group %d: resumed from a checkpoint of %s, which "+
			"no replica executed", p.ID, group, id)
	}
	w.done[p.ID] = id.Op
	p.noteReached(group, id.Op)
}

// executed is called after a host has executed an op: each boot executes each op once, in
// order (R5), and all replicas the same ops with the same answers to the same state.
func (c *checker) executed(
	p *process, group wire.GroupID, h *wire.PrepareHeader, answers []clienttable.Answer,
) {
	w := c.groups[group]
	if h.Op != w.done[p.ID]+1 {
		c.s.fail(FailExecution, "process %d, group %d: op %d is executed after op %d", p.ID, group,
			h.Op, w.done[p.ID])
		return
	}
	w.done[p.ID] = h.Op
	p.noteReached(group, h.Op)
	got := executed{checksum: h.Checksum}
	c.bytes = c.bytes[:0]
	for i := range answers {
		c.answers[answers[i].Kind]++
		c.bytes = statemachine.AppendAnswer(c.bytes, answers[i])
	}
	got.answers = xxh3.Hash128(c.bytes)
	c.executedBatch(p, w, h, answers)
	if h.Op%c.s.plan.shape.stateEvery == 0 {
		got.state = p.sessions(group).Checksum()
	}
	if int(h.Op) > len(w.log) {
		got.view = p.hostOf(group).Standing().View
		w.log = append(w.log, got)
		c.executedFirst(p, h)
		return
	}
	first := &w.log[h.Op-1]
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

// executedFirst takes note of what an op has done that nobody had executed before.
func (c *checker) executedFirst(p *process, h *wire.PrepareHeader) {
	c.timestampIsNotAhead(h)
	if m, ok := p.sessions(h.Group).Machine().(*metadataMachine); ok {
		c.catalogued(m.Machine, h.Op)
		c.handedOver(m.Machine, h)
	}
	switch {
	case h.Operation == wire.OperationLogout && h.Request == math.MaxUint64:
		c.s.result.Brokers[brokerAbsent]++
	case h.Client.IsZero() && h.Operation != wire.OperationBatch:
		c.s.result.Brokers[brokerProposed]++
	}
}

// inStep demands that the client table of a host stands at the op of its machine, also when a
// checkpoint could not be put in place: else it would answer for what is not executed (R18, R21).
func (c *checker) inStep(p *process, h *replica.Host) {
	if table, machine := h.Sessions().Op(), c.groups[h.Group()].done[p.ID]; table != machine {
		c.s.fail(FailState, "process %d, group %d: its client table is at op %d, its state "+
			"machine at op %d", p.ID, h.Group(), table, machine)
	}
}

// sessions is the machine of a group behind its client table. A host that is being made has
// none yet, and executes nothing.
func (p *process) sessions(group wire.GroupID) *statemachine.Sessions {
	return p.hostOf(group).Sessions()
}

// written compares the superblock of a process with what it said before: view, log view, commit
// point and checkpoint only rise (R1, R2, R17), but on a new disk.
func (c *checker) written(p *process) {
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
			p.staleUpdate(superblock.GroupState{Group: now.Group, VsrState: was})
		}
		w.durable[p.ID] = now.VsrState
		if now.LogView > was.LogView {
			c.recorded(p, now.Group)
		}
		c.paired(p, now.Group, now.Checkpoint)
	}
	for group, w := range c.groups {
		if c.groups[keeper].durable[p.ID].Checkpoint.Op < w.removed {
			c.stillKnown(p, wire.GroupID(group))
		}
	}
}

// paired compares the checkpoints of replicas at the same op: they are equal to the byte.
func (c *checker) paired(p *process, group wire.GroupID, id wire.PrepareID) {
	w := c.groups[group]
	known, seen := w.checkpoints[id.Op]
	if seen && known != id.Checksum {
		c.s.fail(FailState, "process %d, group %d: its checkpoint at op %d differs from another "+
			"replica's", p.ID, group, id.Op)
	}
	w.checkpoints[id.Op] = id.Checksum
}

// forgets takes note of a new disk.
func (c *checker) forgets(p *process) {
	for _, w := range c.groups {
		w.durable[p.ID], w.promises[p.ID] = superblock.VsrState{}, promises{}
	}
}

// sent checks a message as it leaves its process.
func (c *checker) sent(p *process, group wire.GroupID, m wire.Message) {
	w := c.groups[group]
	switch m := m.(type) {
	case *wire.Prepare:
		w.see(m)
		w.said = max(w.said, m.Header.Commit)
		w.heads.rise(m.Header.View, m.Header.Op)
		at := viewOp{m.Header.View, m.Header.Op}
		if known, ok := w.prepared[at]; ok && known != m.Header.Checksum {
			c.s.fail(FailPrimary, "process %d, group %d: op %d of view %d is prepared a second "+
				"time, differently", p.ID, group, at.op, at.view)
		}
		w.batches.sent(c.s.result, w, m)
		w.prepared[at] = m.Header.Checksum
		c.committedOwn(p, group, viewOp{m.Header.View, m.Header.Commit})
		c.served(p, group, m)
	case *wire.Commit:
		c.committedOwn(p, group, viewOp{m.View, m.Commit})
	case *wire.RepairPrepare:
		w.see(&m.Prepare)
		c.repairs(p, m)
		w.batches.repaired(c.s.result, &m.Prepare)
		c.served(p, group, &m.Prepare)
	case *wire.PrepareOK:
		c.stored(p, group, wire.PrepareID{Op: m.Op, Checksum: m.PrepareChecksum}, "promises")
		c.promised(p, group, m.View, wire.PrepareID{Op: m.Op, Checksum: m.PrepareChecksum})
		c.spoken(p, group, m.View, m.Command())
		c.holdsPrefix(p, group, m)
	case *wire.StartViewChange:
		c.durableFirst(p, group, m.View, m.Command())
		c.spoken(p, group, m.View, m.Command())
	case *wire.DoViewChange:
		if p.state(group).Wiped && m.Untrusted && len(m.Headers) == 0 {
			c.s.result.Hosts[hostAbstained]++ // A blank vote promises nothing (R16).
			return
		}
		c.voted(p, group, m)
		c.durableFirst(p, group, m.View, m.Command())
		c.spoken(p, group, m.View, m.Command())
	case *wire.StartView:
		w.heads.started(m)
		if !members.Opens(m.View) { // An opening log is committed, so it promises nothing.
			c.durableFirst(p, group, m.View, m.Command())
		}
	case *wire.RequestPrepares:
		c.asksInVain(p, m, p.state(group))
		c.asksForNext(p, m, p.state(group))
	case *wire.Request, *wire.Reply, *wire.RequestStartView,
		*wire.ConfirmView, *wire.ConfirmViewOK, *wire.RequestCheckpoint, *wire.CheckpointChunk,
		*wire.PreVote, *wire.Heartbeat, *wire.Relay:
	}
}

// committedOwn requires that a primary has stored an op of its view that it reports as committed.
// Sending the prepare promised nothing, because the primary was still writing it (R23).
func (c *checker) committedOwn(p *process, group wire.GroupID, at viewOp) {
	if checksum, sent := c.groups[group].prepared[at]; sent && c.leads(p, at.view) {
		id := wire.PrepareID{Op: at.op, Checksum: checksum}
		c.stored(p, group, id, "commits")
		c.promised(p, group, at.view, id)
	}
}

// see keeps what a prepare's frame begins with.
func (w *watched) see(p *wire.Prepare) {
	id := p.Header.ID()
	if _, is := members.Change(&p.Header); is && !slices.Contains(w.changes, id.Op) {
		w.changes = append(w.changes, id.Op)
	}
	if w.needles[id] == nil {
		w.needles[id] = wire.AppendPrepareHeader(nil, &p.Header)[:needleBytes]
	}
}

// stored demands that a prepare which a process speaks for is on its disk as the group's policy
// demands (R3).
func (c *checker) stored(p *process, group wire.GroupID, id wire.PrepareID, verb string) {
	needle := c.groups[group].needles[id]
	if needle == nil || c.s.options.Calm || c.s.plan.atlas.excuses(p, group, id.Op) {
		return // nobody has seen its bytes, or they may rot
	}
	if !c.holds(p, group, id, needle) {
		c.s.fail(FailPromise, "process %d, group %d: %s op %d, but that prepare is not on its "+
			"disk (R3)", p.ID, group, verb, id.Op)
	}
}

// holds says whether a process has an op as the group's policy demands: in its log, or covered by
// the checkpoint that its superblock names.
//
// Its bytes are compared each time that somebody speaks for it. Where they were the last time, or
// where the newest ones are, is looked at first: that saves the search of a log that has not
// changed in between, and decides nothing (memdisk.Holds).
func (c *checker) holds(p *process, group wire.GroupID, id wire.PrepareID, needle []byte) bool {
	w := c.groups[group]
	if id.Op <= w.durable[p.ID].Checkpoint.Op {
		return true
	}
	near, known := w.found[p.ID][id]
	if !known {
		near = p.newest
	}
	if !p.Disk.Holds(datadir.Log, needle, !c.s.replicated(group), &near) {
		return false
	}
	if !known {
		p.newest = near
	}
	w.found[p.ID][id] = near
	return true
}

// durableFirst demands that the view which a message speaks for is in the superblock (R1).
func (c *checker) durableFirst(
	p *process, group wire.GroupID, view wire.View, command wire.Command,
) {
	if p.dying {
		return
	}
	outcome, err := superblock.Read(p.Disk, datadir.Superblock, datadir.Log)
	present, ok := outcome.(superblock.Present)
	if err != nil || !ok {
		c.s.fail(FailDurableFirst, "process %d: its superblock is unreadable: %v", p.ID, err)
		return
	}
	if state, _ := present.Record.Find(group); state.View < view {
		c.s.fail(FailDurableFirst, "process %d, group %d: sends %s of view %d; its superblock has "+
			"view %d", p.ID, group, command, view, state.View)
	}
}

// spoken demands that a process never speaks for a view below one that it left, unless it has
// lost its disk.
func (c *checker) spoken(p *process, group wire.GroupID, view wire.View, command wire.Command) {
	w := c.groups[group]
	if view < w.views[p.ID] && p.disks == 1 {
		c.s.fail(FailMonotone, "process %d, group %d: sends %s of view %d after view %d", p.ID,
			group, command, view, w.views[p.ID])
	}
	w.views[p.ID] = max(w.views[p.ID], view)
}

// replied checks that what a client is told has executed.
func (c *checker) replied(p *process, m *wire.Reply) {
	switch {
	case m.Status != 0:
		c.s.result.Replies[statusName(m.Status)]++
		return
	case m.Operation == wire.OperationNonReplicated:
		c.read(p, m)
		return
	}
	w := c.groups[m.Group]
	if m.Op == 0 || int(m.Op) > len(w.log) {
		c.s.fail(FailReply, "process %d, group %d: answers with op %d, which no replica executed",
			p.ID, m.Group, m.Op)
		return
	}
	w.acknowledged = max(w.acknowledged, m.Op)
	if !c.s.options.Calm {
		c.acknowledged(p, m)
	}
}

// acknowledged demands that what a client is told is on the disks of a quorum as the policy
// demands. Disks that may rot or were lost are believed.
func (c *checker) acknowledged(p *process, m *wire.Reply) {
	w := c.groups[m.Group]
	id := wire.PrepareID{Op: m.Op, Checksum: w.log[m.Op-1].checksum}
	needle := w.needles[id]
	if needle == nil || c.s.gone(m.Group) {
		return
	}
	// A disk that has not got it is searched to its end: those that never had it are asked last.
	holders, quorum := 0, c.s.fewestHolders(w.log[m.Op-1].view)
	unlikely := make([]*process, 0, processesMax)
	for _, other := range c.s.processes {
		switch _, had := w.found[other.ID][id]; {
		case c.s.plan.atlas.excuses(other, m.Group, id.Op), had && c.holds(other, m.Group, id, needle):
			holders++
		case !had:
			unlikely = append(unlikely, other)
		}
	}
	for _, other := range unlikely {
		if holders < quorum && c.holds(other, m.Group, id, needle) {
			holders++
		}
	}
	if holders < quorum {
		c.s.fail(FailDurability, "process %d, group %d: op %d is acknowledged, but %d disks hold it",
			p.ID, m.Group, m.Op, holders)
	}
}
