package main

import (
	"errors"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/linearizability"
)

// serveVariable makes the test binary run a node.
const serveVariable = "KV_TEST_SERVE"

func TestMain(m *testing.M) {
	switch os.Getenv(serveVariable) {
	case "":
		os.Exit(m.Run())
	case "old":
		serveInOldSessions(os.Args[1], os.Args[2], os.Args[3:])
	default:
		main()
	}
}

// processes are three nodes.
type processes struct {
	t           *testing.T
	root        string
	peers, http []string
	nodes       [3]*spawn.Process
}

func newProcesses(t *testing.T) *processes {
	t.Helper()
	addresses, err := ports.Free(6)
	require.NoError(t, err)
	p := &processes{t: t, root: t.TempDir(), peers: addresses[:3], http: addresses[3:]}
	for i := range p.nodes {
		p.nodes[i] = spawn.New(t, "node "+strconv.Itoa(i))
	}
	t.Cleanup(func() { p.kill(0, 1, 2) })
	return p
}

func (p *processes) dir(i int) string { return filepath.Join(p.root, strconv.Itoa(i)) }

func (p *processes) command(i int, flags ...string) *exec.Cmd {
	flags = append(flags, "-self", strconv.Itoa(i), "-dir", p.dir(i), "-http", p.http[i])
	return spawn.Self(serveVariable+"=1", append(flags, p.peers...)...)
}

func (p *processes) format(origin string, nodes ...int) {
	for _, i := range nodes {
		require.NoError(p.t, os.RemoveAll(p.dir(i)))
		result := spawn.Run(p.t, p.command(i, "-format", origin))
		require.Zero(p.t, result.Status, result.Stderr)
	}
}

func (p *processes) start(nodes ...int) {
	for _, i := range nodes {
		p.nodes[i].Start(p.command(i))
	}
}

func (p *processes) kill(nodes ...int) {
	for _, i := range nodes {
		if p.nodes[i].Started() {
			assert.True(p.t, p.nodes[i].Kill(), "node %d had ended by itself", i)
		}
	}
}

// request is a read if tail is empty.
type request struct{ key, tail string }

// appendModel has one string for each key. The output of a write with an unknown outcome is nil.
var appendModel = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		next := state.(string) + input.(request).tail
		return output == nil || output == next, next
	},
	Partition: func(all []porcupine.Operation) (parts [][]porcupine.Operation) {
		partOf := map[string]int{}
		for _, o := range all {
			key := o.Input.(request).key
			if _, known := partOf[key]; !known {
				partOf[key], parts = len(parts), append(parts, nil)
			}
			parts[partOf[key]] = append(parts[partOf[key]], o)
		}
		return parts
	},
}

// recorder is the clients' history.
type recorder struct {
	web           http.Client
	clock, writes atomic.Int64

	mu      sync.Mutex
	history []porcupine.Operation
	// longestPause is the longest time between two acknowledged writes.
	lastWrite    time.Time
	longestPause time.Duration
}

// call records a request unless it certainly had no effect, and reports whether it has succeeded.
func (r *recorder) call(address string, in request) bool {
	o := porcupine.Operation{Input: in, Call: r.clock.Add(1), Return: math.MaxInt64}
	status, body, err := r.exchange("http://"+address+"/"+in.key, in.tail)
	succeeded := err == nil && status == http.StatusOK
	refused := status == http.StatusServiceUnavailable || errors.Is(err, syscall.ECONNREFUSED)
	switch {
	case succeeded:
		o.Output, o.Return = body, r.clock.Add(1)
	case refused, in.tail == "":
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if succeeded && in.tail != "" {
		if r.writes.Add(1) > 1 {
			r.longestPause = max(r.longestPause, time.Since(r.lastWrite))
		}
		r.lastWrite = time.Now()
	}
	o.ClientId = len(r.history)
	r.history = append(r.history, o)
	return succeeded
}

func (r *recorder) exchange(url, tail string) (status int, body string, err error) {
	var response *http.Response
	if tail == "" {
		response, err = r.web.Get(url)
	} else {
		response, err = r.web.Post(url, "text/plain", strings.NewReader(tail))
	}
	if err != nil {
		return 0, "", err
	}
	text, err := io.ReadAll(response.Body)
	return response.StatusCode, string(text), errors.Join(err, response.Body.Close())
}

// keys is how many keys have been in use. The clients move on to new ones, so values stay short.
func (r *recorder) keys() int { return int(r.writes.Load()/100)*4 + 4 }

// load runs clients until the returned function is called. Each request goes to any node.
func (r *recorder) load(addresses []string) (stop func()) {
	var stopped atomic.Bool
	var clients sync.WaitGroup
	var turn atomic.Int64
	for range 8 {
		clients.Go(func() {
			for !stopped.Load() {
				n := int(turn.Add(1))
				in := request{key: strconv.Itoa(r.keys() - 1 - n%4)}
				if n%5 > 1 {
					in.tail = strconv.Itoa(n) + ","
				}
				r.call(addresses[rand.N(len(addresses))], in)
			}
		})
	}
	return func() { stopped.Store(true); clients.Wait() }
}

func (r *recorder) verdict(t *testing.T) linearizability.Verdict {
	t.Helper()
	source, err := linearizability.NewSource(appendModel, r.history)
	require.NoError(t, err)
	report, err := source.Check(t.Context(), linearizability.CheckOptions{})
	require.NoError(t, err)
	return report.Verdict
}

func TestHistoryIsLinearizableThroughKillsAndAReplacedDisk(t *testing.T) {
	t.Parallel()
	step := int64(3000) // The cluster takes several snapshots.
	if testing.Short() {
		step = 100
	}
	p := newProcesses(t)
	r := &recorder{web: http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 8}}}
	eventually := func(holds func() bool) {
		t.Helper()
		require.Eventually(t, holds, time.Minute, 5*time.Millisecond)
	}
	awaitWrites := func() {
		t.Helper()
		goal := r.writes.Load() + step
		eventually(func() bool { return r.writes.Load() >= goal })
	}
	awaitRead := func(node, key int) {
		t.Helper()
		read := func() bool { return r.call(p.http[node], request{key: strconv.Itoa(key)}) }
		if !read() {
			eventually(read)
		}
	}
	p.format("new", 0, 1, 2)
	p.start(0, 1, 2)
	stop := r.load(p.http)
	defer stop()
	for node := range 3 {
		awaitWrites()
		p.kill(node)
		awaitWrites()
		p.start(node)
		awaitRead(node, 0)
	}
	p.kill(2)
	p.format("lost", 2)
	p.start(2)
	awaitRead(2, 0)
	awaitWrites()
	p.kill(0, 1, 2)
	p.start(1, 2) // A quorum needs the replaced disk.
	awaitWrites()
	stop()
	for key := range r.keys() {
		awaitRead(2, key)
	}
	t.Logf("%d operations, of which %d are acknowledged writes", len(r.history), r.writes.Load())
	require.Equal(t, linearizability.Linearizable, r.verdict(t))

	// The negative control: all nodes lose their disks, and a read finds nothing.
	p.kill(1, 2)
	p.format("new", 0, 1)
	p.start(0, 1)
	for key := range 4 {
		awaitRead(0, key)
	}
	assert.Equal(t, linearizability.Violation, r.verdict(t))
}

func TestNodeEndsCleanlyAtSIGTERM(t *testing.T) {
	t.Parallel()
	p, r := newProcesses(t), &recorder{}
	p.format("new", 0)
	p.start(0)
	require.Eventually(t, func() bool {
		_, body, _ := r.exchange("http://"+p.http[0], "")
		return strings.Contains(body, `"ready":`)
	}, time.Minute, 5*time.Millisecond)
	p.nodes[0].Stop()
}
