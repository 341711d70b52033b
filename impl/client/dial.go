package client

import (
	"context"
	"crypto/tls"
	"net"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/internal/runtime/socket"
)

// dialLimit is the timeout of the default dialer.
const dialLimit = 2 * time.Second

// connect opens a socket. It gives up early on a node that loses a race.
func (o *Options) connect(ctx context.Context, address string) (net.Conn, error) {
	// After a success, attempt ends only with ctx, because a dialer may tie the connection to it.
	attempt, cancel := context.WithCancel(ctx)
	// An unnumbered client needs the primary itself.
	defer o.selector.Watch(address, !o.Unnumbered, cancel)()
	conn, err := o.Dial(attempt, address)
	if err != nil && ctx.Err() == nil && attempt.Err() != nil {
		return nil, errSilent
	}
	return conn, err
}

// dial is the default of [Options.Dial].
func (o *Options) dial(ctx context.Context, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialLimit)
	defer cancel()
	dialer := &net.Dialer{Control: func(_, _ string, raw syscall.RawConn) error {
		socket.RetransmitSooner(raw)
		return nil
	}}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil || o.TLS == nil {
		return conn, err
	}
	config := o.TLS.Clone()
	if config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(address) // The dialer has accepted the address.
	}
	secure := tls.Client(conn, config)
	if err := secure.HandshakeContext(ctx); err != nil {
		_ = conn.Close() // The handshake's error explains more.
		return nil, err
	}
	return secure, nil
}
