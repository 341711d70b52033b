package clientcmd_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// running is a command in the background. It collects both outputs.
type running struct {
	t      *testing.T
	status chan int
	mu     sync.Mutex
	output bytes.Buffer
}

func (a *asked) start(line string) *running {
	r := &running{t: a.t, status: make(chan int, 1)}
	go func() {
		defer close(r.status)
		ctx, cancel := context.WithTimeout(a.t.Context(), time.Minute)
		defer cancel()
		r.status <- program.Run(ctx, append(strings.Fields("client "+line), a.flags...), r, r)
	}()
	a.t.Cleanup(func() { <-r.status })
	return r
}

func (r *running) Write(b []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.output.Write(b)
}

func (r *running) String() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.output.String()
}

func (r *running) await(text string) {
	r.t.Helper()
	require.Eventually(r.t, func() bool { return strings.Contains(r.String(), text) },
		30*time.Second, 5*time.Millisecond, "no %q in %q", text, r)
}

func (a *asked) sendTo(partition int, lines string) {
	a.ok(fmt.Sprint("send shop orders --partition ", partition), clitest.Write(a.t, "lines", lines))
}

// proxy stands before a node. While stalled, it drops the polls of partition 0.
type proxy struct {
	asked
	stalled  atomic.Bool
	requests atomic.Int64
}

func newProxy(a *asked) *proxy {
	listener, err := new(net.ListenConfig).Listen(a.t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(a.t, err)
	a.t.Cleanup(func() { _ = listener.Close() })
	flags := append([]string{"--address", listener.Addr().String()}, a.flags[2:]...)
	p := &proxy{asked: asked{t: a.t, flags: flags}}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go p.serve(conn, a.flags[1])
		}
	}()
	return p
}

func (p *proxy) serve(conn net.Conn, address string) {
	defer func() { _ = conn.Close() }()
	node, err := new(net.Dialer).DialContext(p.t.Context(), "tcp", address)
	if err != nil {
		return
	}
	defer func() { _ = node.Close() }()
	for frame := readFrame(conn); frame != nil; frame = readFrame(conn) {
		p.requests.Add(1)
		request, _ := wire.RequestOfHeader(frame[:wire.HeaderBytes])
		code := protocol.Code(request.Code).Query()
		var poll protocol.Poll
		if code == protocol.CodePoll && p.stalled.Load() &&
			protocol.Decode(frame[wire.HeaderBytes:], &poll) == nil && poll.Partition.Partition == 0 {
			continue
		}
		_, _ = node.Write(frame)
		port := conn.LocalAddr().(*net.TCPAddr).AddrPort().Port()
		_, _ = conn.Write(advertise(port, code, readFrame(node)))
	}
}

// advertise replaces the node's port in an answer, so that the client stays with the proxy.
func advertise(port uint16, code protocol.Code, answer []byte) []byte {
	body := map[protocol.Code]protocol.Body{
		protocol.CodeFindPrimary: &protocol.PrimaryFound{Address: "127.0.0.1", TCP: port},
		protocol.CodeClusterMetadata: &protocol.Roster{Name: "test", Members: []protocol.Member{{
			Name: "proxy", Address: "127.0.0.1", TCP: port,
			Role: protocol.RolePrimary, Health: protocol.Healthy,
		}}},
	}[code]
	decoded, _ := wire.DecodeFromNode(answer)
	if body == nil || decoded.Reply == nil {
		return answer
	}
	decoded.Reply.Body = protocol.MustAppend(nil, body)
	return wire.AppendClientReply(nil, decoded.Reply)
}

// readFrame returns nil at the end of the connection.
func readFrame(r io.Reader) []byte {
	var frame bytes.Buffer
	if _, err := io.CopyN(&frame, r, wire.HeaderBytes); err != nil {
		return nil
	}
	size, _ := wire.FrameSize(frame.Bytes())
	if _, err := io.CopyN(&frame, r, int64(size-wire.HeaderBytes)); err != nil {
		return nil
	}
	return frame.Bytes()
}

// awaitIdle waits for a pause in the requests that is longer than any of tail's intervals.
func (p *proxy) awaitIdle() {
	require.Eventually(p.t, func() bool { return p.requests.Swap(0) == 0 },
		30*time.Second, 1200*time.Millisecond, "the command polls while idle")
}

func newTopic(t *testing.T) *asked {
	t.Helper()
	a := newNode(t).withTopic("orders --partitions 2")
	a.sendTo(1, "old\n")
	return a
}

func TestAnIdleTailReadsAnAddedPartitionFromItsStart(t *testing.T) {
	t.Parallel()
	a := newTopic(t)
	p := newProxy(a)
	tail := p.start("tail shop orders --follow --count 1")
	tail.await("1/0  old\n")
	p.awaitIdle()
	a.ok("topic update shop orders --add-partitions 1")
	a.sendTo(2, "one\ntwo\n")
	tail.await("2/0  one\n2/1  two\n")
}

func TestTailOutlivesADeletedPartitionUnlessItWasNamed(t *testing.T) {
	t.Parallel()
	a := newTopic(t)
	all := a.start("tail shop orders --follow")
	named := a.start("tail shop orders --follow --partition 1")
	all.await("1/0  old\n")
	named.await("1/0  old\n")
	a.ok("topic update shop orders --delete-partitions 1")
	all.await("partition 1 was deleted")
	assert.Equal(t, cli.StatusFailed, <-named.status)
	a.ok("topic update shop orders --add-partitions 1")
	a.sendTo(1, "new\n")
	all.await("1/0  new\n")
	a.ok("topic delete shop orders")
	assert.Equal(t, cli.StatusFailed, <-all.status)
}

func TestTailGoesOnWhileAPartitionDoesNotAnswer(t *testing.T) {
	t.Parallel()
	a := newTopic(t)
	a.sendTo(0, "before\n")
	p := newProxy(a)
	tail := p.start("tail shop orders --follow --from first --count 1 --timeout 10s")
	tail.await("0/0  before\n")
	p.stalled.Store(true)
	a.sendTo(1, strings.Repeat("x\n", 100)) // Too many to wait for partition 0 before each.
	a.sendTo(0, "during\n")
	tail.await("1/100  x\n")
	tail.await("trying again")
	p.stalled.Store(false)
	tail.await("0/1  during\n")
	assert.Equal(t, 1, strings.Count(tail.String(), "0/0  before"))
}
