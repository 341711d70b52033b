package replicate_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/system"
	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/replicate"
)

// This file runs a cluster on pipes and on the fake clock of testing/synctest, so that no result
// depends on the load of the computer. The nodes have real directories.

// wired is a cluster of counters on a [network].
type wired struct {
	*cluster[*counter]
	*network
}

// hideLoadFromFakeClocks keeps the goroutines of other tests from making a node crowded, which
// would excuse its late links. On a fake clock, no message waits for a processor.
func hideLoadFromFakeClocks() {
	runnable := system.Runnable
	system.Runnable = func() uint64 {
		if time.Now().Year() == 2000 { //nolint:forbidigo // Each fake clock begins in that year.
			return 0
		}
		return runnable()
	}
}

func addressOf(machine int) string { return fmt.Sprintf("node-%d.invalid:1", machine) }

// formatted returns a cluster whose nodes are not open yet, and have a key. Each open gives a node
// a new listener at its entry in cluster.at. Call it within synctest.Test.
func formatted[M replicate.Machine](t testing.TB, size int) *cluster[M] {
	t.Helper()
	var peers []string
	for i := range size {
		peers = append(peers, addressOf(i))
	}
	t.Cleanup(func() { pass(time.Minute) }) // The pipes drain, after the nodes have closed.
	c := formattedWith[M](t, peers)
	c.pipes = new(network)
	t.Cleanup(func() { c.pipes.cut(nil) })
	for i := range c.configs {
		c.configs[i].Key, c.configs[i].Dial = []byte("the key of this test"), c.pipes.dialerOf(i)
	}
	return c
}

// runWired runs a test with a cluster whose nodes are ready, and whose primary is node 0. The count
// is 1.
func runWired(t *testing.T, size int, test func(*testing.T, *wired)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, size)
		c.openAll(newCounter)
		c.submit(0, "")
		pass(time.Second) // A backup whose link is cut before the last op has come is briefly not ready.
		c.awaitReady()
		require.Zero(t, c.nodes[0].Status().Primary)
		test(t, &wired{c, c.pipes})
	})
}

// reserve adds a machine with an empty directory and no node, and returns its index.
func (c *cluster[M]) reserve() int {
	i := len(c.nodes)
	config := replicate.Config{
		Dir: c.t.TempDir(), Cluster: c.configs[0].Cluster, Key: c.configs[0].Key,
		Log: slog.New(slog.NewTextHandler(&c.log, nil)).With("node", i),
	}
	address := addressOf(i)
	if c.pipes == nil {
		address = must(ports.Free(1))[0]
	} else {
		config.Dial = c.pipes.dialerOf(i)
	}
	c.nodes, c.at, c.configs = append(c.nodes, nil), append(c.at, address), append(c.configs, config)
	return i
}

// logOf returns the lines that one machine has logged.
func (c *cluster[M]) logOf(i int) string {
	var own strings.Builder
	for line := range strings.Lines(c.log.String()) {
		if slices.Contains(strings.Fields(line), fmt.Sprint("node=", i)) {
			own.WriteString(line)
		}
	}
	return own.String()
}

// add adds a member through node 0, with its method AddMember or AddReader, and returns its index.
func (w *wired) add(method func(context.Context, string) error) int {
	w.t.Helper()
	i, added := w.reserve(), make(chan error, 1)
	address := w.at[i]
	go func() { added <- method(w.ctx, address) }()
	require.NoError(w.t, replicate.Join(w.ctx, w.configs[i], address, w.at[0]))
	w.open(i, newCounter)
	require.NoError(w.t, <-added)
	w.await(i, ready)
	return i
}

func (w *wired) addReader() int { w.t.Helper(); return w.add(w.nodes[0].AddReader) }
func (w *wired) addVoter() int  { w.t.Helper(); return w.add(w.nodes[0].AddMember) }

func (w *wired) stop(nodes ...int) {
	w.t.Helper()
	for _, i := range nodes {
		require.NoError(w.t, w.nodes[i].Close())
	}
}

func (w *wired) start(nodes ...int) {
	w.t.Helper()
	for _, i := range nodes {
		w.open(i, newCounter)
	}
}

// restartAt restarts a node at an address, and lets its peers find it.
func (w *wired) restartAt(i int, address string) {
	w.t.Helper()
	w.stop(i)
	w.at[i] = address
	w.start(i)
	pass(3 * time.Second)
}

// clone adds a machine with a copy of a node's directory and configuration, and returns its index.
// The copy does not run yet. The node is idle first, so no peer remembers anything that the copy
// lacks.
func (w *wired) clone(of int) int {
	w.t.Helper()
	pass(6 * time.Second)
	synctest.Wait()
	i := w.reserve()
	config := &w.configs[i]
	require.NoError(w.t, os.CopyFS(config.Dir, os.DirFS(w.configs[of].Dir)))
	config.Self, config.Peers = w.configs[of].Self, slices.Clone(w.configs[of].Peers)
	if len(config.Peers) > 0 {
		config.Peers[config.Self] = w.at[i]
	}
	return i
}

// commits reports whether a node acknowledges a command within some time.
func (w *wired) commits(i int, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(w.ctx, limit)
	defer cancel()
	_, err := w.nodes[i].Submit(ctx, nil)
	return err == nil
}

// addresses returns the addresses in a node's member list.
func (w *wired) addresses(i int) (all []string) {
	for _, m := range w.nodes[i].Members() {
		all = append(all, m.Address)
	}
	return all
}
