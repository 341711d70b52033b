package inspect

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/viewstamp/viewstamp/internal/engine"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/recovery"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// Library is the part of a [Report] that exists only for a data directory of package replicate, the
// library for replicating a program's own state machine.
type Library struct {
	// FeatureLevel is the level that the directory requires.
	FeatureLevel int `json:"feature_level"`
	// StateBytes is the size of the checkpoint's state file, or 0 if there is none.
	StateBytes int64 `json:"state_bytes"`
	// Durable reports that the state machine has files of its own, which are not inspected.
	Durable bool `json:"durable"`
	// Index is the index of the checkpoint's last command. The state machine's own files must include
	// that command.
	Index uint64 `json:"index"`
}

const libraryRemedy = "see 'Replace a lost disk' in docs/library/operate.md"

// findLibrary returns a [Library] if the directory belongs to package replicate, and nil if it
// belongs to the broker. The library's cluster names have a prefix, but the superblock has only a
// hash of the name. So findLibrary looks for three other signs: that prefix in the member list, a
// durable state machine, and a checkpoint in the library's format. A library's directory with none
// of them is taken for the broker's. Its report is still correct, because it has no state to read.
func findLibrary(
	disk storage.Disk, record superblock.Record, stored memberlist.Stored,
) (library *Library, err error) {
	// Errors of these two reads are ignored here, because the group's report includes them.
	durable, _ := statefile.Store{Disk: disk, Group: groups.First}.HasMachine()
	state, _ := record.Find(groups.First)
	found, _ := checkpoint.Inspect(disk, datadir.Snapshots(groups.First), groups.First, state)

	named := stored.List != nil && strings.HasPrefix(stored.List.Cluster, recovery.LibraryPrefix)
	if named || durable || statefile.IsManifest(found.Snapshot.State) {
		var level uint8
		level, err = datadir.Level(disk)
		library = &Library{FeatureLevel: int(level), Durable: durable}
	}
	return library, err
}

// readState verifies the state file of a checkpoint, and returns why a node would refuse it, or "".
func (l *Library) readState(disk storage.Disk, s *checkpoint.Snapshot) (refused string, err error) {
	if err := engine.CheckDirectory(disk); errors.Is(err, engine.ErrDiverged) {
		refused = err.Error()
	} else if err != nil {
		return "", err
	}
	if s.Prepare.Op == 0 {
		return refused, nil
	}
	manifest, err := statefile.Decode(s.State)
	if err != nil {
		return "", fmt.Errorf("inspect the checkpoint of op %d: %w", s.Prepare.Op, err)
	}
	l.StateBytes, l.Index = manifest.Bytes, manifest.Index
	files := statefile.Store{Disk: disk, Group: groups.First}
	_, err = io.Copy(io.Discard, files.NewReader(&manifest))
	if errors.Is(err, statefile.ErrCorrupt) {
		return fmt.Sprintf("%v; %s", err, libraryRemedy), nil
	}
	return refused, err
}
