package replicate_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/replicate"
)

// Each node costs CPU time for its log files. So a test with many nodes or large commands skips
// under -short, unless it is the only test of its rule.

// patience ends a test that hangs. No test may depend on being faster.
const patience = 5 * time.Minute

// counter counts its commands, and returns the count.
type counter struct {
	Count  int
	Filled lastFiller `json:",omitempty"`
	// before, if it is set, sees each command first.
	before func(*counter, replicate.Command)
}

func (c *counter) Apply(command replicate.Command) []byte {
	if c.Filled.isRepeat(command) {
		return nil
	}
	if c.before != nil {
		c.before(c, command)
	}
	c.Count++
	return strconv.AppendInt(nil, int64(c.Count), 10)
}

func (c *counter) Snapshot(w io.Writer) error { return json.NewEncoder(w).Encode(c) }
func (c *counter) Restore(r io.Reader) error  { return json.NewDecoder(r).Decode(c) }

func newCounter() *counter { return &counter{} }

// cluster is some nodes in this process, on real disks. They have sockets, unless pipes is set.
type cluster[M replicate.Machine] struct {
	t       testing.TB
	ctx     context.Context
	configs []replicate.Config
	nodes   []*replicate.Node[M]
	log     syncedBuffer
	// pipes is the network of [formatted], and at has the address at which each node listens
	// there.
	pipes *network
	at    []string
}

type syncedBuffer struct {
	mu     sync.Mutex
	buffer bytes.Buffer
}

func (b *syncedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buffer.Write(p)
}

func (b *syncedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buffer.String()
}

// formattedOnSockets is [formatted] for a test that needs real sockets, or nodes without a key.
// Such nodes have real timers, so the test runs apart from the simulators, in make test-processes.
func formattedOnSockets[M replicate.Machine](t *testing.T, size int) *cluster[M] {
	t.Helper()
	name, _, _ := strings.Cut(t.Name(), "/")
	require.True(t, strings.HasSuffix(name, "OnSockets"), "the Makefile selects it by that suffix")
	peers, err := ports.Free(size)
	require.NoError(t, err)
	return formattedWith[M](t, peers)
}

func formattedWith[M replicate.Machine](t testing.TB, peers []string) *cluster[M] {
	t.Helper()
	size := len(peers)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	c := &cluster[M]{t: t, ctx: ctx, nodes: make([]*replicate.Node[M], size), at: slices.Clone(peers)}
	root, log := t.TempDir(), slog.New(slog.NewTextHandler(&c.log, nil))
	for i := range size {
		c.configs = append(c.configs, replicate.Config{
			Dir: filepath.Join(root, strconv.Itoa(i)), Cluster: "test", Peers: peers, Self: i,
			Log: log.With("node", i),
		})
		require.NoError(t, replicate.Format(c.configs[i], replicate.NewCluster))
	}
	t.Cleanup(func() {
		cancel()
		c.closeAll()
		if t.Failed() {
			t.Log(c.log.String())
		}
	})
	return c
}

func started[M replicate.Machine](t *testing.T, size int, newMachine func() M) *cluster[M] {
	t.Helper()
	c := formatted[M](t, size)
	c.openAll(newMachine)
	return c
}

func startedOnSockets[M replicate.Machine](t *testing.T, size int, machine func() M) *cluster[M] {
	t.Helper()
	c := formattedOnSockets[M](t, size)
	c.openAll(machine)
	return c
}

// listening returns the configuration for one start of a node. On pipes it has a new listener,
// unless the test has set one for this start.
func (c *cluster[M]) listening(i int) replicate.Config {
	config := c.configs[i]
	c.configs[i].Listener = nil
	if c.pipes != nil && config.Listener == nil {
		config.Listener = c.pipes.listen(i, c.at[i])
	}
	return config
}

func (c *cluster[M]) open(i int, newMachine func() M) {
	c.t.Helper()
	var err error
	c.nodes[i], err = replicate.Open(c.listening(i), newMachine)
	require.NoError(c.t, err)
}

func (c *cluster[M]) openAll(newMachine func() M) {
	c.t.Helper()
	for i := range c.nodes {
		c.open(i, newMachine)
	}
}

func (c *cluster[M]) closeAll() {
	var closing sync.WaitGroup
	for _, node := range c.nodes {
		if node != nil {
			closing.Go(func() { _ = node.Close() }) // Some tests make a node fail.
		}
	}
	closing.Wait()
}

// replaceDisk stops a node and starts it with an empty directory.
func (c *cluster[M]) replaceDisk(i int, newMachine func() M) {
	c.t.Helper()
	_ = c.nodes[i].Close() // It may have failed.
	require.NoError(c.t, os.RemoveAll(c.configs[i].Dir))
	require.NoError(c.t, replicate.Format(c.configs[i], replicate.LostDisk))
	c.open(i, newMachine)
}

// await returns the first status of a node that meets a condition.
func (c *cluster[M]) await(i int, meets func(replicate.Status) bool) replicate.Status {
	c.t.Helper()
	for status := range c.nodes[i].Watch(c.ctx) {
		if meets(status) {
			return status
		}
	}
	require.FailNow(c.t, "the awaited status did not come", "node %d: %+v", i, c.nodes[i].Status())
	return replicate.Status{}
}

func (c *cluster[M]) awaitReady() {
	c.t.Helper()
	for i := range c.nodes {
		c.await(i, ready)
	}
}

func ready(s replicate.Status) bool   { return s.Ready }
func stopped(s replicate.Status) bool { return s.Err != nil }

func (c *cluster[M]) submit(i int, command string) string {
	c.t.Helper()
	result, err := c.trySubmit(i, []byte(command))
	require.NoError(c.t, err)
	return string(result)
}

// refuses reports whether a call has failed although its node runs, as one on a busy computer does
// for a while. It then pauses before the next attempt.
func (c *cluster[M]) refuses(err error) bool {
	if err == nil || errors.Is(err, replicate.ErrStopped) || c.ctx.Err() != nil {
		return false
	}
	time.Sleep(10 * time.Millisecond) //nolint:forbidigo // It paces a real node.
	return true
}

// trySubmit repeats a command that a node has refused.
func (c *cluster[M]) trySubmit(i int, command []byte) ([]byte, error) {
	for {
		result, err := c.nodes[i].Submit(c.ctx, command)
		if !errors.Is(err, replicate.ErrNotApplied) || !c.refuses(err) {
			return result, err
		}
	}
}

// read repeats a read that a node has refused.
func (c *cluster[M]) read(i int, f func(M)) {
	c.t.Helper()
	err := c.nodes[i].Read(c.ctx, f)
	for c.refuses(err) {
		err = c.nodes[i].Read(c.ctx, f)
	}
	require.NoError(c.t, err)
}

// fillerPrefix and a number begin each command of fillLog. The number's upper half rises with each
// command, and its lower half with each attempt.
const fillerPrefix = "filler"

var fillers atomic.Uint64

// lastFiller is the number of the last command of fillLog that a machine has counted.
type lastFiller uint64

// isRepeat reports whether a machine has counted another attempt of a command, or a later command.
// If the library applies the same attempt twice in a row, the machine counts it twice.
func (last *lastFiller) isRepeat(command replicate.Command) bool {
	rest, isFiller := bytes.CutPrefix(command.Data, []byte(fillerPrefix))
	if !isFiller {
		return false
	}
	number := lastFiller(binary.BigEndian.Uint64(rest))
	if number != *last && number>>32 <= *last>>32 {
		return true
	}
	*last = number
	return false
}

// fillLog submits enough bytes for a snapshot to be due, and returns the number of commands. It
// ends early if the node stops. On a busy computer, a call may fail although its command takes
// effect. fillLog then sends the command again, and the counting machines skip the repeat.
func (c *cluster[M]) fillLog(i int) (commands int) {
	for ; commands < 9; commands++ {
		number := fillers.Add(1) << 32
		attempt := func() error {
			number++
			command := make([]byte, replicate.MaxBytes)
			copy(command, binary.BigEndian.AppendUint64([]byte(fillerPrefix), number))
			_, err := c.nodes[i].Submit(c.ctx, command)
			return err
		}
		err := attempt()
		for c.refuses(err) {
			err = attempt()
		}
		if err != nil {
			break
		}
	}
	return commands
}

func (c *cluster[M]) awaitMetric(i int, name string) {
	c.t.Helper()
	require.Eventually(c.t, func() bool { return c.nodes[i].Metrics()[name] > 0 }, patience,
		5*time.Millisecond, "node %d: %s", i, name)
}

// awaitCheckpoints waits until each of the nodes has a checkpoint. A node without one could still
// send a peer the whole log, and the peer would need no state transfer.
func (c *cluster[M]) awaitCheckpoints(nodes ...int) {
	c.t.Helper()
	for _, i := range nodes {
		require.Eventually(c.t, func() bool {
			metrics := c.nodes[i].Metrics()
			return metrics["snapshots_total"]+metrics["transfers_total"] > 0
		}, patience, 5*time.Millisecond, "node %d has no checkpoint", i)
	}
}

func countAt(c *cluster[*counter], i int) (count int) {
	c.t.Helper()
	c.read(i, func(m *counter) { count = m.Count })
	return count
}
