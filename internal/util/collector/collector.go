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

// programBytes is about what the program's code and constants take in memory.
const programBytes = 32 << 20

// usage is what the last collection has found.
type usage struct {
	// heap is the live heap.
	heap int64
	// stacks is the used part of all stacks.
	stacks int64
	// scanned is the memory with pointers, which decides what a collection costs. Go adds to it all
	// that has been allocated since, which is mostly garbage.
	scanned int64
	// gaps is the room between live objects. Go's limit counts it, and no collection frees it.
	gaps int64
	// collections counts the collections so far.
	collections int64
}

func readUsage() usage {
	samples := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"},
		{Name: "/gc/scan/stack:bytes"},
		{Name: "/gc/scan/total:bytes"},
		{Name: "/gc/cycles/total:gc-cycles"},
		{Name: "/memory/classes/heap/unused:bytes"},
	}
	metrics.Read(samples)
	bytes := func(i int) int64 { return int64(samples[i].Value.Uint64()) }
	return usage{
		heap: bytes(0), stacks: bytes(1), scanned: bytes(2), collections: bytes(3), gaps: bytes(4),
	}
}

// history has the first usage that was read after each of the last collections, the oldest first.
type history []usage

// historyMax is how many readings it takes until one has probably come soon after a collection.
const historyMax = 8

// withoutGarbage notes a reading, and returns it with the least scanned memory of the history. If
// garbage counted, it would raise its own limit. Garbage also fills gaps for a while, so the
// reading gets the most gaps of the history.
func (h *history) withoutGarbage(now usage) usage {
	if n := len(*h); n == 0 || (*h)[n-1].collections != now.collections {
		*h = append((*h)[max(n+1-historyMax, 0):], now)
	}
	for _, earlier := range *h {
		now.scanned = min(now.scanned, earlier.scanned)
		now.gaps = max(now.gaps, earlier.gaps)
	}
	return now
}

// leastGarbage bounds the collector's share of the CPU time. Messages cost a collection almost
// nothing, but thousands of connections or partitions do.
func (u usage) leastGarbage() int64 { return 3 * u.scanned }

// need returns the lowest limit at which the node does not spend its time collecting.
func (u usage) need() int64 {
	garbage := max(u.heap/3, min(u.leastGarbage(), u.heap))
	return u.heap + u.gaps + garbage + 4*u.stacks + programBytes/2
}

// limit returns Go's memory limit for a process that should stay within memory bytes. That limit is
// soft: a burst during a collection exceeds it. A tenth of the memory is left for that.
func (u usage) limit(memory int64) int64 {
	return max(memory-memory/10-programBytes, u.need())
}

// pacing is set while Pace runs.
var pacing atomic.Bool

// Pace makes the garbage collector keep the process within memory bytes, until the context ends. If
// the live heap needs more, the limit follows it, so that the node is not left collecting all the
// time. Below the limit, Go's own pacing and GOGC decide. If GOMEMLIMIT is set, Pace sets no limit.
func Pace(ctx context.Context, memory int64) {
	pacing.Store(true)
	defer pacing.Store(false)
	if memory <= 0 || os.Getenv("GOMEMLIMIT") != "" {
		<-ctx.Done()
		return
	}
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	var readings history
	for ticks := time.Tick(time.Second / 2); ; {
		debug.SetMemoryLimit(readings.withoutGarbage(readUsage()).limit(memory))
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
func Release(bytes int64) {
	if pacing.Load() && readUsage().scanned <= bytes {
		runtime.GC()
	}
}
