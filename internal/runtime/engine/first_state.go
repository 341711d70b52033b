package engine

import (
	"bytes"
	"compress/flate"
	"context"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/statefile"
)

// A machine on disk with index 0 has applied no command, but need not be empty: it may be a
// database that is older than its cluster. No log has those rows, and index 0 does not identify
// them. So the founders record the identity of their first state in the log (founding.go), and each
// later checkpoint repeats it. A node compares its own machine with that identity before the
// machine gets a command or a snapshot (spec/Durable.tla):
//
//   - If the two are equal, the node goes on.
//   - If they are different digests of one version, the node stops, and has changed nothing.
//   - Any other difference proves nothing: two empty databases can differ in their time of
//     creation. The node warns, and goes on with its own files. It stops only if a peer's snapshot
//     would have to replace them.
//
// The body of an operationFirstState is a statefile.FirstState in little-endian order. A snapshot
// follows it, compressed with DEFLATE, unless there is a digest or the snapshot does not fit. Only
// a node that brings no state of its own restores that snapshot.

// firstImageBytesMax bounds that compressed snapshot, so that the op is no larger than a command.
const firstImageBytesMax = CommandBytesMax - 1<<10

// origin is what an applier knows about the state before the first command.
type origin struct {
	// cluster is the identity that the log or the checkpoint has recorded.
	cluster statefile.FirstState
	// own is the identity of the machine's state, once that has been computed.
	own statefile.FirstState
	// image is the compressed snapshot from which own was computed, or nil.
	image []byte
	// version is the checksum of Config.Version.
	version wire.Checksum
	// unchecked reports that the machine's files are as the user has supplied them. A marker in the
	// data directory keeps that across boots.
	unchecked bool
	// expendable reports that the user has asked for the machine's state to be replaced, through
	// Restore, Join or LostDisk.
	expendable bool
}

// identify computes the identity of the machine's state, unless that is known.
func (a *Applier) identify(ctx context.Context) error {
	o := &a.origin
	if o.own.Known() {
		return nil
	}
	if sum, err := a.digest(); err != nil || sum != nil {
		o.own = statefile.FirstState{
			Basis: statefile.BasisDigest, Sum: wire.ChecksumOf(sum), Version: o.version,
		}
		return err
	}
	return a.persist(func() error {
		var image bytes.Buffer
		packer, _ := flate.NewWriter(&image, flate.BestSpeed) // The level is valid.
		pack := func(block []byte, _ int64) (err error) {
			if image.Len() <= firstImageBytesMax {
				_, err = packer.Write(block)
			}
			return err
		}
		written, err := statefile.Split(ctx, statefile.Manifest{Header: a.header}, a.snapshot, pack)
		if err != nil {
			return err
		}
		o.own = statefile.FirstState{
			Basis: statefile.BasisSnapshot, Sum: written.Digest(), Version: o.version,
		}
		if packer.Close() == nil && image.Len() <= firstImageBytesMax {
			o.image = image.Bytes()
		}
		return nil
	})
}

// persist repeats a function that takes a snapshot, for as long as the node tolerates its error.
func (a *Applier) persist(attempt func() error) error {
	err := attempt()
	for err != nil && a.retries != nil && a.retries(err) {
		err = attempt()
	}
	return err
}

// keepOwnState lets a machine with index 0 go on with its files, unless they provably differ from
// the cluster's first state.
//
// Errors: [ErrDiverged]; those of the disk and of the machine.
func (a *Applier) keepOwnState() error {
	o := &a.origin
	switch err := a.identify(a.alive); {
	case err != nil:
		return err
	case o.own.Contradicts(o.cluster):
		return errOtherFirstState
	case o.own.Sum == o.cluster.Sum && o.cluster.Basis != statefile.BasisDisputed:
		return a.accept()
	case o.unchecked && o.expendable:
		return errUnprovenFirstState
	}
	a.log.Warn("this machine's first state is not known to equal those of the other founders; the " +
		"node goes on with it, and if the rows differ, the nodes give different results; implement " +
		"Digester, or start from one database with Import and Restore")
	if !o.unchecked {
		return nil
	}
	return a.setAside() // A peer's snapshot replaces the rows if this node ever falls behind.
}

// releaseOwnState must succeed before a checkpoint's snapshot replaces a machine with index 0.
//
// Errors: [ErrDiverged]; those of the disk and of the machine.
func (a *Applier) releaseOwnState() error {
	o := &a.origin
	switch err := a.identify(a.alive); {
	case err != nil:
		return err
	case o.own.Sum == o.cluster.Sum && o.cluster.Basis != statefile.BasisDisputed:
		return a.accept()
	case !o.unchecked, !o.cluster.Known(), o.own.Sum == o.cluster.Sum:
		// Opening an accepted database can change its bytes, and an older cluster has no identity.
		return a.setAside()
	case o.own.Contradicts(o.cluster):
		return errOtherFirstState
	}
	return errUnprovenFirstState
}

// setAside keeps a snapshot of a first state that the peers may lack, and accepts the machine.
func (a *Applier) setAside() error {
	var file string
	err := a.persist(func() (err error) {
		file, err = a.files.SetAside(a.alive, a.origin.own, a.snapshot)
		return err
	})
	if err != nil {
		return fmt.Errorf("keep a copy of the machine's first state: %w", err)
	}
	a.log.Warn("a peer's snapshot may replace this machine's first state, so a snapshot of that "+
		"state stays in the data directory", "file", file)
	return a.accept()
}

// accept records that the machine belongs to the cluster from now on.
func (a *Applier) accept() error {
	if !a.origin.unchecked {
		return nil
	}
	if err := a.alive.Err(); err != nil {
		return err
	}
	a.origin.unchecked = false
	return a.files.MarkChecked()
}

// executeFirstState executes an operationFirstState. Several founders may have proposed one, and
// only the first counts.
func (a *Applier) executeFirstState(body []byte) error {
	o := &a.origin
	if !a.machine.Durable() || o.cluster.Known() {
		return nil
	}
	size, err := binary.Decode(body, binary.LittleEndian, &o.cluster)
	if err != nil || a.index > 0 {
		return err
	}
	image := body[size:]
	if !o.expendable || len(image) == 0 {
		return a.keepOwnState()
	}
	if err := a.accept(); err != nil {
		return err
	}
	return a.restoreFrom(flate.NewReader(bytes.NewReader(image)))
}

// beginCommands must precede the machine's first command. Below feature level 5 that command comes
// without an identity.
func (a *Applier) beginCommands() error {
	a.origin.image = nil
	if !a.origin.cluster.Known() {
		a.origin.cluster.Basis = statefile.BasisNone
	}
	return a.accept()
}

// keepsFirstState reports whether a machine with index 0 has the state of a checkpoint. If not, and
// if there is no error, the caller may replace the machine's state.
func (a *Applier) keepsFirstState(m *statefile.Manifest) (bool, error) {
	o := &a.origin
	supplied := o.unchecked && !o.expendable
	switch {
	case m.Omitted && (m.Index > 0 || !m.First.Known()):
		return m.Index == 0, nil
	case m.First.Basis == statefile.BasisUndecided: // The log will tell.
		return supplied, nil
	case m.Omitted, supplied && m.First.Known() && m.Index == 0:
		return true, a.keepOwnState()
	case !m.First.Known() && !supplied:
		return false, nil
	case o.expendable:
		return false, a.accept()
	}
	return false, a.releaseOwnState()
}

// restoreFrom calls the machine's Restore.
func (a *Applier) restoreFrom(from io.Reader) error {
	a.unused, a.origin.own, a.origin.image = false, statefile.FirstState{}, nil
	return a.call(&methodRestore, a.last.Op, func() error {
		return a.machine.Restore(watchedReader{from, &a.watch})
	})
}

const firstStateRemedy = "keep the machine's files, which are unchanged, and start a new cluster " +
	"from one database with Import and Restore; or, if the other nodes have the right state, move " +
	"those files away, " + replaceDisk

// firstStateError refuses a founder's machine.
type firstStateError string

const (
	errOtherFirstState    firstStateError = "its machine began with another state"
	errUnprovenFirstState firstStateError = "its machine may have begun with another state, " +
		"which the cluster's would overwrite; only equal snapshots or digests rule that out"
)

func (e firstStateError) Error() string {
	return fmt.Sprintf("%v: %s; %s", ErrDiverged, string(e), firstStateRemedy)
}

func (firstStateError) Unwrap() error { return ErrDiverged }
