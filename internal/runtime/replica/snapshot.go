package replica

import (
	"errors"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// A crash at any point of a checkpoint must leave either the old checkpoint with its log, or the
// new one. The storage therefore keeps a strict order (R17): sync the WAL, write the snapshot,
// refer to it in the superblock, and only then release WAL files. This file has those phases, and
// decides which groups must act when the WAL needs space.

// checkpointJob is a checkpoint on its way through the I/O queues.
type checkpointJob struct {
	group    *group
	snapshot checkpoint.Snapshot
	// install is set if the checkpoint came from another replica (R21).
	install bool
	// ofBoot is set if a boot has started from the snapshot, and waits for the job (start.go).
	ofBoot bool
	// id is the reference for the superblock, once the snapshot is written.
	id wire.PrepareID
	// askedForSpace is set once the job has asked the WAL for space.
	askedForSpace bool
}

// checkpointDone is the result of a checkpointJob.
type checkpointDone struct {
	job *checkpointJob
	// failed is set if the disk was full, the group was deleted, or a newer checkpoint exists.
	failed bool
	// differs is set with failed if the superblock refers to a snapshot of the same op with different
	// bytes.
	differs bool
}

func (j *checkpointJob) succeeded() Completion {
	return Completion{Group: j.group.config.Group, checkpoint: &checkpointDone{job: j}}
}

func (j *checkpointJob) failed() Completion {
	done := j.succeeded()
	done.checkpoint.failed = true
	return done
}

// waitsForSpace reports whether the job has found the disk full, and must be retried until it
// succeeds. That is so for an install and for a boot's checkpoint. Any other job fails if its
// second attempt finds the disk full too.
func (j *checkpointJob) waitsForSpace() bool { return j.askedForSpace && (j.install || j.ofBoot) }

// differsFrom reports whether the job would replace the referenced snapshot by other bytes. The
// superblock would refuse that, and the next boot would find no snapshot that matches it.
//
// A replica takes a second snapshot of an op to replace a corrupt one. The bytes need not be the
// same: the first may have come from a peer, or the state machine may write a map in random order.
func (j *checkpointJob) differsFrom(referenced wire.PrepareID) bool {
	if j.snapshot.Prepare.Op != referenced.Op {
		return false
	}
	_, id := checkpoint.Encode(j.snapshot)
	return id != referenced
}

// takeCheckpoint queues a checkpoint. The WAL is synced first, because a snapshot may cover only
// durable ops.
func (s *Storage) takeCheckpoint(job *checkpointJob) {
	s.walQueue.submit(logJob{durable: true, then: job})
}

func (l *stateQueue) snapshot(job *checkpointJob) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.snapshots = append(l.snapshots, job)
	wake.Up(l.wake)
}

// writeSnapshot writes a checkpoint's snapshot, and queues its reference for the superblock.
func (s *Storage) writeSnapshot(job *checkpointJob) ([]Completion, error) {
	if s.isGone(job.group) || job.snapshot.Prepare.Op < job.group.state.Checkpoint.Op {
		job.group.awaitsRoom.Store(false)
		return []Completion{job.failed()}, nil
	}
	if !job.install && job.differsFrom(job.group.state.Checkpoint) {
		done := job.failed()
		done.checkpoint.differs = true
		return []Completion{done}, nil
	}
	directory := datadir.Snapshots(job.group.config.Group)
	id, err := checkpoint.Write(s.disk, directory, job.snapshot)
	if errors.Is(err, storage.ErrFull) {
		s.stateQueue.fullWrites.Add(1)
	}
	switch {
	case errors.Is(err, storage.ErrFull) && (!job.askedForSpace || job.waitsForSpace()):
		job.askedForSpace = true
		if job.install {
			job.group.awaitsRoom.Store(true)
		}
		s.stateQueue.wait(job)
		s.askForSpace()
		return nil, nil
	case errors.Is(err, storage.ErrFull):
		return []Completion{job.failed()}, nil
	case err != nil:
		return nil, err
	}
	job.id = id
	s.stateQueue.submit(stateChange{group: job.group, checkpoint: job})
	return nil, nil
}

// FullWrites returns how often a write of a snapshot or of the superblock has found the disk full.
// Any goroutine may call it.
func (s *Storage) FullWrites() uint64 { return s.stateQueue.fullWrites.Load() }

// wait requeues a snapshot that found the disk full, and pauses the queue.
func (l *stateQueue) wait(job *checkpointJob) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.snapshots = append(l.snapshots, job)
	l.full = true
}

func (s *Storage) cleanSnapshots(changes []stateChange) error {
	for i := range changes {
		if c := &changes[i]; c.checkpoint != nil {
			directory := datadir.Snapshots(c.group.config.Group)
			if err := checkpoint.Clean(s.disk, directory, c.checkpoint.id.Op); err != nil {
				return err
			}
		}
	}
	return nil
}

// release allows the WAL to reclaim a group's ops up to op. The superblock must refer to a
// checkpoint that covers them (R17).
func (s *Storage) release(g *group, op wire.Op) {
	s.mu.Lock()
	g.released = max(g.released, op)
	s.mu.Unlock()
	s.walQueue.mu.Lock()
	defer s.walQueue.mu.Unlock()
	s.walQueue.mayRelease = true
	wake.Up(s.walQueue.wake)
}

// For every groupsPerShare groups, the WAL may keep shareBytes beyond Options.LiveFiles.
const (
	groupsPerShare = 128
	shareBytes     = 64 << 20
)

// liveFiles returns how many files the WAL may have before it asks for checkpoints. To release the
// oldest file, every group with records in it must write once, so the limit grows with the number
// of groups. The caller holds s.mu.
func (s *Storage) liveFiles() int {
	extra := int64(len(s.groups)/groupsPerShare) * shareBytes
	return s.options.LiveFiles + int(extra/s.options.Log.FileBytes)
}

// releasePause returns the ticks until releaseLog may run again. gained counts the files and ops
// that its last run has released or moved. Each checkpoint and state record triggers releaseLog,
// which visits all groups and delays the appends. With many groups, a run that has gained nothing
// is therefore not repeated at once. The caller holds s.mu.
func (s *Storage) releasePause(gained int) int {
	if gained > 0 {
		return 0
	}
	return min(2*(len(s.groups)/groupsPerShare), retryTicks)
}

// releaseLog releases the WAL files that checkpoints cover. If the WAL stays short of space, it
// moves the uncovered ops out of the oldest file, and asks the groups that still need that file for
// a checkpoint or a state record.
//
// A move copies the ops to the end of the WAL. It helps only if the WAL has enough garbage, that
// is, records that are no longer needed. A WAL that is nearly full and has little garbage is called
// dense. Every group is then asked for a checkpoint.
//
// A WAL with a damaged file frees its oldest files in the same way, until that file is gone. Each
// later boot would otherwise distrust all logs again, long after their repair (R15).
func (s *Storage) releaseLog() error {
	if s.awaitsMissingFiles() {
		return nil
	}
	s.mu.Lock()
	untroubled := !s.log.Pressed() && !s.walQueue.pressed.Load() && !s.log.ShowsDamage()
	if s.log.Files() == 1 && len(s.gone) == 0 && untroubled {
		s.mu.Unlock()
		return nil // No file can go, so a pass over all groups would find nothing.
	}
	// bases has, for each group, the op up to which its records may go.
	bases := make(map[wire.GroupID]wire.Op, len(s.records)+len(s.groups))
	for id := range s.records { // Groups without a host yet.
		bases[id] = 0
	}
	for id, g := range s.groups {
		bases[id] = g.released
	}
	sweep, knownDense := s.collectDeleted(bases), s.ticks < s.denseUntil
	s.mu.Unlock()
	s.stateQueue.sweep(sweep)
	released, err := s.log.Release(bases)
	if err != nil {
		return err
	}
	knownDense = knownDense && released == 0
	moved, tight := 0, !knownDense && s.log.Tight(bases)
	// tight says that the WAL needs a move, because its space is running out. Damage alone justifies a
	// move only while space is not short (Pressed), because the copies take space.
	moves := tight || s.log.ShowsDamage() && !s.log.Pressed()
	if released == 0 && moves {
		if moved, released, err = s.moveOldest(bases); err != nil {
			return err
		}
	}
	pressed := s.log.Pressed()
	// dense is set if the WAL is nearly full (Brimming), and a move would not help. The ops in the
	// oldest file may never commit, and can be moved only after the checkpoints of other groups have
	// freed space.
	dense := !knownDense && s.log.Brimming() && !tight
	// Tight also forces a move when the file reserved for state records is filling up. If the WAL has
	// little garbage (it is not Sparse), that move frees no space, so the WAL counts as dense too.
	forced := tight && s.log.Brimming() && !s.log.Sparse(bases)
	s.walQueue.pressed.Store(pressed)
	clear(s.awaited)
	s.mu.Lock()
	defer s.mu.Unlock()
	if dense {
		s.denseUntil = s.ticks + retryTicks
	}
	dense = dense || forced
	// Renew the requests to the groups. While the WAL is known to be dense, an unanswered request for
	// a checkpoint stays.
	for _, g := range s.groups {
		g.blocking = wal.Need{Checkpoint: dense || knownDense && g.blocking.Checkpoint}
	}
	if pressed || s.log.ShowsDamage() || s.options.LiveFiles > 0 && s.log.Files() > s.liveFiles() {
		s.askBlockingGroups(bases, pressed)
	}
	if dense || len(s.awaited) > 0 {
		s.demands.Add(1)
	}
	l := &s.walQueue
	l.mu.Lock()
	defer l.mu.Unlock()
	s.expireDeletions(released)
	l.released, l.moved = l.released+released, l.moved+moved
	l.releasePause = s.releasePause(released + moved)
	l.releaseCut = s.options.Log.ReleaseMax > 0 && released >= s.options.Log.ReleaseMax
	l.mayRelease = l.mayRelease || released > 0 && moves // The next file may need a move too.
	l.retry = l.retry || released > 0 && len(l.held) > 0
	return nil
}

// askBlockingGroups finds the groups that still need the oldest file. It asks each for the
// checkpoint or state record that would let the WAL release that file. For a group that is deleted
// or has no host, it asks another group for a checkpoint; see [Storage.holder]. If pressed is set,
// the state records of the asked groups may use all of the WAL's reserve. The caller holds s.mu.
func (s *Storage) askBlockingGroups(bases map[wire.GroupID]wire.Op, pressed bool) {
	for id, need := range s.log.Blocking(bases) {
		if g := s.holder(id); g != nil {
			s.awaited[g.config.Group] = pressed
			g.blocking.Checkpoint = g.blocking.Checkpoint || need.Checkpoint || g.config.Group != id
			g.blocking.State = g.blocking.State || need.State && g.config.Group == id
		}
	}
}

// moveOldest moves the uncovered ops out of the oldest file, and then tries to release it.
//
// Source: R17; LogSpace!Move.
func (s *Storage) moveOldest(bases map[wire.GroupID]wire.Op) (moved, released int, err error) {
	moved, err = s.log.Move(bases)
	if err != nil && !errors.Is(err, wal.ErrFull) {
		return moved, 0, err
	}
	released, err = s.log.Release(bases)
	return moved, released, err
}

// takeBlocking returns and clears the WAL's request to a group: a checkpoint or a state record.
func (s *Storage) takeBlocking(g *group) wal.Need {
	s.mu.Lock()
	defer s.mu.Unlock()
	blocking := g.blocking
	g.blocking = wal.Need{}
	return blocking
}

// breakDown makes the storage fail with a fatal error that a host has found.
func (s *Storage) breakDown(err error) {
	l := &s.walQueue
	l.mu.Lock()
	defer l.mu.Unlock()
	l.broken = err
	wake.Up(l.wake)
}

// Moved returns how many bodies the WAL has moved since the boot, to release files whose ops did
// not commit.
func (s *Storage) Moved() int {
	s.walQueue.mu.Lock()
	defer s.walQueue.mu.Unlock()
	return s.walQueue.moved
}

// Released returns how many WAL files were released since the boot.
func (s *Storage) Released() int {
	s.walQueue.mu.Lock()
	defer s.walQueue.mu.Unlock()
	return s.walQueue.released
}
