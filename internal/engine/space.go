package engine

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// Only a snapshot lets a node release its log. A node that kept the log until its disk was full
// could take no snapshot, and would stay full. So a node counts as short of space early, while its
// next snapshot still fits. The node may keep old files for a peer, or for a backup (a copy of the
// state that the user takes). Both are called holders. Once the node is short of space, a holder
// must give up those files (internal/runtime/replica/holders.go).

// Some space must stay free beyond that for the next snapshot, because the log goes on growing
// while the snapshot is written. That spare space follows the recent growth of the log. A node that
// logs 100 KiB a second spares 18 MiB, and one that logs 6 MiB a second or more spares 128 MiB.
const (
	// spareMin has room for two more WAL files.
	spareMin = 16 << 20
	// spareMax has room for the commands between two snapshots, times spareFactor.
	spareMax = spareFactor * spacingMin
	// spareFactor allows for a machine's database, which may grow by several times as much as the log.
	spareFactor = 4
	// growthTicks is about the time over which the growth of the log counts as recent.
	growthTicks = 500
)

var errBackupEnded = errors.New("this node is short of space, and has ended the backup to take a " +
	"snapshot; take the backup faster, or at a node with more free space")

// space tracks how much disk space the log and a running backup keep. Only the event loop uses it,
// except for the lock and the atomic fields.
type space struct {
	// released is the op up to which the log has been released. logBytes is the size of the ops that
	// were executed since that release.
	released wire.Op
	logBytes int64
	// growth is the size of the recently logged ops. Each tick forgets a part of it. logged is the
	// host's count of logged bytes at the last tick.
	growth int64
	logged uint64
	// backup is the function that cancels the running backup. It is nil if no backup runs.
	backup atomic.Pointer[context.CancelCauseFunc]
	// watched is the value of the field backup at the last tick, so that a new backup is noticed.
	// loggedBefore is the host's count of logged bytes when that backup began.
	watched      *context.CancelCauseFunc
	loggedBefore uint64
	// backups is a lock that lets one backup run at a time. If a backup has delayed a snapshot, the
	// snapshot gets the lock next.
	backups turns
	// snapshotWaits is set while the last attempt at a snapshot has failed or was postponed.
	snapshotWaits atomic.Bool
	// lastFailure is the error of the last snapshot that has failed without stopping the node.
	lastFailure atomic.Pointer[error]
	// snapshotHasTurn is set while the lock backups is held on behalf of a snapshot: from the end of a
	// backup that has delayed the snapshot until the next attempt at it has ended.
	snapshotHasTurn atomic.Bool
}

// endBackupTurn is called at the end of a backup. It normally releases the lock space.backups. But
// if a snapshot waits, or if the backup was cancelled to make way for one (yielded), it keeps the
// lock for that snapshot. Otherwise a series of backups could postpone the snapshot until the disk
// is full.
func (e *Engine) endBackupTurn(yielded bool) {
	if s := &e.space; yielded || s.snapshotWaits.Load() {
		s.snapshotHasTurn.Store(true)
	} else {
		s.backups.end()
	}
}

// endSnapshotTurn lets the next backup run, if the snapshot holds the lock.
func (s *space) endSnapshotTurn() {
	if s.snapshotHasTurn.Swap(false) {
		s.backups.end()
	}
}

// beginSnapshot must be called before each attempt at a snapshot. Call the returned function after
// that attempt.
func (s *space) beginSnapshot() (end func(succeeded bool)) {
	hasTurn := s.snapshotHasTurn.Load()
	return func(succeeded bool) {
		if s.snapshotWaits.Store(!succeeded); hasTurn {
			s.endSnapshotTurn()
		}
	}
}

// watchSpace decides at each tick whether the node is short of space, before the holders ask. It
// assumes that the state may have grown by as much as the log since the last snapshot.
func (e *Engine) watchSpace() {
	s, host := &e.space, e.group.Host()
	if released := host.Standing().Checkpoint; released != s.released {
		s.released, s.logBytes = released, 0
	}
	usage := host.Usage()
	logged := host.Counters().LoggedBytes
	s.growth += int64(logged-s.logged) - s.growth/growthTicks
	s.logged = logged
	if free := e.config.FreeBytes; free != nil {
		spare := min(spareMin+spareFactor*s.growth, spareMax)
		e.storage.SetShort(free() < usage.State+s.logBytes+spare)
	}
	// Ask for the postponed snapshot now. The host would repeat it only after a pause, in which the
	// disk could fill. Cover reports true if no new checkpoint is needed.
	if s.snapshotHasTurn.Load() && host.Cover() {
		s.endSnapshotTurn()
	}
	kept := e.watchBackup()
	if e.catchUp.skipped || e.keepsLogForAbsence() {
		kept = max(kept, s.logBytes)
	}
	e.counters.pinnedBytes.Store(uint64(usage.Pinned))
	e.counters.keptLogBytes.Store(uint64(kept))
}

// watchBackup ends the running backup if the node needs its space. It returns the bytes of the log
// that the backup keeps, which is 0 until a snapshot would be due.
func (e *Engine) watchBackup() (kept int64) {
	s, host := &e.space, e.group.Host()
	cancel, logged := s.backup.Load(), host.Counters().LoggedBytes
	if cancel != s.watched {
		s.watched, s.loggedBefore = cancel, logged
	}
	if cancel == nil || logged-s.loggedBefore < spacingMin {
		return 0
	}
	if !host.MayKeep(replica.HolderBackup, wire.NoReplica) && s.backup.CompareAndSwap(cancel, nil) {
		(*cancel)(errBackupEnded)
	}
	return int64(logged - s.loggedBefore)
}

// backupWriter lets a backup end while its destination hangs in a Write, so that the machine is
// free again. It calls the destination on another goroutine, for one block at a time.
type backupWriter struct {
	engine *Engine
	call   *call
	to     io.Writer
	// done is closed when the last Write of the destination has returned. It is nil before the first.
	done chan struct{}
	// err and panicked are the outcome of that Write.
	err      error
	panicked any
}

// Write implements io.Writer. After an error it must not be called again.
func (w *backupWriter) Write(p []byte) (int, error) {
	block, done := bytes.Clone(p), make(chan struct{}) // The destination may outlast this call.
	w.done = done
	w.engine.config.Go(func() {
		defer close(done)
		defer func() { w.panicked = recover() }()
		// This error remains only if the next line panics.
		w.err = errors.New("the backup's writer has panicked")
		_, w.err = w.to.Write(block)
	})
	if !w.engine.env.Clock.Wait(w.call, done, 0) {
		return 0, w.call.Err()
	}
	if w.err != nil {
		return 0, w.err
	}
	return len(p), nil
}

// wait returns once the destination is no longer in use. If the destination has panicked, wait
// panics with the same value.
func (w *backupWriter) wait() {
	if w.done != nil && w.engine.env.Clock.Wait(context.Background(), w.done, 0) &&
		w.panicked != nil {
		panic(w.panicked)
	}
}
