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
	k, err := newCluster(options, environment{})
	require.NoError(t, err)
	_, err = k.dial(t.Context(), options.Addresses[0])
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

func TestTLSToTheNodeLiesAboveThatOfAProxy(t *testing.T) {
	t.Parallel()
	node, proxy := certified(t, "node.example"), certified(t, "proxy.example")
	for name, outer := range map[string]*tls.Config{"its own": proxy, "the node's name": node} {
		layers, err := dialLayers(t, node, outer, node)
		require.NoError(t, err, name)
		assert.EqualValues(t, 2, layers, "a proxy with a certificate for %s", name)
	}
	_, err := dialLayers(t, node, node)
	require.ErrorContains(t, err, "remove Options.TLS")
}

func TestNoPasswordLeavesBeforeTheNodeHasAnswered(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	heard := make(chan []byte, 1)
	_, err := Open(ctx, Options{
		Addresses: []string{"node.example:1"}, User: "root", Password: "secret",
		Dial: func(context.Context, string) (net.Conn, error) {
			near, far := net.Pipe()
			go func() { // A node that expects TLS hangs up.
				first := make([]byte, 1<<16)
				n, _ := far.Read(first)
				select {
				case heard <- first[:n]:
				default:
				}
				cancel()
				_ = far.Close()
			}()
			return near, nil
		},
	})
	require.Error(t, err)
	first := <-heard
	assert.NotEmpty(t, first)
	assert.NotContains(t, string(first), "secret")
}
