package process

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// A cluster turns TLS on node by node, so the first node must still talk to the others without it.
// At any other time a node with TLS must refuse plaintext, or an attacker could make it drop TLS. A
// node without TLS therefore leaves a mark, an empty file, in its directory. A node that starts
// with TLS and finds the mark allows plaintext until it has reached all members with TLS. It then
// removes the mark.

// plaintextMark is the name of the mark's file. Earlier releases ignore it.
const plaintextMark = "plaintext"

// encryptionPause is the time between two checks of the peers while the node allows plaintext.
const encryptionPause = 100 * time.Millisecond

var markFolder = datadir.Incoming(datadir.Identity)

// AllowsPlaintext reports whether the node has TLS, and still talks to peers that have none.
func (p *Process) AllowsPlaintext() bool { return p.allowsPlaintext.Load() }

// planPlaintext creates the mark if the node has no TLS. If the node has TLS, it allows plaintext
// only if the mark exists.
func (p *Process) planPlaintext(mesh *transport.MeshConfig) error {
	names, err := p.disk.List(markFolder)
	if err != nil {
		return err
	}
	isMarked := slices.Contains(names, plaintextMark)
	if mesh.ServerTLS != nil {
		// Without a key, a peer without TLS is not authenticated. That is allowed only on loopback.
		// A program's own listener or dialer may reach further than its addresses show.
		isLocal := IsLoopback(p.meshAddress) && mesh.Dial == nil
		p.allowsPlaintext.Store(isMarked && (len(mesh.Key) > 0 || isLocal))
		mesh.AllowsPlaintext = p.AllowsPlaintext
		if isMarked && !p.AllowsPlaintext() {
			return p.removeMark()
		}
		return nil
	}
	if isMarked {
		return nil
	}
	file, err := p.disk.Create(path.Join(markFolder, plaintextMark))
	if err == nil {
		err = multierr.Combine(file.Close(), p.disk.SyncDir(markFolder))
	}
	if errors.Is(err, storage.ErrFull) { // A full node must still start.
		return nil
	}
	return err
}

func (p *Process) removeMark() error {
	if err := storage.RemoveIfExists(p.disk, path.Join(markFolder, plaintextMark)); err != nil {
		return fmt.Errorf("record that the node requires TLS: %w", err)
	}
	return p.disk.SyncDir(markFolder)
}

// endPlaintext is the task that waits until all members have TLS, and then requires it.
func (p *Process) endPlaintext(ctx context.Context) error {
	p.log.Warn("this node has run without TLS, and talks to peers without it until all have it")
	lacksTLS := func(node wire.ReplicaID) bool {
		return int(node) != p.config.Identity.Replica && !p.mesh.Encrypted(node)
	}
	for slices.ContainsFunc(slices.Collect(p.Members().Nodes().All), lacksTLS) {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(encryptionPause):
		}
	}
	if err := p.removeMark(); err != nil && !errors.Is(err, storage.ErrFull) {
		return err
	}
	p.allowsPlaintext.Store(false)
	p.log.Info("all members have TLS, and this node now requires it")
	return nil
}
