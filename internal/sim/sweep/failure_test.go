package sweep

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
)

// Patience with what is slow must not delay the end of what is broken.

func TestAReplacedDiskLeavesASenderWithoutProgress(t *testing.T) {
	t.Parallel()
	errNoSpace := errors.New("no space for a copy of the database")
	for name, snapshot := range map[string]func(ctx context.Context, w io.Writer) error{
		"fails at once": func(context.Context, io.Writer) error { return errNoSpace },
		"fails late": func(ctx context.Context, _ io.Writer) error {
			sleep(ctx, 3*time.Second)
			return errNoSpace
		},
		"fails halfway": func(ctx context.Context, w io.Writer) error {
			for range 4 {
				_, _ = w.Write(make([]byte, 100))
				sleep(ctx, 500*time.Millisecond)
			}
			return errNoSpace
		},
		"hangs": func(ctx context.Context, _ io.Writer) error {
			<-ctx.Done()
			return errNoSpace
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simulate(t, func(w *world) {
				ctx, cancel := context.WithTimeout(w.t.Context(), 15*time.Second+time.Minute)
				defer cancel()
				l := w.loseThirdDisk()
				l.backup.onSnapshot.Store(new(func(to io.Writer) error { return snapshot(ctx, to) }))
				began := time.Now()
				l.third.open()
				l.third.awaitReady(ctx)
				assert.Less(w.t, time.Since(began), 15*time.Second)
				assert.Positive(w.t, l.primary.snapshots.Load())
				assert.Positive(w.t, l.backup.snapshots.Load())
			})
		})
	}
}

func TestAReplacedDiskWaitsForASlowSnapshot(t *testing.T) {
	t.Parallel()
	const lasting = 40 * time.Second
	for name, tc := range map[string]struct {
		// writes is how often the snapshot writes a byte meanwhile.
		writes int
		// senders is how many nodes take a snapshot.
		senders int
	}{"that writes": {40, 1}, "that is silent": {1, 2}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simulate(t, func(w *world) {
				ctx, cancel := context.WithTimeout(w.t.Context(), 2*lasting)
				defer cancel()
				l := w.loseThirdDisk()
				slow := func(to io.Writer) (err error) {
					for range tc.writes {
						sleep(ctx, lasting/time.Duration(tc.writes))
						_, err = to.Write([]byte{0})
					}
					return err
				}
				l.primary.onSnapshot.Store(&slow)
				l.backup.onSnapshot.Store(&slow)
				l.third.open()
				l.third.awaitReady(ctx)
				assert.EqualValues(w.t, tc.senders, l.primary.snapshots.Load()+l.backup.snapshots.Load())
			})
		})
	}
}

// loseThirdDisk returns a cluster with a small state, whose third node is stopped and must fetch
// it.
func (w *world) loseThirdDisk() library {
	l := w.newLibrary()
	l.third.stop()
	l.primary.commit(w.t.Context(), nil)
	l.releaseLogs()
	l.third.replaceDisk()
	if l.backup.Status().Primary == l.backup.config.Self {
		l.primary, l.backup = l.backup, l.primary
	}
	l.primary.snapshots.Store(0)
	l.backup.snapshots.Store(0)
	return l
}

// watchedPath is a client's way to the nodes. It counts the connections, and can silence a node.
type watchedPath struct {
	dial  func(context.Context, string) (net.Conn, error)
	dials atomic.Int64
	// last is the address that was written to last, and silent the one that gets nothing.
	last, silent atomic.Value
}

type watchedConn struct {
	net.Conn
	path    *watchedPath
	address string
}

func (c watchedConn) Write(p []byte) (int, error) {
	if c.path.silent.Load() == c.address {
		return len(p), nil
	}
	c.path.last.Store(c.address)
	return c.Conn.Write(p)
}

func (b *brokers) openWatched() (*client.Client, *watchedPath) {
	p := &watchedPath{dial: b.options.Dial}
	b.options.Dial = func(ctx context.Context, address string) (net.Conn, error) {
		p.dials.Add(1)
		conn, err := p.dial(ctx, address)
		if err != nil {
			return nil, err
		}
		return watchedConn{conn, p, address}, nil
	}
	return b.open(b.world.t.Context()), p
}

func TestAClientStaysWithABusyNodeAndLeavesASilentOne(t *testing.T) {
	t.Parallel()
	simulate(t, func(w *world) {
		c, path := w.newBrokers().openWatched()
		send := func(count int) (took time.Duration) {
			began := time.Now()
			for range count {
				_, err := c.Send(w.t.Context(), jobs, batchOf(w.t, 1, 256), false)
				require.NoError(w.t, err)
			}
			return time.Since(began)
		}
		for range 10 { // The client finds the primary.
			send(1)
			time.Sleep(time.Second)
		}
		send(1)
		before, busy := path.dials.Load(), usual
		busy.sync = 900 * time.Millisecond
		w.set(busy)
		assert.Greater(w.t, send(10), 10*busy.sync)
		assert.Equal(w.t, before, path.dials.Load(), "the pings use the open connection")

		w.set(usual)
		send(20)
		path.silent.Store(path.last.Load())
		time.AfterFunc(760*time.Millisecond, func() {
			assert.NotEqual(w.t, path.silent.Load(), path.last.Load(), "it has turned to another node")
		})
		assert.Less(w.t, send(1), 1500*time.Millisecond)
	})
}

// The timeouts of an outage lengthen a client's patience. The first replies must take that back.
func TestAClientLeavesASilentNodeSoonAfterAnOutage(t *testing.T) {
	t.Parallel()
	simulate(t, func(w *world) {
		b := w.newBrokers()
		c, path := b.openWatched()
		send := func() (took time.Duration) {
			began := time.Now()
			_, err := c.Send(w.t.Context(), jobs, batchOf(w.t, 1, 256), false)
			assert.NoError(w.t, err)
			return time.Since(began)
		}
		send()
		for _, stop := range b.stops {
			stop()
		}
		var during sync.WaitGroup
		during.Go(func() { send() })
		time.Sleep(10 * time.Second)
		for i := range b.stops {
			b.start(i)
		}
		during.Wait()
		time.Sleep(2 * time.Second)
		send()
		path.silent.Store(path.last.Load())
		assert.Less(w.t, send(), 1500*time.Millisecond)
	})
}

// A refused send looks up its primary on the client's other connection. That one may lead to the
// node which the send has just left, and the timeout there has lengthened the client's patience.
func TestANodeThatHasFailedOneConnectionGetsNoPatienceOnAnother(t *testing.T) {
	t.Parallel()
	simulate(t, func(w *world) {
		c, path := w.newBrokers().openWatched()
		send := func() {
			_, err := c.Send(w.t.Context(), jobs, batchOf(w.t, 1, 256), false)
			require.NoError(w.t, err)
		}
		lookUp := func() (took time.Duration) {
			began := time.Now()
			_, err := c.Roster(w.t.Context())
			require.NoError(w.t, err)
			return time.Since(began)
		}
		send()
		node := path.last.Load()
		lookUp()
		require.Equal(w.t, node, path.last.Load(), "both connections lead to one node")
		path.silent.Store(node)
		send()
		assert.Less(w.t, lookUp(), 250*time.Millisecond)
	})
}
