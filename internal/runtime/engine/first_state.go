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
//   - If the two are equal, the node keeps its files.
//   - If they differ, the node stops, and has changed nothing.
//   - Without a digest, other bytes need not mean another state: two empty databases can differ in
//     their time of creation. If the snapshots allow both, the node sets its own aside and restores
//     the cluster's.
//
// The body of an operationFirstState is a statefile.FirstState in little-endian order. A snapshot
// follows it, compressed with DEFLATE, unless there is a digest or the snapshot does not fit.

const (
	// firstImageBytesMax bounds that compressed snapshot, so that the op is no larger than a command.
	firstImageBytesMax = CommandBytesMax - 1<<10
	// layoutWeight and one part in layoutShare of the weight are what the layout of a file may add to
	// a snapshot. They allow for longer paths and counters, and for stale copies of a few pages.
	layoutWeight, layoutShare = 256, 8
)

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

// weigher gets the snapshot of a first state.
type weigher struct {
	// weight counts the bytes that are not zero.
	weight int64
	// packer compresses the snapshot into image, until that is too large.
	packer *flate.Writer
	// image is the packer's output.
	image bytes.Buffer
}

func (w *weigher) add(block []byte, _ int64) (err error) {
	w.weight += int64(len(block) - bytes.Count(block, []byte{0}))
	if w.image.Len() <= firstImageBytesMax {
		_, err = w.packer.Write(block)
	}
	return err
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
		var w weigher
		w.packer, _ = flate.NewWriter(&w.image, flate.BestSpeed) // The level is valid.
		written, err := statefile.Split(ctx, statefile.Manifest{Header: a.header}, a.snapshot, w.add)
		if err != nil {
			return err
		}
		o.own = statefile.FirstState{
			Basis: statefile.BasisSnapshot, Sum: written.Digest(), Version: o.version, Weight: w.weight,
		}
		if w.packer.Close() == nil && w.image.Len() <= firstImageBytesMax {
			o.image = w.image.Bytes()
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

// showsOtherRows reports whether two identities with different sums are taken for different states.
//
// For example, two founders write the same snapshot of weight 300. A third one of weight 300 may
// differ only in a timestamp, but one of weight 340 has other rows. If no two founders agree, small
// differences in weight mean nothing, and only a clearly heavier state is worth stopping for.
func showsOtherRows(own, cluster statefile.FirstState) bool {
	switch {
	case own.Basis == statefile.BasisDigest || cluster.Basis == statefile.BasisDigest:
		return true
	case cluster.Basis == statefile.BasisCommonSnapshot && own.Version == cluster.Version:
		return own.Weight != cluster.Weight
	}
	return own.Weight > cluster.Weight+cluster.Weight/layoutShare+layoutWeight
}

// checkFirstState compares a machine with index 0 with the cluster's first state, and reports
// whether it may be kept. hasCopy says that the caller can restore a state of the cluster instead.
//
// Errors: [ErrDiverged]; those of the disk and of the machine.
func (a *Applier) checkFirstState(hasCopy bool) (keeps bool, err error) {
	o := &a.origin
	if o.expendable && hasCopy {
		return false, a.accept()
	}
	if err := a.identify(a.alive); err != nil {
		return false, err
	}
	own, cluster := o.own, o.cluster
	sameDigester := own.Basis == statefile.BasisDigest && cluster.Basis == statefile.BasisDigest &&
		own.Version == cluster.Version
	switch {
	case own.Sum == cluster.Sum:
		return true, a.accept()
	case o.unchecked && cluster.Known() && showsOtherRows(own, cluster), sameDigester && !hasCopy:
		return false, errOtherFirstState
	case hasCopy:
		return false, a.setAside()
	case o.unchecked:
		return false, errIncomparableFirstState
	}
	return true, nil // An earlier boot has accepted it, and opening a database can change its bytes.
}

// setAside keeps a snapshot of a first state that is about to be replaced.
func (a *Applier) setAside() error {
	var file string
	err := a.persist(func() (err error) {
		file, err = a.files.SetAside(a.alive, a.origin.own, a.snapshot)
		return err
	})
	if err != nil {
		return fmt.Errorf("keep a copy of the machine's first state: %w", err)
	}
	a.log.Warn("the machine's state is not known to equal the cluster's first state, so this node "+
		"restores the cluster's; a snapshot of its own stays in the data directory", "file", file)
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
	if keeps, err := a.checkFirstState(len(image) > 0); keeps || err != nil {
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
	case !m.First.Known() && !supplied:
		return false, nil
	}
	keeps, err := a.checkFirstState(!m.Omitted)
	return keeps && m.Index == 0, err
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
	errOtherFirstState        firstStateError = "its machine began with another state"
	errIncomparableFirstState firstStateError = "its machine began with another snapshot, and only " +
		"a Digester could show that states of this size are equal"
)

func (e firstStateError) Error() string {
	return fmt.Sprintf("%v: %s; %s", ErrDiverged, string(e), firstStateRemedy)
}

func (firstStateError) Unwrap() error { return ErrDiverged }
