package replica

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// Without checkpoints the WAL would fill, and each boot would execute the whole log again. The host
// decides here when to take one, captures the state, and tells the core once it is durable.
// snapshot.go has the storage's part.
//
// A small state is stored entirely in the snapshot. A partition keeps its messages in segment files
// (files.go). A streaming state machine is one that writes its state to a separate state file,
// outside the event loop (stream.go).
//
// A state record is the WAL record with a group's log view and the headers of its log. It must fit
// into one WAL file, which limits the number of ops above a checkpoint.

// DefaultCheckpointOps is the number of ops between two checkpoints of a server. It bounds a state
// record, which takes 256 bytes per op, and the ops that a boot executes again.
const DefaultCheckpointOps = 4096

// checkpoints is a host's state for taking checkpoints.
type checkpoints struct {
	// applied is the last op that the state machine has executed, and appliedAt its timestamp.
	applied   wire.PrepareID
	appliedAt uint64
	// atChange reports that the last executed op changes the group's voters. No checkpoint may be
	// taken at such an op, because the log must keep that op's header (R30).
	atChange bool
	// prepare is the last op that the newest durable checkpoint covers. ref is the superblock's
	// reference to that checkpoint: the op, with the checksum of the snapshot.
	prepare, ref wire.PrepareID
	// next is the op at which the next checkpoint is due.
	next wire.Op
	// unreadable is the highest op that the WAL has failed to return after its execution, or 0.
	unreadable wire.Op
	// bytes sums the bodies executed since the last checkpoint. A checkpoint is also due when they
	// would fill a WAL file, so that the file can be released.
	bytes int64
	// wait is the number of ticks until the next attempt, after a checkpoint has failed.
	wait int
	// inFlight counts the checkpoints that are being taken or installed.
	inFlight int
	// ticket is the host's place in the line of groups that wait to take a checkpoint
	// (checkpoint_line.go), or 0.
	ticket uint64
	// start is the first message offset that a partition retains.
	start uint64
	// deletedAt is the last op that has advanced start, by deleting messages.
	deletedAt wire.Op
}

// overdue reports whether a checkpoint is due without a further op.
//
// It is due once op c.next has been executed. It is also due if the WAL cannot read an executed op
// above the last checkpoint. A peer may need that op, and perhaps no other replica has it. The
// state includes the op's effect, so the peer can fetch a checkpoint instead (R14).
func (c *checkpoints) overdue() bool {
	return c.applied.Op >= c.next || c.unreadable > c.prepare.Op
}

// freesSpace reports whether a checkpoint would let the host remove segment files. The files of
// deleted messages stay while the newest checkpoint refers to them, and a quiet partition has no
// other reason to take a new checkpoint.
func (c *checkpoints) freesSpace() bool { return c.deletedAt > c.prepare.Op }

// restore loads the boot's snapshot into the state machine and the client table. If the snapshot is
// corrupt (boot.lost), the replica needs a peer's checkpoint, or must execute its log from op 1. A
// replica that has no peer and no such log halts.
func (h *Host) restore(boot *Boot) error {
	c, s := &h.checkpoints, boot.Snapshot
	if err := h.openFiles(boot); err != nil {
		return err
	}
	if boot.lost != nil {
		h.repair.snapshot = boot.lost.Expected.Op
		canReplay := boot.Recovered.LogBase.Op == 0 && !boot.endsBelowLostSnapshot()
		if h.config.alone() && !canReplay {
			h.phase |= halted
		}
		h.config.Log.Error("a snapshot is corrupt; this replica cannot serve its partition until "+
			"another replica has sent one", "group", h.config.Group, "file", boot.lost.File)
	}
	if m := h.stream.machine; m != nil {
		if err := m.Boot(s); err != nil {
			return err
		}
	}
	if s != nil {
		h.stream.lastApplied = s.Prepare.Op
		if err := h.restoreSnapshot(s); err != nil {
			return fmt.Errorf("snapshot at op %d: %w", s.Prepare.Op, err)
		}
		h.adoptState(s.State)
		c.prepare, c.ref = s.Prepare, h.group.state.Checkpoint
		c.applied, c.appliedAt = s.Prepare, s.Timestamp
		if h.config.OnRestore != nil {
			h.config.OnRestore(s.Prepare)
		}
	}
	if h.files.store != nil {
		_ = h.noteDamage(h.files.store.View().Damage()) // A later tick repairs the damage.
	}
	h.planCheckpoint()
	return nil
}

func (h *Host) restoreSnapshot(s *checkpoint.Snapshot) error {
	if err := h.sessions.RestoreParts(s.State, s.Clients); err != nil {
		return err
	}
	h.checkpoints.atChange = false
	if h.files.store != nil {
		h.checkpoints.start = h.files.machine.Start()
	}
	return h.restoreList(s.Members)
}

// planCheckpoint sets the op of the next checkpoint. It comes early enough that a state record
// fills at most a quarter of a WAL file.
func (h *Host) planCheckpoint() {
	every := h.storage.stateOps()
	if n := h.config.CheckpointOps; n > 0 {
		every = min(every, n)
	}
	if h.stream.machine != nil { // Its state records omit the headers that do not fit.
		every = streamOps
	}
	h.checkpoints.next = h.checkpoints.prepare.Op + wire.Op(every)
	// A replica that has lost its snapshot may still get every op, from its WAL or by repair. It then
	// fetches no checkpoint, so only a checkpoint of its own can replace the lost snapshot.
	if lost := h.repair.snapshot; lost > 0 {
		h.checkpoints.next = min(h.checkpoints.next, lost)
	}
}

// recordOps returns how many headers fit into a WAL file.
func (s *Storage) recordOps() int { return max(4, int(s.options.Log.FileBytes)/wire.HeaderBytes) }

// stateOps returns the limit on the headers in a state record. A record exceeds it only to list all
// uncommitted ops.
func (s *Storage) stateOps() int { return s.recordOps() / 4 }

// stateOpsMin replaces stateOps while the WAL is short of space.
func (s *Storage) stateOpsMin() int { return min(s.stateOps(), 4) }

// full reports that the host accepts no new ops. Either the WAL is full, or so many ops are above
// the checkpoint that their headers would fill half a file.
func (h *Host) full() bool {
	last := h.checkpoints.prepare.Op + wire.Op(h.storage.recordOps()/2)
	if h.stream.machine != nil {
		last = h.streamLimit()
	}
	return h.storage.Full() || h.core.Standing().Head > last
}

// crowdsOut reports whether storing an op could take the WAL space that a missing, lower op needs.
// Ops above a missing one cannot be executed, so no checkpoint covers them. A WAL full of them
// would stay full forever (R17).
func (h *Host) crowdsOut(op wire.Op) bool {
	if !h.storage.walQueue.pressed.Load() {
		return false
	}
	now := h.core.Standing()
	return now.Status == vsr.StatusNormal && h.core.LacksOp() &&
		op > min(now.Head, now.CommitMin+vsr.RepairWindow)
}

// executed records an executed op, and begins a checkpoint at that op if one is due.
func (h *Host) executed(header *wire.PrepareHeader) {
	c := &h.checkpoints
	c.applied, c.appliedAt, c.atChange = header.ID(), header.Timestamp, h.isChange(header)
	c.bytes += int64(header.BodyBytes())
	if f := &h.files; f.store != nil && f.machine.Start() != c.start {
		c.start, c.deletedAt = f.machine.Start(), header.Op
	}
	due := header.Op >= c.next || c.bytes >= h.storage.options.Log.FileBytes
	if h.stream.machine != nil {
		due = h.stream.machine.Executed(header) || h.stream.checkpointDue
	}
	if due && c.inFlight == 0 && c.wait == 0 {
		h.takeCheckpoint()
	}
	h.writeTail()
}

// takeCheckpoint begins a checkpoint at the last executed op. The I/O queues sync the segments,
// write the snapshot and update the superblock. It begins none if that op changes the voters, or
// while a streaming state machine has applied later ops than the host.
func (h *Host) takeCheckpoint() {
	c := &h.checkpoints
	if c.atChange { // A log needs the change's header to show that its epoch has ended (R30).
		return
	}
	h.stream.checkpointDue = h.machineIsAhead()
	if h.stream.checkpointDue {
		return
	}
	c.inFlight++
	c.bytes = 0
	var state, clients []byte
	if h.files.store == nil {
		state, clients = h.sessions.Parts()
	} else { // A partition's state is captured below, once its messages are in the segments.
		clients = h.sessions.Table().AppendSnapshot(nil)
	}
	if h.storage.options.Defects.Has(DefectSessionsVolatile) {
		clients = clienttable.New(h.config.Sessions).AppendSnapshot(nil)
	}
	job := &checkpointJob{group: h.group, snapshot: checkpoint.Snapshot{
		Cluster: h.storage.options.Cluster, Group: h.config.Group, Prepare: c.applied,
		Timestamp: c.appliedAt, State: state, Clients: clients,
	}}
	if h.executedMembers != nil {
		job.snapshot.Members = h.executedMembers.Encode()
	}
	if h.stream.machine != nil {
		h.writeState(job)
		return
	}
	if h.files.store == nil {
		h.storage.takeCheckpoint(job)
		return
	}
	persist := h.files.machine.Flush(true)
	h.offload(func() (err error) { job.snapshot.State, err = persist(); return err }, func(err error) {
		if err != nil {
			h.onCheckpoint(&checkpointDone{job: job, failed: true})
			return
		}
		h.storage.takeCheckpoint(job)
	})
}

// Cover reports whether a durable checkpoint covers every executed op. If not, it begins a
// checkpoint, unless one is already in flight. Call it repeatedly until it reports true, for
// example before a shutdown. It also reports true if waiting is useless. That is so if a streaming
// state machine is ahead of the host while the replica waits for a view. The host cannot catch up
// and take a checkpoint before that view starts.
func (h *Host) Cover() bool {
	c := &h.checkpoints
	waitsForView := h.machineIsAhead() && len(h.executes) == 0 && h.Stop() == vsr.StopNotNormal
	if c.applied.Op <= c.prepare.Op || waitsForView {
		return true
	}
	if c.inFlight == 0 {
		h.takeCheckpoint()
	}
	return false
}

// checkpointRetryTicks is the delay before a failed checkpoint is tried again. It counts ticks and
// not ops, because a host whose checkpoint is too old accepts no more ops.
const checkpointRetryTicks = 4 * retryTicks

// onCheckpoint handles the end of a checkpoint. On success, the superblock now refers to it. A
// checkpoint fails if the disk was full, if the state machine could not take its snapshot, or if a
// newer checkpoint was installed. It also fails if its snapshot differs from an earlier snapshot of
// the same op.
func (h *Host) onCheckpoint(done *checkpointDone) {
	c, job := &h.checkpoints, done.job
	c.inFlight--
	h.leaveLine()
	h.stream.trimDue = true
	if done.differs {
		h.repair.unreproducible = job.snapshot.Prepare.Op
		c.next = job.snapshot.Prepare.Op + 1
	}
	if done.failed || job.id.Op < c.prepare.Op {
		c.wait = checkpointRetryTicks
		h.stream.checkpointDue = h.stream.machine != nil && c.applied.Op > c.prepare.Op
		return
	}
	h.stream.checkpointDue = false
	c.prepare, c.ref, h.repair.snapshot = job.snapshot.Prepare, job.id, 0
	if f := &h.files; f.store != nil {
		layout, _ := f.machine.Layout(job.snapshot.State) // This host made or verified the snapshot.
		f.start = layout.Mark.Start
		h.trim()
	}
	h.adoptState(job.snapshot.State)
	h.planCheckpoint()
	if job.install && h.stream.machine != nil {
		h.loadState(job)
		return
	}
	if job.install {
		h.installed(job)
		return
	}
	h.counters.Checkpoints++
	h.step(vsr.Checkpointed{ID: job.snapshot.Prepare})
}

// tickCheckpoints begins an overdue checkpoint, and answers the WAL's requests for space. If ops
// have been executed since the last checkpoint, the host answers by joining the line for a new one.
// Otherwise it rewrites the state record, if the WAL needs that.
func (h *Host) tickCheckpoints() {
	h.tickFiles()
	c := &h.checkpoints
	c.wait = max(0, c.wait-1)
	if c.inFlight > 0 {
		return
	}
	// The next checkpoint may be due as soon as the last one ends. The tick must start it, because a
	// host whose checkpoint is too old accepts no op that could trigger it.
	if c.wait == 0 && (c.overdue() || h.stream.checkpointDue) {
		h.takeCheckpoint()
		if !h.machineIsAhead() {
			return
		}
	}
	need := h.storage.takeBlocking(h.group)
	if need != (wal.Need{}) {
		h.retention.demanded = c.applied.Op
	}
	switch {
	case need != (wal.Need{}) && c.applied.Op > c.prepare.Op:
		h.joinLine()
	case need.State: // The oldest WAL file has the group's newest state record.
		h.counters.Repeated++
		h.step(vsr.RepeatState{})
	}
	if c.wait == 0 && c.freesSpace() {
		h.joinLine() // Take turns: the purge of a stream affects many partitions at once.
	}
	h.advanceInLine()
}

// Checkpoint returns the op that the newest durable checkpoint covers, zero if there is none.
func (h *Host) Checkpoint() wire.PrepareID { return h.checkpoints.prepare }
