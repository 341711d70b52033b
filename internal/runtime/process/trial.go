package process

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
)

// Only the peers know which keys and authorities they accept. So before a node switches to new
// credentials, it tries them in a test connection to each peer. Its established connections are not
// affected.

// credentials are the keys and TLS settings with which nodes authenticate each other.
type credentials struct {
	// keys are the mesh's key and its second accepted key.
	keys [2][]byte
	// tls is nil without certificates.
	tls *tls.Config
}

// TryCertificate connects to each peer with other TLS settings, and returns an error if one of the
// two ends refuses the other's certificate.
func (p *Process) TryCertificate(ctx context.Context, next, present *tls.Config) error {
	if err := p.try(ctx, credentials{p.keys, next}, credentials{p.keys, present}); err != nil {
		return fmt.Errorf("%w; give all nodes a new authority before any gets a certificate of it, "+
			"and remove the old one last", err)
	}
	return nil
}

// TryKeys is [Process.TryCertificate] for keys other than those that the mesh was opened with.
func (p *Process) TryKeys(ctx context.Context, key, accepted []byte, present *tls.Config) error {
	if bytes.Equal(key, p.keys[0]) && bytes.Equal(accepted, p.keys[1]) {
		return nil
	}
	return p.try(ctx, credentials{[2][]byte{key, accepted}, present}, credentials{p.keys, present})
}

// try returns an error if a peer works with the present credentials, but not with the next ones.
// Peers that are down do not count.
func (p *Process) try(ctx context.Context, next, present credentials) error {
	for _, m := range p.Members().Members {
		address := p.mesh.ReachedAt(m.Node)
		if address == "" {
			continue
		}
		if err := p.refusal(ctx, next, address); err != nil && p.refusal(ctx, present, address) == nil {
			return fmt.Errorf("this node and node %d could not connect again: %w", m.Node, err)
		}
	}
	return nil
}

// refusal connects to a peer, and returns the error only if the credentials have caused it.
func (p *Process) refusal(ctx context.Context, with credentials, address string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*ListTimeout)
	defer cancel()
	_, err := transport.FetchListing(ctx, transport.MeshConfig{
		Cluster: wire.ClusterIDOf(p.config.Identity.Cluster), LevelMax: groups.LevelMax,
		Key: with.keys[0], AcceptedKey: with.keys[1],
		ClientTLS: with.tls, AllowsPlaintext: p.AllowsPlaintext, Dial: p.dial,
	}, address, func() {})
	_, isUnverified := errors.AsType[*tls.CertificateVerificationError](err)
	alert, isNetwork := errors.AsType[*net.OpError](err)
	refused, isRefused := errors.AsType[*transport.HandshakeError](err)
	if isUnverified || isNetwork && alert.Op == "remote error" ||
		isRefused && refused.Verdict == transport.VerdictProof {
		return err
	}
	return nil
}
