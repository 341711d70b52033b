//go:build linux

package membercmd_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/members"
)

// tunnel carries an operator's connections to a node. It breaks once, just after it has carried a
// request that contains a text, and passes nothing on until it is repaired.
type tunnel struct {
	address  string
	broken   chan struct{}
	repaired chan struct{}
}

func newTunnel(t *testing.T, node, text string) *tunnel {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() }) // It was only read.
	u := &tunnel{listener.Addr().String(), make(chan struct{}), make(chan struct{})}
	var once sync.Once
	carry := func(down net.Conn) {
		defer func() { _ = down.Close() }()
		select {
		case <-u.broken:
			select {
			case <-u.repaired:
			case <-t.Context().Done():
			}
		default:
		}
		up, err := net.Dial("tcp", node)
		if err != nil {
			return
		}
		t.Cleanup(func() { _ = up.Close() }) // The node must not see the break.
		go func() { _, _ = io.Copy(down, up) }()
		for buffer := make([]byte, 64<<10); err == nil; {
			var n int
			n, err = down.Read(buffer)
			if bytes.Contains(buffer[:n], []byte(text)) {
				once.Do(func() { close(u.broken); _ = down.Close() })
			}
			_, _ = up.Write(buffer[:n]) // The command notices a failure.
		}
	}
	go func() {
		for down, err := listener.Accept(); err == nil; down, err = listener.Accept() {
			go carry(down)
		}
	}()
	return u
}

// latest returns the members by a linearizable read. "member list" shows the list that the node has
// stored, which can lag behind a change that has just begun.
func (c *cluster) latest() (report members.Report) {
	asker := c.open(client.Options{})
	defer asker.Close()
	answer, err := asker.Query(c.t.Context(), protocol.CodeMembers.Linearizable(),
		[]byte(`{"action":"list"}`))
	require.NoError(c.t, err)
	require.NoError(c.t, json.Unmarshal(answer, &report))
	return report
}

func (c *cluster) latestNumber(p *process) int {
	report := c.latest()
	require.NotNil(c.t, report.At(p.Mesh), "%+v", report)
	return report.At(p.Mesh).Node
}

// loseReply runs "member" with some arguments through a tunnel. Once its change has begun, it calls
// meanwhile, and then lets the command repeat its request.
func (c *cluster) loseReply(t *testing.T, meanwhile func(), args ...string) (exit int, out string) {
	t.Helper()
	u, before := newTunnel(t, c.nodes[0].Client, `"action":"`+args[0]+`"`), c.latest().Version
	args = c.asRoot(append([]string{"member"}, args...)...)
	args[slices.Index(args, "--address")+1] = u.address
	var running sync.WaitGroup
	running.Go(func() {
		exit, _, out = c.execute(append(args, "--timeout", "4m")...)
	})
	spawn.Eventually(c.t, "the change has begun", func() bool { return c.latest().Version > before })
	meanwhile()
	close(u.repaired)
	running.Wait()
	return exit, out
}

// The machines of these changes never start, so they stay learners. The client address of the only
// voter leads nowhere, so the command cannot go around the tunnel.
func TestACommandWhoseReplyIsLostUndoesNoLaterChange(t *testing.T) {
	t.Parallel()
	c := newCluster(t).format()
	first, second := c.newProcess(), c.newProcess()
	c.nodes = c.nodes[:1]
	c.must("member", "address", "0", "--client", c.newProcess().Client)
	c.nodes = c.nodes[:1]

	c.must("member", "add", "--mesh", first.Mesh, "--client", first.Client, "--no-wait")
	number := c.latestNumber(first)
	exit, out := c.loseReply(t, func() {
		c.must("member", "add", "--mesh", second.Mesh, "--client", second.Client, "--no-wait")
	}, "remove", first.Mesh)
	assert.Zero(t, exit, out)
	require.Equal(t, number, c.latestNumber(second), "the second machine has the number, and keeps it")
	c.must("member", "remove", second.Mesh)

	exit, out = c.loseReply(t, func() { c.must("member", "remove", first.Mesh) },
		"replace", "0", "--mesh", first.Mesh, "--client", first.Client, "--no-wait")
	assert.Equal(t, 1, exit)
	assert.Contains(t, out, "has been removed meanwhile")
	assert.Len(t, c.latest().Members, 1)
}
