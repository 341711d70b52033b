package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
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

// withTLS returns a dialer that speaks TLS to the node on each connection of another. It leaves a
// connection alone only if that has TLS already, and its peer verifies as the node. A proxy can do
// so too; see [Options].TLS. The handshakes must end within limit.
func withTLS(dial dialFunc, config *tls.Config, limit time.Duration) dialFunc {
	return func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return nil, err
		}
		own := config.Clone()
		if own.ServerName == "" {
			own.ServerName, _, _ = net.SplitHostPort(address) // The dialer has accepted the address.
		}
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		verified, err := secure(ctx, conn, own)
		if err != nil {
			_ = conn.Close() // The handshake's error explains more.
		}
		return verified, err
	}
}

// secure returns a connection whose peer verifies under a configuration.
func secure(ctx context.Context, conn net.Conn, config *tls.Config) (net.Conn, error) {
	if lazy, is := conn.(interface{ HandshakeContext(context.Context) error }); is {
		if err := lazy.HandshakeContext(ctx); err != nil {
			return nil, err
		}
	}
	var mismatch error
	if outer, is := conn.(secured); is {
		if mismatch = verifyPeer(outer.ConnectionState(), config); mismatch == nil {
			return conn, nil
		}
	}
	inner := tls.Client(conn, config)
	switch err := inner.HandshakeContext(ctx); {
	case err == nil:
		return inner, nil
	case mismatch != nil:
		return nil, fmt.Errorf("the TLS peer of Options.Dial does not verify under Options.TLS (%w), "+
			"and TLS within that connection has failed (%w); if that peer is the node, give both the "+
			"same roots and server name, or remove Options.TLS", mismatch, err)
	default:
		return nil, err
	}
}

// verifyPeer makes the checks of the peer that a handshake with this configuration would make.
func verifyPeer(state tls.ConnectionState, config *tls.Config) (err error) {
	if !state.HandshakeComplete || len(state.PeerCertificates) == 0 {
		return errors.New("it has shown no certificate")
	}
	options := x509.VerifyOptions{
		Roots: config.RootCAs, DNSName: config.ServerName, Intermediates: x509.NewCertPool(),
	}
	if config.Time != nil {
		options.CurrentTime = config.Time()
	}
	var raw [][]byte
	for _, certificate := range state.PeerCertificates {
		raw = append(raw, certificate.Raw)
		options.Intermediates.AddCert(certificate)
	}
	state.VerifiedChains = nil
	if !config.InsecureSkipVerify {
		state.VerifiedChains, err = state.PeerCertificates[0].Verify(options)
	}
	if err == nil && config.VerifyPeerCertificate != nil {
		err = config.VerifyPeerCertificate(raw, state.VerifiedChains)
	}
	if err == nil && config.VerifyConnection != nil {
		err = config.VerifyConnection(state)
	}
	return err
}
