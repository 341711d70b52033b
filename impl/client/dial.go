package client

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/internal/runtime/socket"
)

// dialLimit is the timeout of the default dialer, unless replies have been slow.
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
	if late, is := errors.AsType[net.Error](err); is && late.Timeout() {
		o.selector.NoteTimeout()
	}
	return conn, err
}

// dialFunc is the type of [Options.Dial].
type dialFunc = func(ctx context.Context, address string) (net.Conn, error)

// dialTCP is the default of [Options.Dial].
func (o *Options) dialTCP(ctx context.Context, address string) (net.Conn, error) {
	limit := o.selector.Stretched(dialLimit)
	dialer := &net.Dialer{Timeout: limit, Control: func(_, _ string, raw syscall.RawConn) error {
		socket.RetransmitSooner(raw)
		return nil
	}}
	return dialer.DialContext(ctx, "tcp", address)
}

// secured is a connection that speaks TLS, such as a [tls.Conn] or a type that embeds one.
type secured interface{ ConnectionState() tls.ConnectionState }

// withTLS returns a dialer that speaks TLS on each connection of another, unless that connection
// does so already. The handshake must end within limit.
func withTLS(dial dialFunc, config *tls.Config, limit time.Duration) dialFunc {
	return func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		if _, is := conn.(secured); is || err != nil {
			return conn, err
		}
		own := config.Clone()
		if own.ServerName == "" {
			own.ServerName, _, _ = net.SplitHostPort(address) // The dialer has accepted the address.
		}
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		secure := tls.Client(conn, own)
		if err := secure.HandshakeContext(ctx); err != nil {
			_ = conn.Close() // The handshake's error explains more.
			return nil, err
		}
		return secure, nil
	}
}
