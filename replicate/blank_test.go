package replicate_test

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// waitForCall starts Join without via on a machine. The function that it returns waits for the
// result, and opens the node with the same listener if Join has succeeded.
func (w *wired) waitForCall(i int, own string, limit time.Duration) (finish func() error) {
	config, joined := w.listening(i), make(chan error, 1)
	ctx, cancel := context.WithTimeout(w.ctx, limit)
	go func() { joined <- replicate.Join(ctx, config, own) }()
	return func() error {
		defer cancel()
		if err := <-joined; err != nil {
			_ = config.Listener.Close() // It cannot fail.
			return err
		}
		w.configs[i].Listener = config.Listener
		w.start(i)
		return nil
	}
}

// foundOther starts a cluster of one node with the same name and key, and returns its index.
func (w *wired) foundOther() int {
	w.t.Helper()
	i := w.reserve()
	w.configs[i].Peers = []string{w.at[i]}
	require.NoError(w.t, replicate.Format(w.configs[i], replicate.NewCluster))
	w.start(i)
	w.submit(i, "")
	return i
}

func (w *wired) loseDisk(i int) {
	w.t.Helper()
	w.stop(i)
	require.NoError(w.t, os.RemoveAll(w.configs[i].Dir))
}

func TestBlankNodesWaitUntilTheyAreAdded(t *testing.T) {
	t.Parallel()
	runWired(t, 1, func(t *testing.T, w *wired) {
		for _, name := range []string{"", "c="} {
			i := w.reserve()
			own, added := name+w.at[i], make(chan error, 1)
			finish := w.waitForCall(i, own, time.Minute)
			pass(3 * time.Second)
			go func() { added <- w.nodes[0].AddMember(w.ctx, own) }()
			require.NoError(t, finish())
			require.NoError(t, <-added)
		}
		assert.Equal(t, "2", w.submit(2, ""))

		w.stop(2)
		require.NoError(t, w.waitForCall(2, "c="+w.at[2], time.Nanosecond)(), "it is formatted")
		assert.Equal(t, "3", w.submit(2, ""))
	})
}

func TestABlankNodeWithTLSJoinsOnlyAClusterOfItsAuthority(t *testing.T) {
	t.Parallel()
	runWired(t, 1, func(t *testing.T, w *wired) {
		other, i := w.foundOther(), w.reserve()
		w.stop(0, other)
		w.configs[0].TLS, w.configs[other].TLS = ticketedTLS(), ticketedTLS()
		w.configs[i].TLS = w.configs[0].TLS
		w.start(0, other)

		stranger, address := w.nodes[other], w.at[i]
		go func() { _ = stranger.AddMember(w.ctx, address) }()
		require.ErrorIs(t, w.waitForCall(i, address, 10*time.Second)(), context.DeadlineExceeded)
		require.Contains(t, w.logOf(other), "certificate signed by unknown authority")

		finish, added := w.waitForCall(i, address, time.Minute), make(chan error, 1)
		go func() { added <- w.nodes[0].AddMember(w.ctx, address) }()
		require.NoError(t, finish())
		require.NoError(t, <-added)
		assert.Equal(t, []string{w.at[0], address}, w.addresses(i))
		assert.Equal(t, "2", w.submit(i, ""))
	})
}

func TestABlankNodeBindsItsOwnAddressWhileItWaitsOnSockets(t *testing.T) {
	t.Parallel()
	c := formattedOnSockets[*counter](t, 1)
	c.configs[0].Key = []byte("the key of this test")
	c.open(0, newCounter)
	i, added := c.reserve(), make(chan error, 1)
	go func() { added <- c.nodes[0].AddMember(c.ctx, c.at[i]) }()
	require.NoError(t, replicate.Join(c.ctx, c.configs[i], c.at[i]))
	c.open(i, newCounter)
	require.NoError(t, <-added)
	assert.Equal(t, "1", c.submit(i, ""))
}

func TestABlankNodeNeedsTheClustersNameAndKey(t *testing.T) {
	t.Parallel()
	for _, config := range []replicate.Config{{Cluster: "test"}, {Key: []byte("a key")}} {
		config.Dir = t.TempDir()
		err := replicate.Join(t.Context(), config, "127.0.0.1:1")
		require.ErrorContains(t, err, "set Config.Cluster and Config.Key")
	}
}

func TestTheWaitOfABlankNodeEndsWithItsContextOrItsListener(t *testing.T) {
	t.Parallel()
	runWired(t, 1, func(t *testing.T, w *wired) {
		i := w.reserve()
		err := w.waitForCall(i, w.at[i], 5*time.Second)()
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorContains(t, err, "has dialed it; add the address")
		assert.Empty(t, must(os.ReadDir(w.configs[i].Dir)))

		config := w.listening(i)
		require.NoError(t, config.Listener.Close())
		require.ErrorIs(t, replicate.Join(w.ctx, config, w.at[i]), net.ErrClosed)
	})
}

// Only nodes 0 and 2 have the second command. Node 2 returns blank, while node 0 is cut off.
func TestABlankNodeThatReplacesADiskHasNoVoteWithoutTheLog(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.split(1)
		w.submit(0, "")
		w.loseDisk(2)
		w.split(0)
		joined := make(chan error, 1)
		finish := w.waitForCall(2, w.at[2], 3*time.Minute)
		go func() { joined <- finish() }()
		require.False(t, w.commits(1, 30*time.Second))
		w.cut(nil)
		require.NoError(t, <-joined)
		assert.GreaterOrEqual(t, countAt(w.cluster, 2), 2)
	})
}

func TestABlankNodeSaysWhyItIgnoresACall(t *testing.T) {
	t.Parallel()
	for reason, change := range map[string]func(config *replicate.Config, own *string){
		"this node's key": func(c *replicate.Config, _ *string) { c.Key = []byte("the key of another") },
		"another cluster": func(c *replicate.Config, _ *string) { c.Cluster = "other" },
		`the name "d"`:    func(_ *replicate.Config, own *string) { *own = "d=" + *own },
		"another address": func(_ *replicate.Config, own *string) { *own = "other.invalid:1" },
	} {
		runWired(t, 3, func(t *testing.T, w *wired) {
			w.loseDisk(2)
			own := w.at[2]
			change(&w.configs[2], &own)
			require.ErrorContains(t, w.waitForCall(2, own, 5*time.Second)(), reason)
		})
	}
}

func TestABlankNodeJoinsNeitherOfTwoClustersButIgnoresALeftoverMachine(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.loseDisk(2)
		w.configs[2].Peers = nil
		other, added := w.foundOther(), make(chan error, 1)
		go func() { added <- w.nodes[other].AddMember(w.ctx, w.at[2]) }()
		pass(5 * time.Second)
		require.ErrorContains(t, w.waitForCall(2, w.at[2], 10*time.Second)(), "two clusters")

		w.stop(1)
		synctest.Wait()
		require.NoError(t, w.waitForCall(2, w.at[2], time.Minute)())
		require.NoError(t, <-added)
		assert.Equal(t, []string{w.at[other], w.at[2]}, w.addresses(2))
	})
}

// calledByTwo lets machine 0 and another cluster of one node add the same blank machine.
func (w *wired) calledByTwo() (other, blank int) {
	other, blank = w.foundOther(), w.reserve()
	for _, i := range []int{0, other} {
		node, address := w.nodes[i], w.at[blank]
		go func() { _ = node.AddMember(w.ctx, address) }()
	}
	return other, blank
}

func TestABlankNodeJoinsNeitherClusterIfOneIsDistant(t *testing.T) {
	t.Parallel()
	for _, roundTrip := range []time.Duration{200 * time.Millisecond, 400 * time.Millisecond} {
		runWired(t, 1, func(t *testing.T, w *wired) {
			other, i := w.calledByTwo()
			w.delay(other, roundTrip/2)
			pass(10 * time.Second)
			assert.ErrorContains(t, w.waitForCall(i, w.at[i], 12*time.Second)(), "two clusters", roundTrip)
		})
	}
}

func TestABlankNodeJoinsNeitherClusterIfItCannotDialOne(t *testing.T) {
	t.Parallel()
	runWired(t, 1, func(t *testing.T, w *wired) {
		other, i := w.calledByTwo()
		w.block(func(from, to int) bool { return from == i && to == other })
		pass(time.Second)
		assert.ErrorContains(t, w.waitForCall(i, w.at[i], 8*time.Second)(), "two clusters")
	})
}

func TestJoinGoesOnWaitingIfOnlyABlankNodeAnswers(t *testing.T) {
	t.Parallel()
	runWired(t, 1, func(t *testing.T, w *wired) {
		blank, asking := w.reserve(), w.reserve()
		finish := w.waitForCall(blank, w.at[blank], 5*time.Second)
		ctx, cancel := context.WithTimeout(w.ctx, 3*time.Second)
		defer cancel()
		err := replicate.Join(ctx, w.configs[asking], w.at[asking], w.at[blank])
		require.ErrorIs(t, err, context.DeadlineExceeded)
		assert.ErrorContains(t, finish(), "no member with this node's key has dialed it")
	})
}

func TestJoinRefusesADirectoryWithOtherFilesBeforeItWaits(t *testing.T) {
	t.Parallel()
	runWired(t, 1, func(t *testing.T, w *wired) {
		i := w.reserve()
		require.NoError(t, os.WriteFile(filepath.Join(w.configs[i].Dir, "raft.db"), nil, 0o600))
		assert.ErrorContains(t, w.waitForCall(i, w.at[i], 10*time.Second)(), "raft.db does not belong")
	})
}
