package checkpoint

import (
	"errors"
	"fmt"
	"path"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// MismatchError reports that the snapshots of a directory do not match the superblock.
type MismatchError struct {
	// File is the path of the snapshot that is missing or was refused.
	File string
	// Why says what is wrong with it.
	Why Why
	// Expected is the checkpoint reference in the superblock, or zero if there is none.
	Expected wire.PrepareID
}

// Error says in one line what was found, what was expected and what can be done.
func (e *MismatchError) Error() string {
	return fmt.Sprintf("snapshot %s is %s, expected the checkpoint %s of the superblock: restore "+
		"both from one copy, or "+advice.ReplaceDirectory, e.File, e.Why, e.Expected)
}

// IsDamage reports whether an error says that the snapshot is missing or corrupt. A copy from
// another replica can repair that, unlike the other mismatches.
func IsDamage(err error) bool {
	var mismatch *MismatchError
	return errors.As(err, &mismatch) && (mismatch.Why == Missing || mismatch.Why == Damaged)
}

// Discard is a file that recovery does not adopt.
type Discard struct {
	// File is the path of the file.
	File string
	// Why says why it is not adopted.
	Why Why
}

// String returns the file's path and the reason in one line.
func (d Discard) String() string { return d.File + " " + d.Why.String() }

// Recovered is the snapshot that a group starts from.
type Recovered struct {
	// Checkpoint is the reference of the snapshot: its op and checksum. It is zero if no checkpoint
	// was ever taken.
	Checkpoint wire.PrepareID
	// Snapshot is the decoded snapshot.
	Snapshot Snapshot
	// Newer is set if the superblock does not refer to this snapshot yet. The caller must store the
	// reference before its replica relies on the snapshot.
	Newer bool
	// Discarded lists the files that were not adopted.
	Discarded []Discard

	// content is the snapshot's file, which Recover writes again if Newer is set.
	content []byte
}

// Inspect returns what [Recover] would adopt, and changes nothing.
//
// Errors: [*MismatchError]; disk errors.
//
// Source: R17; Core!CheckpointOK.
func Inspect(
	disk storage.Disk, directory string, group wire.GroupID, state superblock.VsrState,
) (Recovered, error) {
	names, err := disk.List(directory)
	if err != nil {
		return Recovered{}, fmt.Errorf("recover checkpoint of group %d: %w", group, err)
	}
	// referencedWhy is the reason why the snapshot that the superblock refers to cannot be used. It
	// stays Missing unless the loop finds a file for that op.
	r, referencedWhy := Recovered{}, Missing
	refuse := func(name string, why Why) (Recovered, error) {
		return Recovered{}, &MismatchError{path.Join(directory, name), why, state.Checkpoint}
	}
	for _, name := range names {
		op, ok := parseName(name)
		file := path.Join(directory, name)
		if name == nameTemporary {
			r.Discarded = append(r.Discarded, Discard{file, Unfinished})
			continue
		}
		if !ok {
			return refuse(name, Foreign)
		}
		content, err := storage.ReadFile(disk, file)
		if err != nil {
			return Recovered{}, fmt.Errorf("recover checkpoint of group %d: %w", group, err)
		}
		s, sum, why := decode(content)
		id := wire.PrepareID{Op: op, Checksum: sum}
		switch {
		case why == OtherVersion:
			return refuse(name, why)
		case why == 0 && (s.Cluster != state.Cluster || s.Group != group || s.Prepare.Op != op):
			return refuse(name, Foreign)
		case why == 0 && op == state.Checkpoint.Op && id != state.Checkpoint:
			why = Unpaired
		case why == 0 && op < state.Checkpoint.Op:
			why = Superseded
		}
		if op == state.Checkpoint.Op {
			referencedWhy = why
		}
		if why != 0 {
			r.Discarded = append(r.Discarded, Discard{file, why})
			continue
		}
		if !r.Checkpoint.IsZero() { // The names are sorted, so this snapshot is newer.
			old := path.Join(directory, fileName(r.Checkpoint.Op))
			r.Discarded = append(r.Discarded, Discard{old, Superseded})
		}
		r.Checkpoint, r.Snapshot, r.content = id, s, content
	}
	if r.Checkpoint.IsZero() && state.Checkpoint.Op > 0 {
		return refuse(fileName(state.Checkpoint.Op), referencedWhy)
	}
	r.Newer = r.Checkpoint.Op > state.Checkpoint.Op
	return r, nil
}

// Recover adopts the newest complete snapshot that is not older than the one in the superblock. It
// removes the other files, except the snapshot that the superblock refers to.
//
// A snapshot that is newer than the superblock's reference comes from a checkpoint that a crash
// interrupted. Its directory entry may not be synced, so that a power loss could still remove it.
// Recover therefore writes the snapshot again before the caller relies on it.
//
// Errors: as for [Inspect], with nothing changed; disk errors.
func Recover(
	disk storage.Disk, directory string, group wire.GroupID, state superblock.VsrState,
) (Recovered, error) {
	r, err := Inspect(disk, directory, group, state)
	if err != nil {
		return Recovered{}, err
	}
	if r.Newer {
		if err := replaceFile(disk, directory, fileName(r.Checkpoint.Op), r.content); err != nil {
			return Recovered{}, fmt.Errorf("recover checkpoint of group %d: %w", group, err)
		}
	}
	// The snapshot that the superblock refers to stays until the superblock refers to a newer one.
	for _, d := range r.Discarded {
		if d.File == path.Join(directory, fileName(state.Checkpoint.Op)) ||
			d.File == path.Join(directory, nameTemporary) && r.Newer { // replaceFile has removed it.
			continue
		}
		if err := disk.Remove(d.File); err != nil {
			return Recovered{}, fmt.Errorf("recover checkpoint of group %d: %w", group, err)
		}
	}
	return r, nil
}
