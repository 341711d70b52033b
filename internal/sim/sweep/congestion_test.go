package sweep

import (
	"context"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// growths are by how much the queue of one node's network card grows in a second. Each reply then
// takes a little longer than the last. The client's patience grows with those replies, and no
// request ever seems overdue.
func growths() []time.Duration {
	if testing.Short() {
		return seconds(0.8)
	}
	return seconds(0.05, 0.1, 0.2, 0.4, 0.8, 1.6, 3.2)
}

func TestSendsLeaveANodeThatGetsSlowerByDegrees(t *testing.T) {
	requireEscape(t, func(w *world, c *client.Client) error {
		_, err := c.Send(w.t.Context(), jobs, batchOf(w.t, 1, 256), false)
		return err
	})
}

// A change of metadata blocks its connection, so no ping can overtake it.
func TestChangesOfMetadataLeaveANodeThatGetsSlowerByDegrees(t *testing.T) {
	requireEscape(t, func(w *world, c *client.Client) error {
		return c.UpdateStream(w.t.Context(), protocol.ID(1), fmt.Sprint("s", time.Now().UnixMilli()))
	})
}

// requireEscape fills the queue of the node that gets the writes. Their stalls may take as long in
// all as the promise of availability allows for the first.
func requireEscape(t *testing.T, write func(*world, *client.Client) error) {
	t.Helper()
	t.Parallel()
	for _, growth := range growths() {
		t.Run(fmt.Sprint(growth, " a second"), func(t *testing.T) {
			t.Parallel()
			simulate(t, func(w *world) {
				b := w.newBrokers()
				c, path := b.openBehindQueues()
				once := func() { require.NoError(w.t, write(w, c)) }
				stalledDuring(3*time.Second, once) // The client finds the primary.
				b.fillQueueOf(path.last.Load(), growth)
				stalled := stalledDuring(20*time.Second, once)
				w.t.Log("the writes stalled for", stalled.Round(10*time.Millisecond))
				assert.Positive(w.t, stalled, "the queue has delayed no write")
				assert.LessOrEqual(w.t, stalled, 5*time.Second)
			})
		})
	}
}

// openBehindQueues returns a client that has a link of its own to each node.
func (b *brokers) openBehindQueues() (*client.Client, *watchedPath) {
	b.options.Dial = func(ctx context.Context, to string) (net.Conn, error) {
		return newLink(func() shape {
			now := b.world.now.Load()
			return now.towards(to, now.clients)
		}).dial(ctx, to)
	}
	return b.openWatched()
}

// fillQueueOf lets the round trips to a node grow by so much in each second. The node is named by
// its address for clients.
func (b *brokers) fillQueueOf(address any, growth time.Duration) {
	began, filling := time.Now(), usual
	for _, node := range b.configs[0].Replicas {
		if node.Client != address {
			continue
		}
		filling.queue = func(to string) time.Duration {
			queued := time.Duration(time.Since(began).Seconds() * float64(growth))
			switch to {
			case node.Client:
				return queued
			case node.Mesh: // Each direction between two nodes has a link, and uses half of it.
				return 2 * queued
			}
			return 0
		}
	}
	b.world.set(filling)
}

// stalledDuring writes for some time. As the lab does, it adds up the gaps of over 0.5 s between
// two acknowledgements.
func stalledDuring(lasting time.Duration, write func()) (stalled time.Duration) {
	for began := time.Now(); time.Since(began) < lasting; {
		last := time.Now()
		time.Sleep(100 * time.Millisecond)
		write()
		if gap := time.Since(last); gap > 500*time.Millisecond {
			stalled += gap
		}
	}
	return stalled
}
