package client

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/internal/socket"
)

const (
	// dialLimit is the timeout of the default dialer.
	dialLimit = 2 * time.Second
	// redialDelay is how long an attempt to connect stays the only one.
	redialDelay = 250 * time.Millisecond
)

// connect opens the connection of a link. It gives up early on a node that is slower than others.
func (o *Options) connect(ctx context.Context, address string) (net.Conn, error) {
	if o.silent(address) {
		return nil, errSilent
	}
	// After a success, attempt ends only with ctx, because a dialer may tie the connection to it.
	attempt, cancel := context.WithCancel(ctx)
	slow := time.AfterFunc(o.probeDelay(), func() {
		if !o.Unnumbered && o.leave(address) { // An unnumbered client needs the primary itself.
			cancel()
		}
	})
	defer slow.Stop()
	conn, err := o.Dial(attempt, address)
	if err == nil || ctx.Err() != nil {
		return conn, err
	}
	if attempt.Err() != nil {
		o.failedPings.Store(address, time.Now())
		return nil, errSilent
	}
	if e, is := errors.AsType[net.Error](err); is && e.Timeout() {
		o.failedPings.Store(address, time.Now()) // A ping would have timed out too.
	}
	return nil, err
}

// dial is the default of [Options.Dial].
func (o *Options) dial(ctx context.Context, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialLimit)
	defer cancel()
	dialer := &net.Dialer{Control: func(_, _ string, raw syscall.RawConn) error {
		socket.RetransmitSooner(raw)
		return nil
	}}
	conn, err := dialRepeatedly(func() (net.Conn, error) {
		return dialer.DialContext(ctx, "tcp", address)
	})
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

// dialRepeatedly starts attempts until one ends, and returns its result. The kernel repeats a lost
// SYN only after a second, and from the same port, which may select the same broken path.
func dialRepeatedly(attempt func() (net.Conn, error)) (net.Conn, error) {
	type result struct {
		conn net.Conn
		err  error
	}
	first, returned := make(chan result), make(chan struct{})
	defer close(returned)
	for {
		go func() {
			conn, err := attempt()
			select {
			case first <- result{conn, err}:
			case <-returned:
				if err == nil {
					_ = conn.Close() // Nothing was sent on it.
				}
			}
		}()
		select {
		case r := <-first:
			return r.conn, r.err
		case <-time.After(redialDelay):
		}
	}
}
