package replicate_test

import (
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/replicate"
)

// BenchmarkSubmit has the load of the row "embedded" of make bench-node. All three nodes are in one
// process, so that one profile shows the whole cost of a command.
func BenchmarkSubmit(b *testing.B) {
	peers, err := ports.Free(3)
	require.NoError(b, err)
	nodes := make([]*replicate.Node[*counter], len(peers))
	for i := range nodes {
		config := replicate.Config{
			Dir: b.TempDir(), Cluster: "bench", Peers: peers, Self: i, Log: slog.New(slog.DiscardHandler),
		}
		require.NoError(b, replicate.Format(config, replicate.NewCluster))
		nodes[i], err = replicate.Open(config, newCounter)
		require.NoError(b, err)
		defer func() { require.NoError(b, nodes[i].Close()) }()
	}
	_, err = nodes[0].LowestVersion(b.Context()) // The same reports let commands share requests.
	require.NoError(b, err)
	require.NoError(b, nodes[0].HandOverTo(b.Context(), 0))
	command := make([]byte, 256)
	for _, callers := range []int{1, 64, 256} {
		b.Run(fmt.Sprint("callers=", callers), func(b *testing.B) {
			b.ReportAllocs()
			var begun, failed atomic.Int64
			var running sync.WaitGroup
			for range callers {
				running.Go(func() {
					for begun.Add(1) <= int64(b.N) {
						if _, err := nodes[0].Submit(b.Context(), command); err != nil {
							failed.Add(1)
						}
					}
				})
			}
			running.Wait()
			require.Zero(b, failed.Load())
		})
	}
}
