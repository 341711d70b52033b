//go:build linux

package membercmd_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// sendPause is the time between an acknowledgement and the next send to the same partition.
const sendPause = 500 * time.Millisecond

// load has one producer for each partition of a topic, and three clients whose sends and
// linearizable polls of another partition are recorded. All know only the nodes that the cluster
// began with.
type load struct {
	cluster  *cluster
	recorder *client.Recorder
	stop     func()
	// acknowledged counts the sends to each partition.
	acknowledged []atomic.Uint64
	// longest is the longest time that a send has taken since the last step of the operator.
	longest atomic.Int64
}

func partition(topic string, id int) client.Partition {
	return client.Partition{
		Stream: protocol.Named("load"), Topic: protocol.Named(topic), ID: uint32(id),
	}
}

func send(ctx context.Context, c *client.Client, to client.Partition, text string) (uint64, error) {
	var b batch.Builder
	if err := b.Append(batch.Message{Payload: []byte(text)}); err != nil {
		return 0, err
	}
	return c.Send(ctx, to, b.Bytes(), false)
}

func (c *cluster) startLoad(partitions int) *load {
	c.must("client", "stream", "create", "load")
	for topic, n := range map[string]int{"many": partitions, "recorded": 1} {
		c.must("client", "topic", "create", "load", topic, "--partitions", fmt.Sprint(n),
			"--option", "durability=persisted", "--timeout", spawn.Patience.String())
	}
	root := c.open(client.Options{})
	token, err := root.CreateToken(c.t.Context(), protocol.CreateToken{Name: "load"})
	require.NoError(c.t, err)
	l := &load{
		cluster: c, recorder: &client.Recorder{}, acknowledged: make([]atomic.Uint64, partitions),
	}
	var clients sync.WaitGroup
	var stopped atomic.Bool
	l.stop = func() { stopped.Store(true); clients.Wait() }
	var producer *client.Client
	for id := range partitions {
		if id%50 == 0 {
			producer = c.open(client.Options{Token: token})
		}
		shared := producer
		clients.Go(func() { l.produce(shared, id, &stopped) })
	}
	for i := range 3 {
		recorded := c.open(client.Options{Token: token, Recorder: l.recorder})
		clients.Go(func() { l.mix(recorded, i, &stopped) })
	}
	c.t.Cleanup(l.stop)
	l.advance()
	l.longest.Store(0) // The first sends wait for the partitions' first views.
	return l
}

// produce requires that every send succeeds, at the next offset.
func (l *load) produce(c *client.Client, id int, stopped *atomic.Bool) {
	t := l.cluster.t
	time.Sleep(rand.N(sendPause))
	for n := uint64(0); !stopped.Load(); n++ {
		began := time.Now()
		offset, err := send(t.Context(), c, partition("many", id), fmt.Sprint(id, "/", n))
		if t.Context().Err() != nil || !assert.NoError(t, err) || !assert.Equal(t, n, offset) {
			return
		}
		l.acknowledged[id].Store(n + 1)
		took := int64(time.Since(began))
		for known := l.longest.Load(); took > known && !l.longest.CompareAndSwap(known, took); {
			known = l.longest.Load()
		}
		time.Sleep(sendPause)
	}
}

func (l *load) mix(c *client.Client, index int, stopped *atomic.Bool) {
	ctx, of := l.cluster.t.Context(), partition("recorded", 0)
	for n := 0; !stopped.Load(); n++ { // The history has every outcome.
		offset, _ := send(ctx, c, of, fmt.Sprint(index, "/", n))
		time.Sleep(rand.N(40 * time.Millisecond))
		from := client.PollFrom{Strategy: protocol.FromOffset, Value: offset - min(offset, 3)}
		_, _ = c.Poll(ctx, of, protocol.Consumer{}, from, 20, false, client.Linearizable)
	}
}

// advance waits until every partition has acknowledged another send.
func (l *load) advance() {
	before := make([]uint64, len(l.acknowledged))
	for id := range before {
		before[id] = l.acknowledged[id].Load()
	}
	for id := range before {
		spawn.Eventually(l.cluster.t, fmt.Sprint("partition ", id, " takes sends"), func() bool {
			return l.acknowledged[id].Load() > before[id]
		})
	}
}

// verify ends the load. It reads every acknowledged message, and checks the history.
func (l *load) verify() {
	l.stop()
	t, reader, total := l.cluster.t, l.cluster.open(client.Options{}), 0
	for id := range l.acknowledged {
		polled, err := reader.Poll(t.Context(), partition("many", id), protocol.Consumer{},
			client.PollFrom{Strategy: protocol.FromOffset}, 10000, false, client.Linearizable)
		require.NoError(t, err)
		require.Len(t, polled.Messages, int(l.acknowledged[id].Load()), "partition %d", id)
		for n, m := range polled.Messages {
			require.Equal(t, fmt.Sprint(id, "/", n), string(m.Payload))
		}
		total += len(polled.Messages)
	}
	history := l.recorder.History(lin.Partition)
	require.Greater(t, len(history.Operations), 20)
	report, err := lin.Check(t.Context(), history, lin.CheckOptions{Workers: 1})
	require.NoError(t, err)
	require.Equal(t, lin.Linearizable, report.Verdict, report.Summary())
	t.Logf("%d messages are intact, and a history of %d operations is linearizable", total,
		len(history.Operations))
}
