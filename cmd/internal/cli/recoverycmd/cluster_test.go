package recoverycmd_test

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/util/ports"
)

const (
	root     = "../../../.."
	password = "secret"
)

var (
	programs string // The directory of the builds.
	builds   sync.Map
)

func TestMain(m *testing.M) {
	var err error
	if programs, err = os.MkdirTemp("", "builds"); err != nil {
		panic(err)
	}
	status := m.Run()
	_ = os.RemoveAll(programs) // A leftover folder does not change the verdict.
	os.Exit(status)
}

// build compiles the program in a source tree, once for each name.
func build(t *testing.T, name, tree string, flags ...string) string {
	t.Helper()
	program := filepath.Join(programs, name)
	once, _ := builds.LoadOrStore(name, sync.OnceValue(func() error {
		command := exec.Command("go", append(append([]string{"build", "-o", program}, flags...),
			"./cmd/viewstamp")...)
		command.Dir = tree
		if out, err := command.CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	}))
	require.NoError(t, once.(func() error)())
	return program
}

// drill begins a long test, and returns the program of this tree.
func drill(t *testing.T) string {
	t.Helper()
	longtest.Skip(t)
	t.Parallel()
	return build(t, "current", root)
}

// cluster is three processes on loopback.
type cluster struct {
	t                     *testing.T
	program, home, name   string
	dirs                  []string
	mesh, clients, admins []string
	nodes                 [3]*spawn.Process
}

// newCluster plans a cluster whose directories do not exist yet.
func newCluster(t *testing.T, program, name string) *cluster {
	t.Helper()
	free, err := ports.Free(9)
	require.NoError(t, err)
	c := &cluster{
		t: t, program: program, home: t.TempDir(), name: name,
		mesh: free[:3], clients: free[3:6], admins: free[6:],
	}
	for i := range 3 {
		c.dirs = append(c.dirs, filepath.Join(c.home, fmt.Sprint("data", i)))
		c.nodes[i] = spawn.New(t, fmt.Sprintf("%s, node %d", name, i))
	}
	return c
}

// startCluster formats and starts a cluster with the stream s. Its topics persisted and replicated
// have that durability and one partition each, which are groups 1 and 2.
func startCluster(t *testing.T, program string) *cluster {
	t.Helper()
	c := newCluster(t, program, "first")
	for i := range 3 {
		c.format(i)
	}
	c.startAll(program)
	c.must("client", "stream", "create", "s")
	for _, topic := range topics {
		c.must("client", "topic", "create", "s", topic, "--option", "durability="+topic,
			"--option", "segment_size=1048576")
	}
	return c
}

var topics = []string{"persisted", "replicated"}

func (c *cluster) format(i int, more ...string) {
	c.t.Helper()
	c.must(append([]string{
		"format", "--cluster", c.name, "--replica", fmt.Sprint(i), "--replicas", "3", c.dirs[i],
	}, more...)...)
}

// run runs a command as root of this cluster, and returns its output and exit status.
func (c *cluster) run(args ...string) (string, int) {
	c.t.Helper()
	return c.runAs(nil, c.program, args...)
}

func (c *cluster) runAs(env []string, program string, args ...string) (string, int) {
	c.t.Helper()
	command := spawn.Command(program, args...)
	command.Dir = c.home
	command.Env = append([]string{
		"VIEWSTAMP_ADDRESS=" + strings.Join(c.clients, ","), "VIEWSTAMP_PASSWORD=" + password,
	}, env...)
	result := spawn.Run(c.t, command)
	return result.Stdout + result.Stderr, result.Status
}

func (c *cluster) must(args ...string) string {
	c.t.Helper()
	out, status := c.run(args...)
	require.Zero(c.t, status, "%v: %s", args, out)
	return out
}

// refused requires that a command fails, and says why.
func (c *cluster) refused(why string, args ...string) string {
	c.t.Helper()
	out, status := c.run(args...)
	require.Equal(c.t, 1, status, "%v: %s", args, out)
	require.Contains(c.t, out, why)
	return out
}

func (c *cluster) config(i int) string {
	c.t.Helper()
	text := fmt.Sprintf("data_dir = %q\n[cluster]\nname = %q\nreplica = %d\nkey = \"key\"\n"+
		"[listen]\nadmin = %q\n[storage]\nwal_file = \"2 MiB\"\nwal_max = \"64 MiB\"\n"+
		"[run]\ntick = \"5ms\"\nshards = 1\n[users]\nroot_password = %q\n",
		c.dirs[i], c.name, i, c.admins[i], password)
	for j := range c.mesh {
		text += fmt.Sprintf("[[replicas]]\nmesh = %q\nclient = %q\n", c.mesh[j], c.clients[j])
	}
	file := filepath.Join(c.home, fmt.Sprintf("node%d.toml", i))
	require.NoError(c.t, os.WriteFile(file, []byte(text), 0o600))
	return file
}

func (c *cluster) start(i int, program string) {
	c.t.Helper()
	c.nodes[i].Start(spawn.Command(program, "serve", "--config", c.config(i)))
}

func (c *cluster) startAll(program string) {
	c.t.Helper()
	for i := range 3 {
		c.start(i, program)
	}
	c.ready()
}

// ready waits for all nodes that run.
func (c *cluster) ready() {
	c.t.Helper()
	for i := range 3 {
		if c.nodes[i].Started() {
			spawn.AwaitReady(c.t, c.admins[i])
		}
	}
}

func (c *cluster) open(addresses ...string) *client.Client {
	c.t.Helper()
	opened, err := client.Open(c.t.Context(), client.Options{
		Addresses: addresses, User: "root", Password: password, Timeout: spawn.Patience,
	})
	require.NoError(c.t, err)
	c.t.Cleanup(opened.Close)
	return opened
}

func partitionOf(topic string) client.Partition {
	return client.Partition{Stream: protocol.Named("s"), Topic: protocol.Named(topic)}
}

func payload(topic string, n int) string {
	return fmt.Sprintf("<%s-%06d>", topic, n) + strings.Repeat(".", 4000)
}

func send(ctx context.Context, c *client.Client, topic string, n int) (uint64, error) {
	var b batch.Builder
	if err := b.Append(batch.Message{Payload: []byte(payload(topic, n))}); err != nil {
		return 0, err
	}
	return c.Send(ctx, partitionOf(topic), b.Bytes(), false)
}

// read returns the numbers of a topic's messages, and checks their offsets and contents.
func (c *cluster) read(topic string, level client.Level) (numbers []int) {
	c.t.Helper()
	reader := c.open(c.clients...)
	defer reader.Close()
	for {
		polled, err := reader.Poll(c.t.Context(), partitionOf(topic), protocol.Consumer{},
			client.PollFrom{Strategy: protocol.FromOffset, Value: uint64(len(numbers))}, 500, false, level)
		require.NoError(c.t, err)
		if len(polled.Messages) == 0 {
			return numbers
		}
		for _, m := range polled.Messages {
			var n int
			_, err := fmt.Sscanf(string(m.Payload), "<"+topic+"-%06d>", &n)
			require.NoError(c.t, err)
			require.True(c.t, bytes.Equal([]byte(payload(topic, n)), m.Payload))
			require.EqualValues(c.t, len(numbers), m.Offset)
			numbers = append(numbers, n)
		}
	}
}

func upTo(n int) []int {
	numbers := make([]int, n)
	for i := range numbers {
		numbers[i] = i
	}
	return numbers
}

// holds requires that each topic has the messages from 0 on without a gap, at least those that
// were acknowledged, and that it takes the next one.
func (c *cluster) holds(acknowledged map[string]int) {
	c.t.Helper()
	for _, topic := range topics {
		numbers := c.read(topic, client.Linearizable)
		require.GreaterOrEqual(c.t, len(numbers), acknowledged[topic], topic)
		require.Equal(c.t, upTo(len(numbers)), numbers, topic)
		offset, err := send(c.t.Context(), c.open(c.clients...), topic, len(numbers))
		require.NoError(c.t, err)
		require.EqualValues(c.t, len(numbers), offset)
	}
}

// load is one producer for each topic. Every send must succeed, at the next offset.
type load struct {
	cluster *cluster
	stop    func()

	mu    sync.Mutex
	acked map[string]int
}

func (c *cluster) startLoad() *load {
	c.t.Helper()
	ctx, cancel := context.WithCancel(c.t.Context())
	var producers sync.WaitGroup
	l := &load{cluster: c, acked: map[string]int{}, stop: func() { cancel(); producers.Wait() }}
	for _, topic := range topics {
		first, producer := len(c.read(topic, client.Linearizable)), c.open(c.clients...)
		producers.Go(func() {
			for n := first; ; n++ {
				offset, err := send(ctx, producer, topic, n)
				if ctx.Err() != nil || !assert.NoError(c.t, err) || !assert.EqualValues(c.t, n, offset) {
					return
				}
				l.mu.Lock()
				l.acked[topic] = n + 1
				l.mu.Unlock()
				time.Sleep(2 * time.Millisecond) // The machine has other tests to run.
			}
		})
	}
	c.t.Cleanup(l.stop)
	l.advance(20)
	return l
}

func (l *load) acknowledged() map[string]int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.acked)
}

// advance waits until each topic has acknowledged n more messages.
func (l *load) advance(n int) {
	l.cluster.t.Helper()
	before := l.acknowledged()
	for _, topic := range topics {
		spawn.Eventually(l.cluster.t, "sends are acknowledged", func() bool {
			return l.acknowledged()[topic] >= before[topic]+n
		})
	}
}
