package client_test

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/client/clienttest"
	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
)

// The trial login is a client of its own, which must not speak TLS within the first one's TLS.
func TestAClientWithTLSTakesNewCredentials(t *testing.T) {
	t.Parallel()
	files, err := meshtest.NewAuthority(t.TempDir(), "127.0.0.1")
	require.NoError(t, err)
	config, err := files.Config()
	require.NoError(t, err)
	config.SessionTicketsDisabled = true
	c := open(t, start(t, 1), func(o *client.Options) {
		o.TLS = config
		o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			node, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			if err != nil {
				return nil, err
			}
			near, far := net.Pipe()
			front := tls.Server(far, config)
			go func() { _, _ = io.Copy(front, node); _ = far.Close() }()
			go func() { _, _ = io.Copy(node, front); _ = node.Close() }()
			return near, nil
		}
	})
	require.NoError(t, c.SetCredentials(t.Context(), clienttest.User, clienttest.Password, ""))
}
