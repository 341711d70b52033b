package node_test

import (
	"context"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// counting is a connection that counts its writes.
type counting struct {
	net.Conn
	writes *atomic.Int64
	// frozen makes it discard what it reads, as if its node had stopped.
	frozen *atomic.Bool
}

func (c counting) Read(b []byte) (int, error) {
	for {
		if n, err := c.Conn.Read(b); err != nil || !c.frozen.Load() {
			return n, err
		}
	}
}

func (c counting) Write(b []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(b)
}

// waitingClient has a consumer for each partition of a shop. They never poll of their own accord.
type waitingClient struct {
	*client.Client
	consumers []*client.Consumer
	writes    atomic.Int64
	frozen    [3]atomic.Bool
}

func (p *processes) newWaitingClient(s *shop, partitions uint32) *waitingClient {
	s.t.Helper()
	w := &waitingClient{}
	w.Client = connect(s.t, client.Options{
		Addresses: p.clients, User: "root", Password: rootPassword,
		Dial: func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			return counting{conn, &w.writes, &w.frozen[slices.Index(p.clients, address)]}, err
		},
	})
	for id := range partitions {
		of := s.Partition
		of.ID = id
		w.consumers = append(w.consumers, w.NewConsumer(of, client.ConsumerOptions{}))
	}
	return w
}

// begin starts a wait, and returns once it has lasted for a while without any request. The channel
// reports its end. Waits that end for another reason, such as a first view change, are repeated.
func (w *waitingClient) begin(s *shop) <-chan error {
	s.t.Helper()
	for {
		for _, consumer := range w.consumers {
			_, err := consumer.Poll(s.ctx)
			require.NoError(s.t, err)
		}
		ended := make(chan error, 1)
		go func() { ended <- w.Wait(s.ctx, w.consumers...) }()
		for writes := int64(-1); writes != w.writes.Load() && len(ended) == 0; {
			writes = w.writes.Load()
			time.Sleep(700 * time.Millisecond)
		}
		if len(ended) == 0 {
			return ended
		}
	}
}

// requireEnded fails if only its limit of 2 minutes would end a wait.
func requireEnded(t *testing.T, ended <-chan error) {
	t.Helper()
	select {
	case err := <-ended:
		require.NoError(t, err)
	case <-time.After(patience):
		require.Fail(t, "the wait goes on")
	}
}

func TestAConsumerWaitsWithoutPollingUntilSomethingHappens(t *testing.T) {
	t.Parallel()
	p := started(t, 3)
	const partitions = 3
	s := p.newShop(t, partitions)
	w := p.newWaitingClient(s, partitions)

	for id := range uint32(partitions) { // The waiting node is a backup of some of them.
		ended := w.begin(s)
		require.NoError(t, w.Ping(s.ctx), "the wait blocks no other request")
		s.ID = id
		s.put("m", 1, false)
		requireEnded(t, ended)
		messages, err := w.consumers[id].Poll(s.ctx)
		require.NoError(t, err)
		assert.Equal(t, []string{"m-0"}, payloads(messages))
	}

	ended := w.begin(s)
	require.NoError(t, s.PurgeTopic(s.ctx, s.Partition.Stream, s.Partition.Topic))
	requireEnded(t, ended)

	_, err := s.CreateGroup(s.ctx, s.Partition.Stream, s.Partition.Topic, "g")
	require.NoError(t, err)
	ended = w.begin(s)
	require.NoError(t, s.JoinGroup(s.ctx, protocol.GroupRef{
		Stream: s.Partition.Stream, Topic: s.Partition.Topic, Group: protocol.Named("g"),
	}))
	requireEnded(t, ended)

	ended = w.begin(s)
	w.Close()
	requireEnded(t, ended)
}

func TestAFrozenNodeDoesNotHideAMessageFromAWaitingConsumer(t *testing.T) {
	t.Parallel()
	p := started(t, 3)
	s := p.newShop(t, 1)
	w := p.newWaitingClient(s, 1)
	for node := range w.frozen {
		ended := w.begin(s)
		w.frozen[node].Store(true)
		s.put("m", 1, false)
		requireEnded(t, ended)
		w.frozen[node].Store(false)
	}
}

func TestANodeEndsTheWaitOfAClientThatHasGone(t *testing.T) {
	t.Parallel()
	p := started(t, 3)
	s := p.newShop(t, 1)
	total := func(metric string) (sum float64) {
		for node := range p.clients {
			sum += p.metric(node, "viewstamp_"+metric)
		}
		return sum
	}
	before := total("client_connections")
	require.Zero(t, total("consumers_waiting"))
	w := p.newWaitingClient(s, 1)
	w.begin(s)
	require.Greater(t, total("client_connections"), before+2)
	require.InDelta(t, 2, total("consumers_waiting"), 0, "the client waits at two nodes")
	w.Close()
	require.Eventually(t, func() bool {
		return total("client_connections") <= before && total("consumers_waiting") == 0
	}, patience, 50*time.Millisecond)
}

func TestAConsumerWaitsAtASecondNodeAgainAfterThatNodeHasFailed(t *testing.T) {
	t.Parallel()
	p := started(t, 3)
	s := p.newShop(t, 1)
	w := p.newWaitingClient(s, 1)
	ended := w.begin(s)
	primary := int(p.group(0, 1).Primary)
	for _, backup := range []int{(primary + 1) % 3, (primary + 2) % 3} {
		p.kill(backup)
		p.startReady(backup)
	}
	w.frozen[primary].Store(true)
	s.put("m", 1, false)
	requireEnded(t, ended)
}
