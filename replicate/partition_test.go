package replicate_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// wired is a cluster on pipes and on a fake clock, whose links a test can cut or delay.
type wired struct {
	*cluster[*counter]
	network *pipes
	// nodeAt maps each address to the index of its node.
	nodeAt sync.Map
	// isCut says which links hold back their bytes. It is nil if none does.
	isCut atomic.Pointer[func(a, b int) bool]
	// readerDelay is the time that bytes take to or from a node that was added.
	readerDelay atomic.Int64
	founders    int
}

// runWired runs a test with a cluster whose nodes are ready, and whose primary is node 0.
func runWired(t *testing.T, size int, test func(*testing.T, *wired)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &wired{founders: size}
		w.cluster, w.network = onPipes(t, size)
		for i := range size {
			w.nodeAt.Store(w.configs[i].Peers[i], i)
			w.configs[i].Dial = w.dialerOf(i)
		}
		defer func() {
			w.isCut.Store(nil)
			w.closeAll()
			pass(time.Minute) // The pipes drain.
		}()
		w.openAll(newCounter)
		w.submit(0, "")
		pass(time.Second) // A backup whose link is cut before the last op has come is briefly not ready.
		w.awaitReady()
		require.Zero(t, w.nodes[0].Status().Primary)
		test(t, w)
	})
}

func pass(d time.Duration) { time.Sleep(d) } //nolint:forbidigo // The clock is fake.

func (w *wired) cut(isCut func(a, b int) bool) { w.isCut.Store(&isCut) }

// split cuts the given nodes off from the others.
func (w *wired) split(side ...int) {
	w.cut(func(a, b int) bool { return slices.Contains(side, a) != slices.Contains(side, b) })
}

func (w *wired) holds(a, b int) bool {
	isCut := w.isCut.Load()
	return isCut != nil && (*isCut)(min(a, b), max(a, b))
}

func (w *wired) dialerOf(from int) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		to, known := w.nodeAt.Load(address)
		if !known || w.holds(from, to.(int)) {
			return nil, fmt.Errorf("no route to %s", address)
		}
		far, err := w.network.dial(ctx, address)
		if err != nil {
			return nil, err
		}
		near, middle := net.Pipe()
		go w.carry(middle, far, from, to.(int))
		go w.carry(far, middle, from, to.(int))
		return near, nil
	}
}

// carry copies one direction of a connection between the nodes a and b.
func (w *wired) carry(source, sink net.Conn, a, b int) {
	type packet struct {
		data []byte
		due  <-chan time.Time
	}
	queue := make(chan packet, 256)
	go func() {
		defer close(queue)
		for buffer := make([]byte, 16<<10); ; {
			n, err := source.Read(buffer)
			if err != nil {
				return
			}
			var delay time.Duration
			if max(a, b) >= w.founders {
				delay = time.Duration(w.readerDelay.Load())
			}
			due := time.After(delay) //nolint:forbidigo // The clock is fake.
			queue <- packet{bytes.Clone(buffer[:n]), due}
		}
	}()
	for p := range queue {
		for <-p.due; w.holds(a, b); {
			pass(100 * time.Millisecond)
		}
		if _, err := sink.Write(p.data); err != nil {
			_ = source.Close()
		}
	}
	_, _ = source.Close(), sink.Close()
}

// listen returns a listener for a node at an address.
func (w *wired) listen(i int, address string) net.Listener {
	w.nodeAt.Store(address, i)
	return w.network.listen(address)
}

// addReader adds a reader, and returns its index.
func (w *wired) addReader() int {
	w.t.Helper()
	i, first, added := len(w.nodes), w.nodes[0], make(chan error, 1)
	address := fmt.Sprintf("node-%d.invalid:1", i)
	config := replicate.Config{
		Dir: w.t.TempDir(), Key: w.configs[0].Key, Log: w.configs[0].Log, Dial: w.dialerOf(i),
	}
	go func() { added <- first.AddReader(w.ctx, address) }()
	require.NoError(w.t, replicate.Join(w.ctx, config, address, w.configs[0].Peers[0]))
	config.Listener = w.listen(i, address)
	w.configs, w.nodes = append(w.configs, config), append(w.nodes, nil)
	w.open(i, newCounter)
	require.NoError(w.t, <-added)
	w.await(i, ready)
	return i
}

// staysReady requires that some nodes are ready at each tick of the next five seconds.
func (w *wired) staysReady(nodes ...int) {
	w.t.Helper()
	for tick := range 500 {
		pass(10 * time.Millisecond)
		for _, i := range nodes {
			require.True(w.t, w.nodes[i].Status().Ready, "node %d at tick %d", i, tick)
		}
	}
}

// A region has the primary and one more node, and is cut off. A load balancer must stop sending
// callers to that node, where each call waits in vain.
func TestANodeBesideAPrimaryWithoutAQuorumIsNotReady(t *testing.T) {
	t.Parallel()
	for name, voters := range map[string]int{"a reader": 3, "a backup": 5} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runWired(t, voters, func(t *testing.T, w *wired) {
				beside := 1
				if voters == 3 {
					beside = w.addReader()
				}
				w.split(0, beside)
				pass(2 * time.Second)
				assert.False(t, w.nodes[beside].Status().Ready)
				assert.Equal(t, -1, w.nodes[beside].Status().Primary)
				w.submit(2, "")

				w.isCut.Store(nil)
				w.await(beside, ready)
				assert.Equal(t, 2, countAt(w.cluster, beside))
			})
		})
	}
}

func TestNodesStayReadyWhileOneVoterOfThreeIsDown(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(_ *testing.T, w *wired) {
		reader := w.addReader()
		w.split(2)
		w.staysReady(0, 1, reader)
	})
}

func TestNodesStayReadyIfThePrimaryHasItsQuorumThroughARelay(t *testing.T) {
	t.Parallel()
	runWired(t, 5, func(t *testing.T, w *wired) {
		w.cut(func(a, b int) bool { return a == 0 && b != 1 })
		w.staysReady(1, 2, 3, 4)
		assert.Zero(t, w.nodes[2].Status().Primary)
	})
}

// The manual states this limit.
func TestAReaderServesUpToARoundTripOf400Milliseconds(t *testing.T) {
	t.Parallel()
	for roundTrip, serves := range map[time.Duration]bool{400: true, 420: false} {
		runWired(t, 3, func(t *testing.T, w *wired) {
			w.readerDelay.Store(int64(roundTrip * time.Millisecond / 2))
			reader := w.nodes[w.addReader()]
			pass(40 * time.Second)
			_, err := reader.Submit(w.ctx, nil)
			assert.Equal(t, serves, err == nil, "%d ms: %v", roundTrip, err)
			assert.Equal(t, serves, reader.Read(w.ctx, func(*counter) {}) == nil)
			assert.Equal(t, serves, reader.Status().Ready)
			assert.NoError(t, reader.ReadLocal(w.ctx, func(*counter) {}))
		})
	}
}

// restartAt restarts a node at another address.
func (w *wired) restartAt(i int, address string) {
	w.t.Helper()
	require.NoError(w.t, w.nodes[i].Close())
	w.configs[i].Listener = w.listen(i, address)
	w.open(i, newCounter)
	pass(3 * time.Second)
}

func TestPeersDoesNotUndoAnyMoveOfAFounder(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		for _, address := range []string{"second.invalid:1", "third.invalid:1"} {
			require.NoError(t, w.nodes[1].MoveMember(w.ctx, 0, address))
			pass(time.Second)
			w.restartAt(0, address)
			assert.Equal(t, address, w.nodes[1].Members()[0].Address)
		}
		assert.Contains(t, w.log.String(), "listed=third.invalid:1 configured=node-0.invalid:1")
		require.NoError(t, w.nodes[2].Close())
		w.restartAt(1, w.configs[1].Peers[1])
		assert.Equal(t, "2", w.submit(1, ""))
	})
}

func TestANewAddressInPeersIsAnnouncedIfTheMemberWasNeverMoved(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.addReader()
		for _, address := range []string{"second.invalid:1", "third.invalid:1"} {
			for i := range 3 {
				w.configs[i].Peers = slices.Concat([]string{address}, w.configs[i].Peers[1:])
				w.restartAt(i, w.configs[i].Peers[i])
			}
			pass(5 * time.Second)
			assert.Equal(t, address, w.nodes[1].Members()[0].Address)
		}
	})
}

// failingListener is a listener whose Accept returns the errors that a test sends.
type failingListener struct {
	net.Listener
	failures chan error
}

func (l failingListener) Accept() (net.Conn, error) {
	return nil, cmp.Or(<-l.failures, net.ErrClosed)
}

func (l failingListener) Close() error { close(l.failures); return l.Listener.Close() }

func TestOnlyAClosedListenerStopsANode(t *testing.T) {
	t.Parallel()
	closed := fmt.Errorf("accept: %w", net.ErrClosed)
	for name, tc := range map[string]struct {
		accepted, want error
		closeAfter     time.Duration
	}{
		"closed":             {closed, net.ErrClosed, 2 * time.Second},
		"closed with a node": {closed, nil, 0},
		"closed just before": {closed, nil, 990 * time.Millisecond},
		"another error":      {errors.New("too many open files"), nil, 10 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c, _ := onPipes(t, 1)
				listener := failingListener{c.configs[0].Listener, make(chan error)}
				c.configs[0].Listener = listener
				c.open(0, newCounter)
				c.await(0, ready)
				listener.failures <- tc.accepted
				pass(tc.closeAfter)
				assert.Equal(t, tc.want == nil, c.nodes[0].Status().Ready)
				require.ErrorIs(t, c.nodes[0].Status().Err, tc.want)
				require.ErrorIs(t, c.nodes[0].Close(), tc.want)
			})
		})
	}
}
