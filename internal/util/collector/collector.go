package collector

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
	"time"
)

const (
	// programBytes is about what the program's code and constants take in memory.
	programBytes = 32 << 20
	// ballastBytes is memory that counts as live, but is never touched and thus not resident. Little
	// of a node's heap is live, so the collector would otherwise run every few requests.
	ballastBytes = 64 << 20
)

// garbagePercent returns how much garbage may pile up, relative to the live heap and the ballast.
// For 160 MiB of memory, that is 16 MiB and a quarter of the live heap. From 640 MiB on, it is Go's
// default.
func garbagePercent(memory int64) int { return int(min(max(10*memory/ballastBytes, 25), 100)) }

// pacing is set while Pace runs.
var pacing atomic.Bool

// Pace makes the garbage collector keep the process within memory bytes, until the context ends. If
// the live heap needs more, the limit follows it, so that the node is not left collecting all the
// time. GOGC and GOMEMLIMIT take precedence.
func Pace(ctx context.Context, memory int64) {
	pacing.Store(true)
	defer pacing.Store(false)
	ballast := int64(0)
	if memory > 0 && os.Getenv("GOGC") == "" {
		ballast = ballastBytes
		defer debug.SetGCPercent(debug.SetGCPercent(garbagePercent(memory)))
	}
	defer runtime.KeepAlive(make([]byte, ballast))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}}
	for ticks := time.Tick(time.Second / 2); ; {
		if metrics.Read(live); memory > 0 && os.Getenv("GOMEMLIMIT") == "" {
			heap, stacks := int64(live[0].Value.Uint64())-ballast, int64(live[1].Value.Uint64())
			need := heap*4/3 + stacks*4
			debug.SetMemoryLimit(ballast + max(memory-programBytes, need+programBytes/2))
		}
		select {
		case <-ticks:
		case <-ctx.Done():
			return
		}
	}
}

// Release collects the garbage of rare work that has needed some bytes for a moment, if [Pace]
// runs. It does nothing if the collector would have to scan more than that, because a collection
// would then cost more than the work.
//
// For example, a password's hash takes 19 MiB. A collection during that hash counts them as live,
// and then lets the heap grow by as much again.
func Release(bytes uint64) {
	if !pacing.Load() {
		return
	}
	scanned := []metrics.Sample{{Name: "/gc/scan/total:bytes"}}
	if metrics.Read(scanned); scanned[0].Value.Uint64() <= bytes {
		runtime.GC()
	}
}
