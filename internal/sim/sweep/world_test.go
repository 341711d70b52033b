package sweep

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/viewstamp/viewstamp/internal/broker/credentials"
	"github.com/viewstamp/viewstamp/internal/runtime/system"
	"github.com/viewstamp/viewstamp/internal/storage"
)

// conditions are all that a sweep varies in virtual time.
type conditions struct {
	// mesh describes the link between each two nodes, and clients the one that all clients share.
	mesh, clients shape
	// sync is the time of each sync of a node's disk.
	sync time.Duration
	// readBytesPerSecond, unless it is 0, is how fast each disk reads segments that are not cached.
	readBytesPerSecond int
	// transaction is the time of each ApplyBatch.
	transaction time.Duration
	// freeBytes, unless it is 0, is the free space of each disk.
	freeBytes int64
	// queue returns what a full queue adds to the round trip to an address. It may be nil.
	queue func(to string) time.Duration
}

// towards returns the shape of a link that leads to an address.
func (c *conditions) towards(to string, s shape) shape {
	if c.queue != nil {
		s.roundTrip += c.queue(to)
	}
	return s
}

// megabit is 1 Mbit/s in bytes a second.
const megabit = 125_000

// usual are the conditions before and after a cause. They are modest, because a run simulates each
// op and each byte.
var usual = conditions{
	mesh:    shape{time.Millisecond, 50 * megabit, 64 << 10},
	clients: shape{time.Millisecond, 50 * megabit, 64 << 10},
	sync:    5 * time.Millisecond,
}

// world is the machines of one run.
type world struct {
	t testing.TB
	// host is in all addresses of the run, and dir has all its data directories.
	host, dir string
	ports     atomic.Int32
	now       atomic.Pointer[conditions]
	// chunkBytes counts what the nodes have read from their segments for other nodes.
	chunkBytes atomic.Int64
	// sizes has the size in bytes of each data directory whose disk is limited.
	sizes sync.Map
	// hasQuotas makes those limits invisible to the nodes.
	hasQuotas atomic.Bool
	// logs, if it is set before the first node starts, gets the logs of all nodes.
	logs *logs
}

var (
	// worlds has each world under its host, and under its dir.
	worlds sync.Map
	runs   atomic.Int32
)

func worldAt(key string) *world {
	found, _ := worlds.Load(key)
	w, _ := found.(*world)
	return w
}

func TestMain(m *testing.M) {
	credentials.LowerForTests()
	system.Listen = listen
	// A node writes only on the connections that it has dialed, so each has a link of its own.
	system.Dial = func(ctx context.Context, _ *net.Dialer, to string) (net.Conn, error) {
		host, _, _ := net.SplitHostPort(to)
		w := worldAt(host)
		return newLink(func() shape {
			now := w.now.Load()
			return now.towards(to, now.mesh)
		}).dial(ctx, to)
	}
	system.Disk = func(directory string, opened storage.Disk) storage.Disk {
		if w := worldAt(filepath.Dir(directory)); w != nil {
			return &disk{Disk: opened, world: w, directory: directory}
		}
		return opened // It is formatted for a real process.
	}
	system.FreeBytes = func(directory string) (int64, bool) {
		w := worldAt(filepath.Dir(directory))
		if free, limited := w.room(directory); limited && !w.hasQuotas.Load() {
			return free, true
		}
		free := w.now.Load().freeBytes
		return free, free > 0
	}
	// In virtual time no message waits for a processor, so no node may excuse a late link with that.
	system.Runnable = func() uint64 { return 0 }
	os.Exit(m.Run())
}

func newWorld(t testing.TB) *world {
	run := runs.Add(1)
	w := &world{t: t, host: fmt.Sprintf("127.1.%d.%d", run/200, 1+run%200), dir: t.TempDir()}
	w.set(usual)
	worlds.Store(w.host, w)
	worlds.Store(w.dir, w)
	return w
}

// simulate runs a test in virtual time, under the usual conditions.
func simulate(t *testing.T, test func(*world)) {
	t.Helper()
	w := newWorld(t)
	synctest.Test(t, func(t *testing.T) {
		w.t = t
		t.Cleanup(func() { time.Sleep(time.Minute) }) // The last pings end.
		defer w.set(usual)
		test(w)
	})
}

// simulateFor is simulate with a context that ends after a limit.
func simulateFor(t *testing.T, limit time.Duration, test func(context.Context, *world)) {
	t.Helper()
	simulate(t, func(w *world) {
		ctx, cancel := context.WithTimeout(w.t.Context(), limit)
		defer cancel()
		test(ctx, w)
	})
}

func (w *world) set(c conditions) { w.now.Store(&c) }

func (w *world) newAddress() string { return fmt.Sprint(w.host, ":", 1000+w.ports.Add(1)) }

func (w *world) newDirectory() string { return filepath.Join(w.dir, fmt.Sprint(w.ports.Add(1))) }

var showsLogs = flag.Bool("logs", false, "print the logs of the nodes")

// log discards everything, unless the world keeps its logs or the flag -logs is set.
func (w *world) log(node int) *slog.Logger {
	var to []io.Writer
	if w.logs != nil {
		to = append(to, w.logs)
	}
	if *showsLogs {
		to = append(to, os.Stderr)
	}
	if len(to) == 0 {
		return slog.New(slog.DiscardHandler)
	}
	return slog.New(slog.NewTextHandler(io.MultiWriter(to...), nil)).With("at", node)
}

// logs is the text that some nodes have logged.
type logs struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logs) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

// linesWith returns the lines that have a text.
func (l *logs) linesWith(part string) (found string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for line := range strings.Lines(l.text.String()) {
		if strings.Contains(line, part) {
			found += line
		}
	}
	return found
}
