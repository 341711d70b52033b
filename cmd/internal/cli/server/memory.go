package server

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// programBytes is about what the program's code and constants take in memory.
const programBytes = 32 << 20

// paceCollector makes the garbage collector keep the process within memory bytes, until the context
// ends. If the live heap needs more, the limit follows it, so that the node is not left collecting
// all the time. GOMEMLIMIT takes precedence.
func paceCollector(ctx context.Context, memory int64) {
	// Little of a node's heap is live, so the collector would run every few requests. Memory that is
	// never touched makes it run less often, and is not resident itself.
	ballast := min(memory/16, 64<<20)
	defer runtime.KeepAlive(make([]byte, ballast))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}}
	for ticks := time.Tick(time.Second / 2); ; {
		if metrics.Read(live); memory > 0 && os.Getenv("GOMEMLIMIT") == "" {
			need := int64(live[0].Value.Uint64()*4/3 + live[1].Value.Uint64()*4)
			debug.SetMemoryLimit(max(memory-programBytes+ballast, need+programBytes/2))
		}
		select {
		case <-ticks:
		case <-ctx.Done():
			return
		}
	}
}
