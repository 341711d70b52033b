package raftfsm_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
	"github.com/viewstamp/viewstamp/replicate"

	"github.com/viewstamp/viewstamp/examples/raftfsm"
)

// cluster runs nodes on pipes, so that a test can run them on the fake clock of testing/synctest.
type cluster[F raft.FSM] struct {
	t     *testing.T
	ctx   context.Context
	dirs  []string
	nodes []*replicate.Node[raftfsm.Machine[F]]
	// listeners maps each address to its *listener.
	listeners sync.Map
}

const founders = 3

func address(node int) string { return fmt.Sprint("node:", node+1) }

// newCluster prepares the directories of the founders, and starts those nodes.
func newCluster[F raft.FSM](
	t *testing.T, prepare func(replicate.Config) error, newFSM func() F,
) *cluster[F] {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	c := &cluster[F]{t: t, ctx: ctx}
	for i := range founders {
		c.addDirectory()
		require.NoError(t, prepare(c.config(i)))
		c.open(i, newFSM())
	}
	t.Cleanup(func() { cancel(); _ = c.close() }) // A test that expects no error closes them itself.
	return c
}

func format(config replicate.Config) error { return replicate.Format(config, replicate.NewCluster) }

func (c *cluster[F]) addDirectory() {
	c.dirs, c.nodes = append(c.dirs, c.t.TempDir()), append(c.nodes, nil)
}

func (c *cluster[F]) config(i int) replicate.Config {
	config := replicate.Config{
		Dir: c.dirs[i], Cluster: "test", Key: []byte("the key of this test"), Dial: c.dial,
		Log: slog.New(slog.DiscardHandler),
	}
	if i < founders {
		config.Peers, config.Self = []string{address(0), address(1), address(2)}, i
	}
	return config
}

// open starts a node, which gets the same FSM for each of its machines.
func (c *cluster[F]) open(i int, fsm F) {
	c.t.Helper()
	config := c.config(i)
	config.Listener = &listener{conns: make(chan net.Conn), closed: make(chan struct{})}
	c.listeners.Store(address(i), config.Listener)
	node, err := replicate.Open(config, func() raftfsm.Machine[F] {
		return raftfsm.Machine[F]{FSM: fsm, Encode: asText}
	})
	require.NoError(c.t, err)
	c.nodes[i] = node
}

// add adds a member, and returns its index.
func (c *cluster[F]) add(fsm F) int {
	c.t.Helper()
	i, first, added := len(c.nodes), c.nodes[0], make(chan error, 1)
	c.addDirectory()
	go func() { added <- first.AddMember(c.ctx, address(i)) }()
	require.NoError(c.t, replicate.Join(c.ctx, c.config(i), address(i), address(0)))
	c.open(i, fsm)
	require.NoError(c.t, <-added)
	return i
}

func (c *cluster[F]) close() error {
	failures := make([]error, len(c.nodes))
	var closing sync.WaitGroup
	for i, node := range c.nodes {
		if node != nil {
			closing.Go(func() { failures[i] = node.Close() })
		}
	}
	closing.Wait()
	return errors.Join(failures...)
}

func (c *cluster[F]) submit(i int, command string) string {
	c.t.Helper()
	result, err := c.nodes[i].Submit(c.ctx, []byte(command))
	require.NoError(c.t, err)
	return string(result)
}

// current returns the FSM of a node, once that has all completed commands.
func (c *cluster[F]) current(i int) (fsm F) {
	c.t.Helper()
	require.NoError(c.t, c.nodes[i].Read(c.ctx, func(m raftfsm.Machine[F]) { fsm = m.FSM }))
	return fsm
}

// makeSnapshotDue submits commands that Votes rejects, and whose size makes a snapshot due.
func (c *cluster[F]) makeSnapshotDue() {
	c.t.Helper()
	for range 9 {
		c.submit(0, string(make([]byte, replicate.MaxBytes)))
	}
}

// await waits until a metric is above 0 at each founder.
func (c *cluster[F]) await(metric string) {
	c.t.Helper()
	for _, node := range c.nodes[:founders] {
		require.Eventually(c.t, func() bool { return node.Metrics()[metric] > 0 }, time.Minute,
			100*time.Millisecond, metric)
	}
}

func (c *cluster[F]) dial(ctx context.Context, address string) (net.Conn, error) {
	if found, listens := c.listeners.Load(address); listens {
		l := found.(*listener)
		near, far := net.Pipe()
		select {
		case l.conns <- far:
			return near, nil
		case <-l.closed:
		case <-ctx.Done():
		}
	}
	return nil, fmt.Errorf("nothing accepts at %s", address)
}

type listener struct {
	conns  chan net.Conn
	closed chan struct{}
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error { close(l.closed); return nil }
func (*listener) Addr() net.Addr { return nil }
