package client

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
)

func TestTLSLiesAboveAnyDialer(t *testing.T) {
	t.Parallel()
	serverNames := make(chan string, 1)
	options := Options{
		Addresses: []string{"node.example:1"}, User: "root", Password: "secret",
		TLS: &tls.Config{MinVersion: tls.VersionTLS13},
		Dial: func(context.Context, string) (net.Conn, error) {
			near, far := net.Pipe()
			go func() {
				hear := func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
					serverNames <- hello.ServerName
					return nil, net.ErrClosed
				}
				_ = tls.Server(far, &tls.Config{GetConfigForClient: hear}).HandshakeContext(t.Context())
				_ = far.Close()
			}()
			return near, nil
		},
	}
	require.NoError(t, options.withDefaults(environment{}))
	_, err := options.Dial(t.Context(), options.Addresses[0])
	require.Error(t, err, "the handshake has failed, so no login can leave")
	assert.Equal(t, "node.example", <-serverNames)
}

// certified returns the settings of a peer with an authority of its own.
func certified(t *testing.T, host string) *tls.Config {
	t.Helper()
	files, err := meshtest.NewAuthority(t.TempDir(), host)
	require.NoError(t, err)
	config, err := files.Config()
	require.NoError(t, err)
	config.ClientAuth, config.SessionTicketsDisabled = tls.NoClientCert, true
	return config
}

// dialLayers dials a peer that speaks one layer of TLS for each configuration, and then says how
// many those are. The dialer brings the first layer, and leaves its handshake to the first use.
func dialLayers(t *testing.T, config *tls.Config, layers ...*tls.Config) (byte, error) {
	t.Helper()
	type counting struct{ *tls.Conn }
	near, far := net.Pipe()
	t.Cleanup(func() { _ = near.Close() })
	go func() {
		defer func() { _ = far.Close() }()
		conn := far
		for _, layer := range layers {
			conn = tls.Server(conn, layer)
		}
		if _, err := conn.Read(make([]byte, 1<<16)); err == nil {
			go func() { _, _ = io.Copy(io.Discard, far) }()
			_, _ = conn.Write([]byte{byte(len(layers))})
		}
	}()
	dial := func(context.Context, string) (net.Conn, error) {
		return counting{tls.Client(near, &tls.Config{InsecureSkipVerify: true})}, nil
	}
	conn, err := withTLS(dial, config, time.Minute)(t.Context(), "node.example:1")
	if err != nil {
		return 0, err
	}
	count := make([]byte, 1)
	_, err = conn.Write(count)
	require.NoError(t, err)
	_, err = conn.Read(count)
	return count[0], err
}

func TestOnlyTLSToTheNodeSavesTheHandshake(t *testing.T) {
	t.Parallel()
	node, proxy := certified(t, "node.example"), certified(t, "proxy.example")
	layers, err := dialLayers(t, node, node)
	require.NoError(t, err)
	assert.EqualValues(t, 1, layers)

	pinned := &tls.Config{InsecureSkipVerify: true}
	pinned.VerifyConnection = func(state tls.ConnectionState) error {
		return state.PeerCertificates[0].VerifyHostname("node.example")
	}
	for _, config := range []*tls.Config{node, pinned} {
		layers, err = dialLayers(t, config, proxy, node)
		require.NoError(t, err)
		assert.EqualValues(t, 2, layers)
	}

	_, err = dialLayers(t, node, certified(t, "node.example"))
	require.ErrorContains(t, err, "does not verify under Options.TLS (x509: certificate signed by")
	_, err = dialLayers(t, proxy, proxy)
	require.ErrorContains(t, err, "valid for proxy.example, not node.example")
}
