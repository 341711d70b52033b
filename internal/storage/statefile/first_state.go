package statefile

import (
	"context"
	"fmt"
	"io"
	"path"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// nameUnchecked is the marker of a machine that the node has not accepted yet.
const nameUnchecked = "unchecked"

// Basis says what the identity of a first state was computed from. Logs and manifests store it.
type Basis uint64

const (
	// BasisNone is for a cluster that has recorded no first state, and never will.
	BasisNone Basis = iota
	// BasisUndecided is for a cluster whose founders have yet to agree.
	BasisUndecided
	// BasisDigest is the machine's own digest.
	BasisDigest
	// BasisSnapshot is a snapshot. Another snapshot of the same state may have other bytes.
	BasisSnapshot
	// BasisDisputed is the digest or snapshot of one founder, on which no majority has agreed.
	// A node that goes on with files that may differ from the identity records this basis too.
	BasisDisputed
)

// FirstState identifies what a machine on disk holds before its first command.
type FirstState struct {
	// Basis says what Sum covers.
	Basis Basis
	// Sum is the checksum of the digest or the snapshot.
	Sum wire.Checksum
	// Version is the checksum of the application's version, which names their format.
	Version wire.Checksum
}

// Known reports whether the value identifies a state.
func (f FirstState) Known() bool { return f.Basis > BasisUndecided }

// Contradicts reports whether two identities prove that their states differ. Only digests of one
// version can.
func (f FirstState) Contradicts(other FirstState) bool {
	return f.Basis == BasisDigest && other.Basis == BasisDigest && f.Version == other.Version &&
		f.Sum != other.Sum
}

// BeforeFirstCommand reports whether a checkpoint is of founders that have applied no command. The
// user may still exchange their databases, so the machine's files count in place of a state file.
func (m *Manifest) BeforeFirstCommand() bool { return m.Index == 0 && m.First.Basis != BasisNone }

// Unchecked reports whether [Store.MarkUnchecked] is in effect.
func (s Store) Unchecked() (bool, error) {
	names, err := s.Disk.List(datadir.Segments(s.Group))
	return slices.Contains(names, nameUnchecked), err
}

// MarkUnchecked durably records that the machine's files are as the user has supplied them.
func (s Store) MarkUnchecked() error { return s.mark(nameUnchecked) }

// MarkChecked durably ends that.
func (s Store) MarkChecked() error {
	if err := s.remove(nameUnchecked); err != nil {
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
