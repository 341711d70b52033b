package process

import (
	"context"
	"errors"
	"fmt"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
)

// checkAttempts is how many times Check tries to read a directory that a running node is changing.
// A file that the node deletes during one attempt fails only that attempt.
const checkAttempts = 3

// Checked is what [Check] has found in a directory.
type Checked struct {
	// Own has the addresses of the node in its member list.
	Own members.Address
	// Running reports that another process uses the directory.
	Running bool

	process *Process
}

// Check makes the checks of [Process.OpenStorage] that come before the recovery of the WAL. It
// changes nothing, and works while another process uses the directory.
func Check(config Config) (_ Checked, err error) {
	defer func() { err = advice.OnDiskError(err) }()
	p := &Process{config: config, log: config.Log}
	lock, err := p.lockDirectory()
	running := errors.Is(err, ErrBusy)
	if err == nil {
		err = lock.Close() // Unlock at once, so that the check does not keep a node from starting.
	}
	if err != nil && !running {
		return Checked{}, err
	}
	if err := p.openDisk(); err != nil {
		return Checked{}, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(p.disk))
	for range checkAttempts {
		if err = p.checkDirectory(!running); err == nil || !running {
			break
		}
	}
	if err != nil {
		return Checked{}, fmt.Errorf("%s: %w", config.Wording.Directory, err)
	}
	if err := p.loadMembers(); err != nil {
		return Checked{}, fmt.Errorf("%s: %s: %w", config.Wording.Directory, config.Directory, err)
	}
	own := p.Members().Member(wire.ReplicaID(config.Identity.Replica))
	return Checked{Own: own.Address, Running: running, process: p}, nil
}

// CheckSecurity makes the security check of [Process.OpenMesh] for a mesh that listens at an
// address: nodes that do not authenticate each other may use only loopback addresses.
func (c Checked) CheckSecurity(listening string, authenticates bool) error {
	return c.process.checkSecurity(listening, authenticates)
}

// OtherAddress returns a warning if the peers dial this node at another address than own, or "". It
// asks the peers that run, because the member may have been moved while it was down.
func (c Checked) OtherAddress(ctx context.Context, mesh transport.MeshConfig, own string) string {
	list, self := c.process.Members(), wire.ReplicaID(c.process.config.Identity.Replica)
	mesh.Cluster = wire.ClusterIDOf(c.process.config.Identity.Cluster)
	j := Joining{Mesh: mesh, Own: own}
	for _, m := range list.Members {
		if m.Node != self {
			j.Via = append(j.Via, m.Mesh)
		}
	}
	listings := j.askBriefly(ctx)
	list = newest(list, listings)
	if list.Version == 0 && len(listings) > 0 { // Each founder then dials what it has configured.
		list = listings[0].List
	}
	listed := list.Member(self)
	if listed == nil || listed.Mesh == own || len(j.Via) == 0 {
		return ""
	}
	return fmt.Sprintf("the peers dial node %d at %s, and not at %s; if it has moved, use "+
		"'viewstamp member address' at another member", self, listed.Mesh, own)
}

// TryPeers connects to each peer, and returns a message for each running peer with which the keys
// or the certificates do not work.
func (c Checked) TryPeers(ctx context.Context, mesh transport.MeshConfig) (refusals []string) {
	p, with := c.process, credentials{[2][]byte{mesh.Key, mesh.AcceptedKey}, mesh.ClientTLS}
	for _, m := range p.Members().Members {
		if int(m.Node) == p.config.Identity.Replica {
			continue
		}
		if err := p.refusal(ctx, with, m.Mesh); err != nil {
			refusals = append(refusals, fmt.Sprintf("this node could not connect to node %d: %v; check %s "+
				"and %s", m.Node, err, p.config.Wording.Key, p.config.Wording.TLS))
		}
	}
	return refusals
}
