package replicate_test

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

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

				w.cut(nil)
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
			w.delay(3, roundTrip*time.Millisecond/2)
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
				c := withListeners(t, 1)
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
