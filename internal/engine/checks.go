package engine

import (
	"errors"
	"fmt"
	"io/fs"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

// A boot, a recovery and a restore each start from a stored state, and trust it. A state that one
// of them refuses must not get into a cluster through another, so all their checks are in this
// file. "Machine" means the user's state machine.

// divergedMarker is the file that records that the node's state differs from its peers' state. It
// keeps the node from serving that state again after a restart.
const divergedMarker = datadir.SetAside + "/diverged"

// WhenToErase is the warning that follows any advice to replace a directory. If two nodes of three
// give that advice, following it at both would destroy the quorum.
const WhenToErase = "replace a directory only while enough other nodes are ready to elect a " +
	"primary; otherwise see 'After a lost quorum' in docs/library/operate.md"

const replaceDisk = "move the directory aside, and call Join with an empty directory; " +
	advice.KeepDirectory + "; " + WhenToErase

// ErrBehind reports a machine whose files lack commands that the node's log no longer has.
var ErrBehind = errors.New("the checkpoint has no copy of the state, and the machine lacks it")

// CheckDirectory refuses a data directory whose state has diverged.
func CheckDirectory(disk storage.Disk) error {
	f, err := disk.Open(divergedMarker)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	_ = f.Close() // It is empty.
	// The marker "unchecked" means that the node has not yet accepted the machine's initial data as
	// the cluster's. The divergence is then in the database that the machine began with. The usual
	// remedy would erase that database, which may be the only copy, so this case gets its own error.
	files := statefile.Store{Disk: disk, Group: groups.First}
	if unchecked, _ := files.Unchecked(); unchecked { // The node is refused in any case.
		return fmt.Errorf("the file %s records that %w", divergedMarker, errOtherFirstState)
	}
	return fmt.Errorf("%w, as the file %s records", ErrDiverged, divergedMarker)
}

func markDiverged(disk storage.Disk) error {
	f, err := disk.Create(divergedMarker)
	if err == nil {
		err = multierr.Combine(f.Sync(), f.Close(), disk.SyncDir(datadir.SetAside))
	}
	if err != nil {
		return fmt.Errorf("record the divergence: %w", err)
	}
	return nil
}

// Open makes the machine that belongs to a data directory. A machine on disk brings its own files,
// which Open refuses in two cases. The first is that this directory's node has diverged, so that
// the files have a wrong state. The second is that the files got their commands from a node with
// another data directory. Such files may be of another cluster, or newer than a restored backup, so
// the index of their last command says nothing about this log.
//
// Errors: [ErrDiverged]; errors of the disk and of the machine.
func (a *Applier) Open(disk storage.Disk) error {
	if err := a.open(); err != nil || !a.machine.Durable() {
		return err
	}
	if err := CheckDirectory(disk); err != nil {
		return err
	}
	files := statefile.Store{Disk: disk, Group: groups.First}
	// claimed is set if a marker shows that this directory has had a machine on disk before.
	claimed, err := files.HasMachine()
	switch {
	case err != nil:
		return err
	case claimed:
		if err := files.SyncMarkers(); err != nil {
			return err
		}
		a.origin.unchecked, err = files.Unchecked()
		return err
	case a.index > 0:
		return errForeignIndex(a.index)
	}
	// The directory gets its first machine. That machine may have data without having applied a
	// command, so it stays unchecked until that data is compared with the cluster's (first_state.go).
	a.origin.unchecked = true
	if err := files.MarkUnchecked(); err != nil {
		return err
	}
	return files.MarkMachine()
}

func errForeignIndex(index uint64) error {
	return fmt.Errorf("the machine has applied commands up to index %d, but not with this "+
		"directory: if other nodes or a backup have that state, remove the machine's files; "+
		"otherwise start a new cluster from them with Import", index)
}

// readCheckpoint returns the manifest of a checkpoint, and loads its client table.
func readCheckpoint(
	s *checkpoint.Snapshot, table *statemachine.Sessions,
) (statefile.Manifest, error) {
	manifest, err := statefile.Decode(s.State)
	if err == nil {
		err = table.RestoreParts(nil, s.Clients)
	}
	return manifest, err
}

// CheckBackup returns the manifest of a backup's checkpoint. It refuses a checkpoint from which an
// empty machine could not start a new cluster.
func CheckBackup(s *checkpoint.Snapshot) (statefile.Manifest, error) {
	m, err := readCheckpoint(s, statemachine.NewSessions(&collector{}, sessionsConfig()))
	if err == nil && (m.Omitted || opOf(m.Index) > s.Prepare.Op) {
		err = fmt.Errorf("the backup lacks the state as of its op %d, so use another one", s.Prepare.Op)
	}
	return m, err
}

// withRemedy appends advice for the operator to an error that refuses a boot.
func withRemedy(err error) error {
	switch {
	case errors.Is(err, errOtherFirstState): // It has a remedy.
	case errors.Is(err, ErrDiverged):
		return fmt.Errorf("%w; %s", err, divergedRemedy)
	case errors.Is(err, statefile.ErrCorrupt):
		return fmt.Errorf("%w: %s", err, replaceDisk)
	case errors.Is(err, ErrBehind):
		return fmt.Errorf("%w: if the machine's files are lost or old, keep the directory, and replace "+
			"them by a copy from another node that is stopped and has come as far; or move them "+
			"aside, %s", err, replaceDisk)
	}
	return err
}
