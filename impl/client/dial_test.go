package client

import (
	"context"
	"crypto/tls"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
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

func TestADialerThatSpeaksTLSGetsNoSecondHandshake(t *testing.T) {
	t.Parallel()
	type counting struct{ *tls.Conn }
	config := &tls.Config{MinVersion: tls.VersionTLS13}
	near, _ := net.Pipe()
	secure := tls.Client(near, config)
	for _, own := range []net.Conn{secure, counting{secure}} {
		dial := func(context.Context, string) (net.Conn, error) { return own, nil }
		conn, err := withTLS(dial, config, time.Second)(t.Context(), "node.example:1")
		require.NoError(t, err)
		assert.Equal(t, own, conn)
	}
}
