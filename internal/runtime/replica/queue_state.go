package replica

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// A view change or a checkpoint must update the superblock, which all groups share. When a node
// fails, thousands of groups change views at once. This queue therefore merges all waiting changes
// into one update. It also writes snapshots, and removes deleted groups' files.

// stateQueue is the I/O queue of the superblock and of snapshots.
type stateQueue struct {
	wake chan struct{}
	// fullWrites counts the writes that have found the disk full; see [Storage.FullWrites].
	fullWrites atomic.Uint64

	mu sync.Mutex
	// changes wait for the next update of the superblock.
	changes []stateChange
	// snapshots wait to be written. The ops that they cover are synced.
	snapshots []*checkpointJob
	// sweeping are deleted groups whose files wait to be removed.
	sweeping []wire.GroupID
	// full is set after the disk was full. The queue then pauses until space is freed or retryTicks
	// pass.
	full  bool
	ticks int

	// updates counts the writes of the superblock; see [Storage.Updates].
	updates int
}

// stateChange is a change to one group's entry in the superblock.
type stateChange struct {
	group *group
	// superblock has the views to store. It is ignored if checkpoint is set.
	superblock vsr.Superblock
	commitMax  wire.Op
	checkpoint *checkpointJob
}

func (l *stateQueue) submit(change stateChange) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changes = append(l.changes, change)
	wake.Up(l.wake)
}

func (l *stateQueue) ready() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.full && (len(l.changes) > 0 || len(l.snapshots) > 0 || len(l.sweeping) > 0)
}

func (l *stateQueue) tick() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ticks++
	if l.full && l.ticks%retryTicks == 0 {
		l.full = false
		wake.Up(l.wake)
	}
}

func (l *stateQueue) tryAgain() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.full = false
	wake.Up(l.wake)
}

func (s *Storage) storeSuperblock(g *group, sb vsr.Superblock, commitMax wire.Op) {
	s.stateQueue.submit(stateChange{group: g, superblock: sb, commitMax: commitMax})
}

// workState does the most urgent piece of the queue's work: an update of the superblock with all
// waiting changes, or else one snapshot, or else the removal of deleted groups. If the next
// snapshot waits for disk space, the removal goes first, because it may free that space.
func (s *Storage) workState() ([]Completion, error) {
	s.superMu.Lock()
	defer s.superMu.Unlock()
	l := &s.stateQueue
	l.mu.Lock()
	changes := l.changes
	l.changes = nil
	var job *checkpointJob
	if len(changes) == 0 && len(l.snapshots) > 0 &&
		(len(l.sweeping) == 0 || !l.snapshots[0].waitsForSpace()) {
		job, l.snapshots = l.snapshots[0], l.snapshots[1:]
	}
	var sweep []wire.GroupID
	if len(changes) == 0 && job == nil {
		sweep, l.sweeping = l.sweeping, nil
	}
	l.mu.Unlock()
	switch {
	case job != nil:
		return s.writeSnapshot(job)
	case len(sweep) > 0:
		return nil, s.sweep(sweep)
	}
	return s.updateSuperblock(changes)
}

// updateSuperblock makes the changes of all groups durable in one update.
func (s *Storage) updateSuperblock(changes []stateChange) ([]Completion, error) {
	changes = slices.DeleteFunc(changes, func(c stateChange) bool { return s.isGone(c.group) })
	if len(changes) == 0 {
		return nil, nil
	}
	done, err := s.writeChanges(changes)
	for _, c := range changes {
		if c.checkpoint == nil || c.checkpoint.install { // A view or an install blocks the replica.
			c.group.awaitsRoom.Store(isFull(err))
		}
	}
	if isFull(err) {
		s.stateQueue.putBack(changes)
		s.askForSpace()
		return nil, nil
	}
	return done, err
}

// isFull reports whether an update of the superblock has found no space, and may be tried again. A
// retry is impossible if the failure has also poisoned the superblock's store, which then refuses
// all further updates.
func isFull(err error) bool {
	return errors.Is(err, storage.ErrFull) && !errors.Is(err, superblock.ErrPoisoned)
}

// writeChanges updates the superblock, and removes the snapshots that it no longer refers to. The
// caller holds superMu.
func (s *Storage) writeChanges(changes []stateChange) ([]Completion, error) {
	next := map[*group]superblock.VsrState{}
	var order []*group
	for i := range changes {
		c := &changes[i]
		state, known := next[c.group]
		if !known {
			state = c.group.state
			order = append(order, c.group)
		}
		next[c.group] = c.apply(state)
	}
	states := make([]superblock.GroupState, len(order))
	for i, g := range order {
		states[i] = superblock.GroupState{Group: g.config.Group, VsrState: next[g]}
	}
	if err := s.super.Write(states...); err != nil {
		return nil, fmt.Errorf("update superblock: %w", err)
	}
	s.stateQueue.updated()
	var done []Completion
	for i := range changes {
		c := &changes[i]
		c.group.state = next[c.group]
		// The superblock now refers to the snapshot that the boot started from, or to a newer one, so the
		// WAL may release the ops that it covers.
		if g := c.group; g.unreferenced > 0 {
			s.release(g, g.unreferenced)
			g.unreferenced = 0
		}
		if c.checkpoint != nil {
			done = append(done, c.checkpoint.succeeded())
			continue
		}
		done = append(done, Completion{
			Group: c.group.config.Group, input: vsr.SuperblockStored{Superblock: c.superblock},
		})
	}
	return done, s.cleanSnapshots(changes)
}

func (c *stateChange) apply(state superblock.VsrState) superblock.VsrState {
	if c.checkpoint != nil {
		state.Checkpoint = c.checkpoint.id
		state.CommitMax = max(state.CommitMax, c.checkpoint.id.Op)
		return state
	}
	// Corruption can destroy the log of the superblock's log view. The replica then continues with
	// an older log. The superblock keeps the higher log view, so that each boot distrusts that log
	// until the replica has adopted a later one (R2).
	state.View, state.LogView = c.superblock.View, max(state.LogView, c.superblock.LogView)
	state.CommitMax = max(state.CommitMax, c.commitMax)
	return state
}

// putBack requeues changes that found the disk full, ahead of all others.
func (l *stateQueue) putBack(changes []stateChange) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changes = append(changes, l.changes...)
	l.full = true
	l.fullWrites.Add(1)
}

func (l *stateQueue) updated() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.updates++
}

// Updates returns how often the superblock was written since the boot.
func (s *Storage) Updates() int {
	s.stateQueue.mu.Lock()
	defer s.stateQueue.mu.Unlock()
	return s.stateQueue.updates
}

// askForSpace asks the WAL's queue to free disk space by deleting a spare file, which the WAL keeps
// for reuse.
func (s *Storage) askForSpace() {
	s.walQueue.mu.Lock()
	defer s.walQueue.mu.Unlock()
	s.walQueue.needSpace = true
	wake.Up(s.walQueue.wake)
}
