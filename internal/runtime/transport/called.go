package transport

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/admission"
)

// A member dials each address in its list, and sends that list first (members.go). A blank node can
// thus learn which cluster expects it, without a message of its own.

// blankIdentity returns the values that a node without a directory presents in a handshake.
func (c *MeshConfig) blankIdentity() identity {
	return identity{
		cluster: c.Cluster, replica: wire.NoReplica, key: c.Key, acceptedKey: c.AcceptedKey,
		levels: &levels{max: c.LevelMax}, list: listChanged,
	}
}

// HearCalls reads the listings of the members that dial a blank node, until the context ends or the
// listener is closed. It may outlive the context by one call of Accept. It calls begin for each
// result of Accept. It later calls the function that begin has returned, with a listing or with the
// reason why the connection has failed.
func HearCalls(
	ctx context.Context, config MeshConfig, begin func() func(admission.Listing, error),
) {
	config.Limits, config.ServerTLS = config.Limits.withDefaults(), keepClientAuth(config.ServerTLS)
	pending := make(chan struct{}, config.Limits.Pending)
	for pause := (Backoff{First: time.Millisecond, Most: time.Second}); ctx.Err() == nil; {
		conn, err := config.Listener.Accept()
		if err != nil {
			begin()(admission.Listing{}, &AcceptError{err})
			if errors.Is(err, net.ErrClosed) || !wait(ctx, pause.Next()) {
				return
			}
			continue
		}
		select {
		case pending <- struct{}{}:
			heard := begin()
			go func() {
				heard(config.hearCall(ctx, conn))
				<-pending
			}()
		default:
			_ = conn.Close() // The member dials again.
		}
	}
}

// AcceptError is an error of a listener's Accept, which may be temporary.
type AcceptError struct{ error }

// Unwrap returns the error of Accept.
func (e *AcceptError) Unwrap() error { return e.error }

// hearCall runs the handshake until it has the dialer's list, and closes the connection. It sends
// no card, so the dialer records nothing about this node's directory.
func (c *MeshConfig) hearCall(ctx context.Context, conn net.Conn) (admission.Listing, error) {
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	defer func() { _ = conn.Close() }() // The member dials again.
	anyReplica := func(wire.ReplicaID) error { return nil }
	secure, theirs, err := c.blankIdentity().accept(c.secure(conn), c.Limits.Handshake, anyReplica)
	if err == nil {
		err = secure.SetDeadline(time.Now().Add(c.Limits.Handshake))
	}
	if err != nil {
		return admission.Listing{}, err
	}
	return readListing(secure, theirs)
}
