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
// machine gets a command or a snapshot (spec/FirstState.tla, spec/Durable.tla):
//
//   - If the two are equal, the node goes on.
//   - Otherwise it needs a copy of the cluster's state. It takes the one in the log if there is
//     one, and else declines the op, so that the host fetches a peer's checkpoint.
//   - If the copy and the machine have different digests of one version, the node stops, and has
//     changed nothing.
//   - Any other difference proves nothing: two empty databases can differ in their time of
//     creation. The node sets a snapshot of its machine aside, and then restores the copy.
//
// The user may still install a database on all nodes after that check, one node at a time. So a
// node that finds other files at a later boot keeps them, and no longer relies on the identity.

// proposal is the body of an operationFirstState. It is stored as the fields of its state in
// little-endian order, one byte for the proposer, and the image.
type proposal struct {
	// state identifies the proposer's first state.
	state statefile.FirstState
	// proposer is the node that has that state.
	proposer wire.ReplicaID
	// image is a snapshot of a disputed state, compressed with DEFLATE. It is empty if the state is
	// not disputed, if there is a digest, or if the snapshot does not fit.
	image []byte
}

func (p proposal) encode() []byte {
	body, _ := binary.Append(nil, binary.LittleEndian, p.state) // Its size is fixed.
	return append(append(body, byte(p.proposer)), p.image...)
}

// decodeProposal returns a proposal without a known state if the body is too short.
func decodeProposal(body []byte) (p proposal) {
	size, err := binary.Decode(body, binary.LittleEndian, &p.state)
	if err != nil || size == len(body) {
		return proposal{}
	}
	p.proposer, p.image = wire.ReplicaID(body[size]), body[size+1:]
	return p
}

// firstImageBytesMax bounds the image of a proposal, so that the op is no larger than a command.
const firstImageBytesMax = CommandBytesMax - 1<<10

// origin is what an applier knows about the state before the first command.
type origin struct {
	// cluster is the identity that the log or the checkpoint has recorded.
	cluster statefile.FirstState
	// own is the identity of the machine's state, once that has been computed.
	own statefile.FirstState
	// image is the compressed snapshot from which own was computed, or nil.
	image []byte
	// snapshotBytes is the size of that snapshot before compression, or 0 for a digest.
	snapshotBytes int64
	// self is the number of this node.
	self wire.ReplicaID
	// version is the checksum of Config.Version.
	version wire.Checksum
	// unchecked reports that the machine's files are as the user has supplied them. A marker in the
	// data directory keeps that across boots.
	unchecked bool
	// expendable reports that the user has asked for the machine's state to be replaced, through
	// Restore, Join or LostDisk.
	expendable bool
}

// proven reports whether the machine is known to have the state of a majority of the founders.
func (o *origin) proven() bool {
	return o.own.Sum == o.cluster.Sum && o.cluster.Basis != statefile.BasisDisputed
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
		o.snapshotBytes = written.Bytes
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

// checkOwnState must succeed before a command or a snapshot changes a machine with index 0. It
// refuses a founder that provably differs, and copies any other state that the peers may lack.
//
// Errors: [ErrDiverged]; those of the disk and of the machine.
func (a *Applier) checkOwnState() error {
	o := &a.origin
	if err := a.identify(a.alive); err != nil || o.proven() {
		return err
	}
	if o.unchecked && o.own.Contradicts(o.cluster) {
		return errOtherFirstState
	}
	var file string
	err := a.persist(func() (err error) {
		file, err = a.files.SetAside(a.alive, o.own, a.snapshot)
		return err
	})
	if err != nil {
		return fmt.Errorf("keep a copy of the machine's first state: %w", err)
	}
	a.log.Warn("this machine's first state is not known to equal the cluster's, which may replace "+
		"it, so its snapshot stays in the data directory; if the cluster lacks rows, start a new one "+
		"from that snapshot with Import and Restore", "file", file)
	return nil
}

// keepOwnState lets a machine with index 0 go on with its files, unless the node must refuse them.
func (a *Applier) keepOwnState() error {
	o := &a.origin
	if err := a.checkOwnState(); err != nil {
		return err
	}
	if !o.proven() {
		o.cluster.Basis = statefile.BasisDisputed // This node's checkpoints must refuse no late founder.
		a.log.Warn("the node goes on with its own first state; if the other founders have other " +
			"rows, the nodes give different results")
	}
	return a.accept()
}

// adoptFirstState gives a founder's machine the state of a proposal, unless it has that. Later
// boots trust the machine's files, so the node accepts them only when they are durable.
func (a *Applier) adoptFirstState(p proposal) error {
	if a.origin.own.Sum != p.state.Sum {
		if err := a.checkOwnState(); err != nil {
			return err
		}
		a.log.Warn("the cluster's first state replaces that of this machine")
		if err := a.restoreFrom(flate.NewReader(bytes.NewReader(p.image))); err != nil {
			return err
		}
	}
	if _, err := a.sync(); err != nil {
		return err
	}
	a.unused = true // A checkpoint with a copy would overwrite a database that is installed later.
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

// lacksState reports whether the machine can get the state of a proposal only from a peer. A node
// then declines the op.
func (a *Applier) lacksState(p proposal) (bool, error) {
	o := &a.origin
	if !a.machine.Durable() || !o.unchecked || !p.state.Known() {
		return false, nil
	}
	if err := a.identify(a.alive); err != nil || o.own.Sum == p.state.Sum || len(p.image) > 0 {
		return false, err
	}
	// A proposer that has restarted may write other bytes now, and may be the only node with the
	// state. A machine of another version may be unable to read a peer's snapshot.
	return o.expendable || p.proposer != o.self && o.version == p.state.Version, nil
}

// executeFirstState executes an operationFirstState. Several founders may have proposed one, and
// only the first counts.
func (a *Applier) executeFirstState(body []byte) error {
	o, p := &a.origin, decodeProposal(body)
	if !a.machine.Durable() || o.cluster.Known() || !p.state.Known() {
		return nil
	}
	o.cluster = p.state
	if a.index > 0 {
		return nil
	}
	if len(p.image) > 0 && o.expendable {
		if err := a.accept(); err != nil {
			return err
		}
		return a.restoreFrom(flate.NewReader(bytes.NewReader(p.image)))
	}
	if err := a.identify(a.alive); err != nil {
		return err
	}
	readsImage := len(p.image) > 0 && o.version == p.state.Version
	if o.unchecked && (o.own.Sum == p.state.Sum || readsImage) {
		return a.adoptFirstState(p)
	}
	return a.keepOwnState()
}

// beginCommands must precede the machine's first command, which is in an op. Below feature level 5
// that command comes without an identity.
func (a *Applier) beginCommands(op wire.Op) error {
	// A database that was installed late on only one node would otherwise show at a checkpoint.
	if own := a.origin.own; own.Basis == statefile.BasisDigest && a.index == 0 && a.compares != nil {
		a.compares(digest{op - 1, own.Sum})
	}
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
	case m.Omitted:
		return true, a.keepOwnState()
	case !m.First.Known() && !supplied:
		return false, nil
	case o.expendable:
		return false, a.accept()
	}
	if err := a.checkOwnState(); err != nil {
		return false, err
	}
	return supplied && m.Index == 0 && o.proven(), a.accept()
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
	errOtherFirstState   firstStateError = "its machine began with another state; " + firstStateRemedy
	errOtherInitialState firstStateError = "its machine in memory began with another snapshot or " +
		"digest; let the constructor return the same state on all nodes, load other data with " +
		"Import or with commands, and make Snapshot deterministic; then " + replaceDisk
)

func (e firstStateError) Error() string { return fmt.Sprintf("%v: %s", ErrDiverged, string(e)) }

func (firstStateError) Unwrap() error { return ErrDiverged }
