package statefile

import (
	"context"
	"fmt"
	"io"
	"path"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// nameUnchecked is the name of an empty marker file. It exists while the node has not yet accepted
// the initial data that the user has supplied with the state machine.
const nameUnchecked = "unchecked"

// Basis says what the identity of a first state was computed from. The first state is the data that
// the user supplies with a state machine, before its first command; see [FirstState]. Logs and
// manifests store a Basis as its number.
type Basis uint64

const (
	// BasisNone is for a cluster that has recorded no first state, and never will.
	BasisNone Basis = iota
	// BasisUndecided is for a cluster whose founders (its first members) have yet to agree on a first
	// state.
	BasisUndecided
	// BasisDigest means that the identity comes from the state machine's own digest.
	BasisDigest
	// BasisSnapshot means that the identity comes from a snapshot. Another snapshot of the same state
	// may have other bytes.
	BasisSnapshot
	// BasisDisputed means that the identity comes from one founder's digest or snapshot, and that no
	// majority has agreed on it. A node also records this basis if it keeps its own data although that
	// does not match the cluster's first state.
	BasisDisputed
)

// FirstState identifies the first state: the data that a state machine with its own files holds
// before its first command.
type FirstState struct {
	// Basis says what Sum was computed from.
	Basis Basis
	// Sum is the checksum of the digest or the snapshot.
	Sum wire.Checksum
	// Version is the checksum of the application's version, which determines the format of the digest
	// or the snapshot.
	Version wire.Checksum
}

// Known reports whether the value identifies a state.
func (f FirstState) Known() bool { return f.Basis > BasisUndecided }

// Contradicts reports whether two identities prove that their states differ. Only two digests from
// the same version of the application can prove that.
func (f FirstState) Contradicts(other FirstState) bool {
	return f.Basis == BasisDigest && other.Basis == BasisDigest && f.Version == other.Version &&
		f.Sum != other.Sum
}

// BeforeFirstCommand reports whether a checkpoint was taken before any command was applied, in a
// cluster that records a first state. Until that command, the user may still replace the founders'
// data, so such a checkpoint's state file may be out of date. A node that has accepted its state
// machine's files therefore keeps them, and does not restore that state file.
func (m *Manifest) BeforeFirstCommand() bool { return m.Index == 0 && m.First.Basis != BasisNone }

// Unchecked reports whether [Store.MarkUnchecked] is in effect.
func (s Store) Unchecked() (bool, error) {
	names, err := s.Disk.List(datadir.Segments(s.Group))
	return slices.Contains(names, nameUnchecked), err
}

// MarkUnchecked durably records that the state machine's files are as the user has supplied them,
// and have not been compared with the cluster's first state.
func (s Store) MarkUnchecked() error { return s.mark(nameUnchecked) }

// MarkChecked durably removes the marker of [Store.MarkUnchecked].
func (s Store) MarkChecked() error {
	if err := storage.RemoveIfExists(s.Disk, s.path(nameUnchecked)); err != nil {
		return err
	}
	return s.SyncMarkers()
}

// SetAside durably keeps a snapshot of a first state for the operator, and returns the file's name.
// No node reads or removes that file.
func (s Store) SetAside(
	ctx context.Context, first FirstState, snapshot func(io.Writer) error,
) (name string, err error) {
	const blockBytes = 1 << 20
	name = path.Join(datadir.SetAside, fmt.Sprintf("first-state-%016x", first.Sum.Lo))
	temporary := name + ".tmp" // A failed attempt must not destroy an earlier copy.
	file, err := s.recreateAt(temporary)
	if err != nil {
		return "", err
	}
	// Split is used only to write the snapshot in blocks. Its manifest is not kept.
	blocks := Manifest{Header: Header{BlockBytes: blockBytes}}
	_, err = Split(ctx, blocks, snapshot, func(block []byte, at int64) error {
		_, err := file.WriteAt(block, at)
		return err
	})
	if err == nil {
		err = file.Sync()
	}
	if err = multierr.Combine(err, file.Close()); err != nil {
		return "", multierr.Combine(err, s.Disk.Remove(temporary))
	}
	if err := s.Disk.Rename(temporary, name); err != nil {
		return "", err
	}
	return name, s.Disk.SyncDir(datadir.SetAside)
}
