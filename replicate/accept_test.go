package replicate_test

import (
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

var errShut = errors.New("the shared port is shut")

// unreliable is a listener whose Accept fails as often as failures says.
type unreliable struct {
	net.Listener
	failures atomic.Int64
	// wait is how long a failing Accept has waited for a connection, in nanoseconds.
	wait atomic.Int64
}

func (l *unreliable) Accept() (net.Conn, error) {
	if l.failures.Add(-1) >= 0 {
		pass(time.Duration(l.wait.Load()))
		return nil, errShut
	}
	return l.Listener.Accept()
}

// openUnreliable restarts a cluster's only node, which no peer dials, on such a listener.
func (w *wired) openUnreliable(failures int64) *unreliable {
	w.t.Helper()
	w.stop(0)
	listener, config := &unreliable{Listener: w.listen(0, w.at[0])}, w.configs[0]
	listener.failures.Store(failures)
	config.Listener = listener
	var err error
	w.nodes[0], err = replicate.Open(config, newCounter)
	require.NoError(w.t, err)
	return listener
}

func TestANodeIsNotReadyWhileAcceptOnlyFails(t *testing.T) {
	t.Parallel()
	runWired(t, 1, func(t *testing.T, w *wired) {
		listener := w.openUnreliable(1 << 30)
		pass(5 * time.Second)
		for range 100 {
			pass(100 * time.Millisecond)
			require.False(t, w.nodes[0].Status().Ready)
			require.Contains(t, w.nodes[0].Status().Blocked, errShut.Error())
		}
		listener.failures.Store(0)
		pass(4 * time.Second)
		w.staysReady(0)
		assert.Empty(t, w.nodes[0].Status().Blocked)
	})
}

func TestANodeWhoseAcceptHasFailedBrieflyStaysReady(t *testing.T) {
	t.Parallel()
	for _, failures := range []int64{1, 10} {
		runWired(t, 1, func(_ *testing.T, w *wired) {
			w.openUnreliable(failures)
			w.await(0, ready)
			w.staysReady(0)
		})
	}
}

// On a shared port, Accept fails for each connection of a health check.
func TestANodeWhoseAcceptRefusesForeignConnectionsStaysReady(t *testing.T) {
	t.Parallel()
	for _, interval := range []time.Duration{100 * time.Millisecond, 2 * time.Second} {
		runWired(t, 1, func(_ *testing.T, w *wired) {
			listener := w.openUnreliable(1 << 30)
			listener.wait.Store(int64(interval))
			pass(5 * time.Second)
			w.staysReady(0)
			w.stop(0)
			pass(interval) // The last Accept outlives the node.
		})
	}
}
