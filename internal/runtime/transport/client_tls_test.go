package transport_test

import (
	"context"
	"crypto/tls"
	"net"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/transport"
)

func TestOnePortServesClientsWithAndWithoutTLS(t *testing.T) {
	t.Parallel()
	certificate, pool := selfSigned(t)
	listener := listen(t)
	server, err := transport.OpenServer(transport.ServerConfig{
		Listener: listener, Open: func(net.Addr) transport.Session { return inOrder{newEcho()} },
		TLS: &tls.Config{Certificates: []tls.Certificate{certificate}}, AllowsPlaintext: true,
		Log: quiet(), Limits: transport.ServerLimits{Handshake: 2 * patience},
	})
	require.NoError(t, err)
	address := listener.Addr().String()
	silent := dial(t, address)
	secure := tls.Client(dial(t, address), &tls.Config{RootCAs: pool, ServerName: "127.0.0.1"})
	assert.Equal(t, request(9), roundTrip(t, secure, request(9)))

	hello := []byte{22, 3, 1, 0, 99, 1, 0, 0, 95, 3}
	for matching := range len(hello) + 1 { // A frame's checksum may begin as TLS does.
		frame, plain := request(9), dial(t, address)
		copy(frame, append(hello[:matching:matching], 0xff, 0xff, 0xff))
		assert.Equal(t, frame, roundTrip(t, plain, frame))
		assert.Positive(t, server.Stats().Plaintext)
		require.NoError(t, plain.Close())
	}
	eventually(t, func() bool { return server.Stats().Plaintext == 0 })
	assert.EqualValues(t, len(hello)+1, server.Stats().PlaintextAccepted)

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	require.NoError(t, server.Shutdown(ctx))
	require.NoError(t, ctx.Err(), "a silent connection has delayed the shutdown")
	ended(t, silent)
}
