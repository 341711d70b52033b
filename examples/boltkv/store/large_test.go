package store

import (
	"flag"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/viewstamp/viewstamp/replicate"
)

var stateMiB = flag.Int("state", 2048, "MiB of the large state in BenchmarkLargeState")

// single is a cluster of one node.
type single struct {
	b         *testing.B
	config    replicate.Config
	directory string
	node      *replicate.Node[*Store]
}

// start opens the node, and waits until it serves a read.
func (s *single) start() {
	store, err := Open(s.directory)
	require.NoError(s.b, err)
	s.node, err = replicate.Open(s.config, func() *Store { return store })
	require.NoError(s.b, err)
	require.NoError(s.b, s.node.Read(s.b.Context(), func(*Store) {}))
}

// filled returns a running node with values of 16 KiB.
func filled(b *testing.B, mib int) *single {
	const valueBytes, writers = 16 << 10, 64
	s := &single{b: b, directory: b.TempDir(), config: replicate.Config{
		Dir: b.TempDir(), Cluster: "large", Peers: []string{"127.0.0.1:0"},
		Log: slog.New(slog.DiscardHandler),
	}}
	require.NoError(b, replicate.Format(s.config, replicate.NewCluster))
	s.start()
	var writing sync.WaitGroup
	for writer := range writers {
		writing.Go(func() {
			for i := range mib << 20 / valueBytes / writers {
				command := Put(fmt.Sprintf("%08d/%d", i, writer), make([]byte, valueBytes))
				_, err := s.node.Submit(b.Context(), command)
				assert.NoError(b, err)
			}
		})
	}
	writing.Wait()
	return s
}

// restart returns the time from the stop of a node until it serves again.
func (s *single) restart() time.Duration {
	require.NoError(s.b, s.node.Close())
	began := s.b.Elapsed()
	s.start()
	return s.b.Elapsed() - began
}

// BenchmarkLargeState fills one node with 20 MiB and another with -state, and restarts them in
// turn. It reports the ratio of the median restarts, and the most heap that the process has had.
func BenchmarkLargeState(b *testing.B) {
	const restarts = 9
	small, large := filled(b, 20), filled(b, *stateMiB)
	var smallTimes, largeTimes []time.Duration
	for range restarts {
		smallTimes, largeTimes = append(smallTimes, small.restart()), append(largeTimes, large.restart())
	}
	require.NoError(b, small.node.Close())
	require.NoError(b, large.node.Close())
	slices.Sort(smallTimes)
	slices.Sort(largeTimes)
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	b.ReportMetric(largeTimes[restarts/2].Seconds()/smallTimes[restarts/2].Seconds(), "restart-ratio")
	b.ReportMetric(float64(memory.HeapSys>>20), "peak-heap-MiB")
}
