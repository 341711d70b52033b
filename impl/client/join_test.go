package client

import (
	"context"
	"net"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client/clienttest"
)

func TestAClientDoesNotReturnToAPrimaryThatItCouldNotReach(t *testing.T) {
	t.Parallel()
	cluster, err := clienttest.New(3)
	require.NoError(t, err)
	defer cluster.Close()
	primary := cluster.Addresses()[0]
	c, err := Open(t.Context(), Options{
		Addresses: cluster.Addresses(), User: clienttest.User, Password: clienttest.Password,
		Silence: time.Hour,
		Dial: func(ctx context.Context, address string) (net.Conn, error) {
			if address == primary {
				return nil, os.ErrDeadlineExceeded
			}
			return new(net.Dialer).DialContext(ctx, "tcp", address)
		},
	})
	require.NoError(t, err)
	defer c.Close()
	c.joinPrimary(t.Context())
	require.NotNil(t, c.main.conn, "the client keeps its connection")

	c.options.failedPings.Clear()
	c.joinPrimary(t.Context())
	require.Nil(t, c.main.conn, "it moves once it has forgotten the failure")
}
