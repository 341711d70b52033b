package node_test

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

func TestAPrimaryWhoseOnlyPeerIsHaltedIsNotServing(t *testing.T) {
	if testing.Short() {
		t.Skip("long; make test-full runs it")
	}
	t.Parallel()
	p := newProcesses(t, 3)
	p.startAll()
	primary := int(p.group(0, 0).Primary)
	halted, down := (primary+1)%3, (primary+2)%3
	p.kill(halted)
	aside := filepath.Join(p.dirs[halted], datadir.SetAside)
	require.NoError(t, os.MkdirAll(aside, 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(aside, "group-0.halted"), nil, 0o600))
	p.start(halted)
	p.awaitLog(halted, "The replica is halted")
	p.eventually("the halted node is connected", func() bool {
		peers := p.status(primary).Peers
		return peers[0].Connected && peers[1].Connected
	})
	p.ready(primary)
	p.kill(down)
	p.eventually("the primary is not serving", func() bool {
		code, _ := p.get(primary, "/readyz?check=serving")
		return code == http.StatusServiceUnavailable
	})
	status := p.status(primary)
	require.False(t, status.Ready)
	require.Contains(t, status.Problems(), "group 0: no primary with a quorum can be reached")
	p.start(down)
	p.ready(primary)
}

// The node that describes the topic is a backup of some partitions, and executes their sends late.
func TestLagCountsEveryAcknowledgedSend(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 3)
	p.startAll()
	c := connect(t, client.Options{Addresses: p.clients, User: "root", Password: rootPassword})
	_, err := c.CreateStream(t.Context(), "s")
	require.NoError(t, err)
	_, err = c.CreateTopic(t.Context(), inS.Stream, topicName, 3)
	require.NoError(t, err)
	var b batch.Builder
	require.NoError(t, b.Append(batch.Message{Payload: []byte("m")}))
	for n := range uint32(12) {
		to := client.Partition{Stream: inS.Stream, Topic: inS.Topic, ID: n % 3}
		_, err := c.Send(t.Context(), to, b.Bytes(), false)
		require.NoError(t, err)
		lags, err := c.Lag(t.Context(), to.Stream, to.Topic,
			protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("c")})
		require.NoError(t, err)
		require.EqualValues(t, n/3+1, lags[to.ID].Messages)
	}
}
