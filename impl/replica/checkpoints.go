package replica

import (
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/checkpoint"
	"github.com/viewstamp/viewstamp/impl/clienttable"
	"github.com/viewstamp/viewstamp/impl/statemachine"
	"github.com/viewstamp/viewstamp/impl/storage"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// DefaultCheckpointOps is how many ops lie between two checkpoints of a server. It bounds what
// a state record holds, 256 bytes an op, and what a boot executes again.
const DefaultCheckpointOps = 4096

// checkpoints is what a host knows of its own.
type checkpoints struct {
	// applied is the op that the machine has come to, at its time.
	applied   wire.PrepareID
	appliedAt uint64
	// prepare is the op that the newest durable one covers, pairing what the superblock says.
	prepare, pairing wire.PrepareID
	// next is the op at which one is due again.
	next wire.Op
	// bytes are those of the bodies executed since the last: one is due also when they would fill a
	// file of the log, so that the log can release it.
	bytes int64
	// wait is for how many ticks none is tried, since the disk had no room for the last.
	wait int
	// underWay counts those that are being made, or installed.
	underWay int
}

// restore puts a snapshot's state in place at a boot.
func (h *Host) restore(boot *Boot) error {
	c, s := &h.checkpoints, boot.Snapshot
	if err := h.openFiles(boot); err != nil {
		return err
	}
	if boot.lost != nil {
		h.repair.snapshot = boot.lost.Expected.Op
		h.divergence.halted = h.config.ReplicaCount == 1 && boot.Recovered.LogBase.Op > 0
		h.config.Log.Error("a snapshot is corrupt; this replica cannot serve its partition until "+
			"another replica has sent one", "group", h.config.Group, "file", boot.lost.File)
	}
	if s != nil {
		if err := h.sessions.RestoreParts(s.State, s.Clients); err != nil {
			return fmt.Errorf("snapshot at op %d: %w", s.Prepare.Op, err)
		}
		h.adoptState(s.State)
		c.prepare, c.pairing = s.Prepare, h.group.state.Checkpoint
		c.applied, c.appliedAt = s.Prepare, s.Timestamp
		if h.config.OnRestore != nil {
			h.config.OnRestore(s.Prepare)
		}
	}
	if h.files.store != nil {
		_ = h.noteDamage(h.files.store.View().Damage()) // The store knows it, and a tick repairs it.
	}
	h.plan()
	return nil
}

// plan sets when the next one is due: also when a state record would fill a quarter of a file of
// the log.
func (h *Host) plan() {
	every := h.storage.stateOps()
	if n := h.config.CheckpointOps; n > 0 {
		every = min(every, n)
	}
	if h.stream.machine != nil { // Its state records omit the headers that do not fit.
		every = streamOps
	}
	h.checkpoints.next = h.checkpoints.prepare.Op + wire.Op(every)
}

// recordOps is how many headers a file of the log has room for.
func (s *Storage) recordOps() int { return max(4, int(s.options.Log.FileBytes)/wire.HeaderBytes) }

// stateOps is how many of them a state record has at most, unless more are uncommitted.
func (s *Storage) stateOps() int { return s.recordOps() / 4 }

// full says that the host takes no new ops: the log has no room for them, or so many are above
// the checkpoint that their headers would fill half a file.
func (h *Host) full() bool {
	last := h.checkpoints.prepare.Op + wire.Op(h.storage.recordOps()/2)
	if h.stream.machine != nil {
		last = h.streamLimit()
	}
	return h.storage.Full() || h.core.Standing().Head > last
}

// crowdsOut says that an op would take the room of what the replica lacks below it. No checkpoint
// covers what cannot be executed: a log that is full of it would be so for good (R17).
func (h *Host) crowdsOut(op wire.Op) bool {
	if !h.storage.logLane.pressed.Load() {
		return false
	}
	now := h.core.Standing()
	lacks := now.CommitMin < min(now.CommitMax, now.Head) && now.Stop != vsr.StopAwaitingExecution
	return now.Status == vsr.StatusNormal && lacks &&
		op > min(now.Head, now.CommitMin+vsr.RepairWindow)
}

// executed takes note of an executed op, and begins a checkpoint if one is due. The state is that
// after this very op.
func (h *Host) executed(header *wire.PrepareHeader) {
	c := &h.checkpoints
	c.applied, c.appliedAt = header.ID(), header.Timestamp
	c.bytes += int64(header.BodyBytes())
	due := header.Op >= c.next || c.bytes >= h.storage.options.Log.FileBytes
	if h.stream.machine != nil {
		due = h.stream.machine.Executed(header)
	}
	if due && c.underWay == 0 && c.wait == 0 {
		h.takeCheckpoint()
	}
	h.flush()
}

// segmented returns the machine if it writes files by itself, on the host's goroutine, else nil.
func (h *Host) segmented() statemachine.Segmented {
	if h.files.store != nil {
		return nil
	}
	m, _ := h.sessions.Machine().(statemachine.Segmented)
	return m
}

// takeCheckpoint begins a checkpoint of what the machine has executed. The storage's lanes sync the
// segments, write the snapshot and update the superblock.
func (h *Host) takeCheckpoint() {
	c := &h.checkpoints
	if m := h.segmented(); m != nil {
		switch err := m.Persist(); {
		case errors.Is(err, storage.ErrFull):
			c.wait = checkpointRetryTicks
			return
		case err != nil:
			h.storage.breakDown(fmt.Errorf("checkpoint of group %d: %w", h.config.Group, err))
			return
		}
	}
	c.underWay++
	c.bytes = 0
	var state, clients []byte
	if h.files.store == nil {
		state, clients = h.sessions.Parts()
	} else { // The machine's snapshot would include its tail.
		clients = h.sessions.Table().AppendSnapshot(nil)
	}
	if h.storage.options.Defects.Has(DefectSessionsVolatile) {
		clients = clienttable.New(h.config.Sessions).AppendSnapshot(nil)
	}
	job := &checkpointJob{group: h.group, snapshot: checkpoint.Snapshot{
		Cluster: h.storage.options.Cluster, Group: h.config.Group, Prepare: c.applied,
		Timestamp: c.appliedAt, State: state, Clients: clients,
	}}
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

// Cover asks for a checkpoint of all that is executed, unless one is under way, and reports whether
// there is one: a process that ends should leave the next boot little to do. It may be called
// again and again.
func (h *Host) Cover() bool {
	c := &h.checkpoints
	if c.applied.Op <= c.prepare.Op {
		return true
	}
	if c.underWay == 0 {
		h.takeCheckpoint()
	}
	return false
}

// checkpointRetryTicks is how much later a checkpoint is tried again that found the disk full. It
// is a time and no number of ops: a host whose checkpoint is too old takes no more of them.
const checkpointRetryTicks = 4 * retryTicks

// onCheckpoint goes on when the superblock names a checkpoint, or it came to nothing: there was
// no room, or a newer one was installed meanwhile.
func (h *Host) onCheckpoint(done *checkpointDone) {
	c, job := &h.checkpoints, done.job
	c.underWay--
	h.stream.trimDue = true
	if done.failed || job.id.Op < c.prepare.Op {
		c.wait = checkpointRetryTicks
		return
	}
	c.prepare, c.pairing, h.repair.snapshot = job.snapshot.Prepare, job.id, 0
	if f := &h.files; f.store != nil {
		layout, _ := f.machine.Layout(job.snapshot.State) // It was made or verified here.
		f.start = layout.Mark.Start
		h.trim()
	}
	h.adoptState(job.snapshot.State)
	h.plan()
	if job.install && h.stream.machine != nil {
		h.loadState(job)
		return
	}
	if job.install {
		h.installed(job)
		return
	}
	if m := h.segmented(); m != nil {
		if err := m.Paired(); err != nil {
			h.storage.breakDown(fmt.Errorf("checkpoint of group %d: %w", h.config.Group, err))
			return
		}
	}
	h.counters.Checkpoints++
	h.step(vsr.Checkpointed{ID: job.snapshot.Prepare})
}

// tickCheckpoints does what a log that fills asks for: a checkpoint, or, if there is nothing new
// to cover, the state record anew.
func (h *Host) tickCheckpoints() {
	h.tickFiles()
	c := &h.checkpoints
	c.wait = max(0, c.wait-1)
	if c.underWay > 0 {
		return
	}
	// One may be due already when the last one ends, and no op come that would begin it: a host
	// whose checkpoint is too old takes none.
	if c.wait == 0 && c.applied.Op >= c.next {
		h.takeCheckpoint()
		return
	}
	switch need := h.storage.takeBlocking(h.group); {
	case need != (wal.Need{}) && c.applied.Op > c.prepare.Op:
		h.takeCheckpoint()
	case need.State: // A record that nothing but ops keeps in the file would change nothing.
		h.counters.Repeated++
		h.step(vsr.RepeatState{})
	}
}

// Checkpoint returns the op that the newest durable checkpoint covers, zero if there is none.
func (h *Host) Checkpoint() wire.PrepareID { return h.checkpoints.prepare }
