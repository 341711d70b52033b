package transport

import (
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestADialerReadsTheRefusalOfAListenerThatHasClosedItsPipe(t *testing.T) {
	t.Parallel()
	near, far := net.Pipe()
	conn := newReadAheadConn(near)
	refusal := refuse(far, VerdictCluster)
	require.NoError(t, far.Close())

	_, _, err := new(MeshConfig).blankIdentity().dial(conn, wire.NoReplica, time.Minute)
	require.Equal(t, refusal, err)
	require.NoError(t, conn.Close())
}
