package engine

import (
	"bytes"
	"compress/flate"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

// A state machine on disk with index 0 has applied no command, but need not be empty: it may be a
// database that is older than its cluster. That content is its first state, and no log has that
// content. The cluster's first members, its founders, choose the first state of one of them
// (founding.go). The log records a checksum of the chosen state. That checksum is called the
// state's identity. Each later checkpoint repeats that identity. The rule is as follows
// (spec/FirstState.tla, spec/Durable.tla).
//
// A node compares its machine's state with that identity once. If they are equal, it goes on. If
// they differ, and both come from the StateDigest method of machines of the same version, the
// difference is certain, and the node stops. Otherwise it saves a snapshot of its own state, and
// adopts the cluster's state. After this check the node accepts the machine's files as the
// cluster's. From then on, the node replaces those files only by a state that contains a command.
// So until the first command, the user may still install a database on all nodes without having it
// overwritten.

// noSnapshot is the checksum that stands for the state of a machine that cannot write a snapshot.
// All such machines count as equal, because a store may create its file only with the first
// command.
var noSnapshot = wire.ChecksumOf([]byte("no snapshot"))

// origin is what an applier knows about the state before the first command.
type origin struct {
	// cluster is the identity that the log or the checkpoint has recorded.
	cluster statefile.FirstState
	// own is the identity of the machine's state, once that has been computed.
	own statefile.FirstState
	// snapshotBytes is the size of the snapshot from which own was computed, or 0.
	snapshotBytes int64
	// image is that snapshot, compressed for the op that proposes this state as the cluster's
	// (founding.go), or nil.
	image []byte
	// version is the checksum of Config.Version.
	version wire.Checksum
	// unchecked reports that the node has not accepted the machine's files yet. A marker in the data
	// directory records that across boots.
	unchecked bool
	// expendable reports that the user has asked for the machine's state to be replaced, by restoring
	// a backup, joining a cluster, or replacing a lost disk.
	expendable bool
}

// identify computes the identity of the machine's state, unless that is known. It uses the
// machine's own digest if there is one, and otherwise the checksum of a snapshot. It keeps that
// snapshot in origin.image if it is small enough. If the snapshot fails, identify warns and uses
// noSnapshot.
func (a *Applier) identify(ctx context.Context) error {
	o := &a.origin
	if o.own.Known() {
		return nil
	}
	own := statefile.FirstState{Basis: statefile.BasisSnapshot, Sum: noSnapshot, Version: o.version}
	if sum, err := a.digest(); err != nil || sum != nil {
		own.Basis, own.Sum = statefile.BasisDigest, wire.ChecksumOf(sum)
		o.own = own
		return err
	}
	var image bytes.Buffer
	packer, _ := flate.NewWriter(&image, flate.BestSpeed) // The level is valid.
	pack := func(block []byte, _ int64) (err error) {
		if image.Len() <= imageBytesMax {
			_, err = packer.Write(block)
		}
		return err
	}
	written, err := statefile.Split(ctx, statefile.Manifest{Header: a.header}, a.snapshot, pack)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		a.log.Warn("the machine writes no snapshot before its first command, so the node cannot tell "+
			"whether all founders begin with the same rows", "reason", err)
	default:
		own.Sum, o.snapshotBytes = written.Digest(), written.Bytes
		if packer.Close() == nil && image.Len() <= imageBytesMax {
			o.image = image.Bytes()
		}
	}
	o.own = own
	return nil
}

// compareFirstState reports whether the machine has the state that the cluster has recorded.
//
// Errors: [ErrDiverged] if the digests prove a difference, and the files are neither accepted nor
// expendable; errors of the machine.
func (a *Applier) compareFirstState() (equal bool, err error) {
	o := &a.origin
	if err := a.identify(a.alive); err != nil {
		return false, err
	}
	if o.unchecked && !o.expendable && o.own.Contradicts(o.cluster) {
		return false, errOtherFirstState
	}
	return o.own.Sum == o.cluster.Sum, nil
}

// setAside saves a snapshot of the machine's first state, which the peers may lack, in the data
// directory. If Snapshot fails because the machine's file does not exist, there is nothing to save.
func (a *Applier) setAside() error {
	file, err := a.files.SetAside(a.alive, a.origin.own, a.snapshot)
	if _, ofMachine := errors.AsType[*methodError](err); ofMachine && errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return fmt.Errorf("keep a copy of the machine's first state; if it has no rows, %s: %w",
			replaceDisk, err)
	}
	a.log.Warn("this machine's first state is not known to equal the cluster's, which may replace "+
		"it, so its snapshot stays in the data directory; if the cluster lacks rows, start a new one "+
		"from that snapshot with Import and Restore", "file", file)
	return nil
}

// keepOwnState lets a machine with index 0 go on with its files, and accepts them. It returns the
// errors of compareFirstState, such as a difference that the digests prove. A difference for which
// compareFirstState returns no error only causes a warning and a saved copy of the state. Such a
// difference can be harmless: a database may have been installed after the cluster was founded, or
// each start may change some bytes.
func (a *Applier) keepOwnState() error {
	o := &a.origin
	equal, err := a.compareFirstState()
	if err != nil {
		return err
	}
	if !equal {
		// This node's checkpoints then record a disputed identity, which contradicts no digest. A founder
		// that starts late is therefore not stopped by them.
		o.cluster.Basis = statefile.BasisDisputed
		a.log.Warn("the node goes on with its own first state; if the other founders have other " +
			"rows, the nodes give different results")
		if err := a.setAside(); err != nil { // Nothing replaces the files now.
			a.log.Warn("the machine's first state has no copy", "reason", err)
		}
	}
	if o.unchecked && o.own.Sum != noSnapshot { // Later boots trust the files.
		if _, err := a.sync(); err != nil {
			return err
		}
	}
	return a.accept()
}

// giveUpOwnState saves a snapshot of the machine's first state, unless that state is expendable or
// equals the cluster's. It must succeed before the cluster's state replaces that of a machine with
// index 0.
func (a *Applier) giveUpOwnState() error {
	if a.origin.expendable {
		return nil
	}
	equal, err := a.compareFirstState()
	if err != nil || equal {
		return err
	}
	if !a.origin.cluster.Known() && a.origin.own.Sum == noSnapshot { // Nothing shows a difference.
		return nil
	}
	err = a.setAside()
	for err != nil && a.retryAfter != nil && a.retryAfter(err) {
		err = a.setAside()
	}
	return err
}

// keepsFirstState reports whether a machine with index 0 keeps its own files when it loads a
// checkpoint. If not, and if there is no error, the caller may replace the machine's state. As a
// side effect it may accept the files (keepOwnState), or save a snapshot of them (giveUpOwnState).
func (a *Applier) keepsFirstState(m *statefile.Manifest) (bool, error) {
	o := &a.origin
	switch {
	case m.Omitted && (m.Index > 0 || !m.First.Known()): // There is no state file, and no comparison.
		return m.Index == 0, nil
	case m.First.Basis == statefile.BasisUndecided: // A later op decides.
		return !o.unchecked || !o.expendable, nil
	case m.Omitted || m.BeforeFirstCommand() && !o.unchecked:
		return true, a.keepOwnState()
	case !o.unchecked && !m.First.Known():
		return false, nil
	}
	return false, a.giveUpOwnState()
}

// acceptRestored accepts the machine's files after a restore. If the restored state is a first
// state, the machine syncs it at once. The machine's index is 0 before and after the restore, so
// the next boot could not see that a power loss has undone the restore.
func (a *Applier) acceptRestored(m *statefile.Manifest) error {
	if a.machine.Durable() && m.BeforeFirstCommand() {
		if _, err := a.sync(); err != nil {
			return err
		}
		a.unused = true
	}
	if m.First.Basis == statefile.BasisUndecided { // The founders may choose another peer's state.
		return nil
	}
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

// executeFirstState executes an op that proposes the cluster's first state. If the machine's files
// are not accepted yet, and their state differs, it restores the snapshot that the proposal
// carries. If such a node gets a proposal without a snapshot, it normally fetches the state from a
// peer, and does not get here. Several founders may have proposed a state, and only the first
// counts.
func (a *Applier) executeFirstState(p proposal) error {
	o := &a.origin
	if !a.machine.Durable() || o.cluster.Known() || !p.state.Known() {
		return nil
	}
	o.cluster = p.state
	if a.index > 0 {
		return nil
	}
	if err := a.identify(a.alive); err != nil {
		return err
	}
	if !o.unchecked || o.own.Sum == p.state.Sum || len(p.image) == 0 {
		return a.keepOwnState()
	}
	if err := a.giveUpOwnState(); err != nil {
		return err
	}
	if err := a.restoreFrom(flate.NewReader(bytes.NewReader(p.image))); err != nil {
		return err
	}
	return a.acceptRestored(&statefile.Manifest{First: p.state})
}

func (a *Applier) restoreFrom(from io.Reader) error {
	a.unused, a.origin.own, a.origin.image = false, statefile.FirstState{}, nil
	return a.call(&methodRestore, a.last.Op, func() error {
		return a.machine.Restore(watchedReader{from, &a.watch})
	})
}

// beginCommands must be called before the machine gets its first command. op is the op of that
// command. It accepts the machine's files, even if the log has recorded no identity, as is the case
// below feature level 5.
func (a *Applier) beginCommands(op wire.Op) error {
	// Compare digests now. A database that was installed late on only one node would otherwise be
	// noticed only at a checkpoint.
	own := a.origin.own
	if own.Basis == statefile.BasisDigest && a.machine.Durable() && a.index == 0 &&
		a.compareDigest != nil {
		a.compareDigest(digest{op - 1, own.Sum})
	}
	a.origin.image = nil
	if !a.origin.cluster.Known() {
		a.origin.cluster.Basis = statefile.BasisNone
	}
	return a.accept()
}

var errOtherFirstState = fmt.Errorf("%w: its machine began with another state; keep the machine's "+
	"files, which are unchanged, and start a new cluster from one database with Import and Restore; "+
	"or, if the other nodes have the right state, move those files away, %s", ErrDiverged, replaceDisk)
