package collector

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTheCollectorsLimitFollowsAHeapThatNeedsMore(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "")
	const memory = 128 << 20
	limit := func() int64 { return debug.SetMemoryLimit(-1) }
	before, ended := limit(), make(chan struct{})
	ctx, stop := context.WithCancel(t.Context())
	go func() { Pace(ctx, memory); close(ended) }()
	isPaced := func() bool { return limit() <= memory }
	require.Eventually(t, isPaced, time.Minute, time.Millisecond)

	live := make([]byte, 2*memory)
	runtime.GC()
	require.Eventually(t, func() bool { return limit() > 2*memory }, time.Minute, time.Millisecond)
	runtime.KeepAlive(live)
	stop()
	<-ended
	require.Equal(t, before, limit())
}

// Most connections of a crowd have closed, say. The objects of the others keep all spans in use.
func TestTheCollectorsLimitFollowsAFragmentedHeap(t *testing.T) {
	const memory = 128 << 20
	for _, keepsEach := range []int{2, 8} {
		objects := make([]*[1024]byte, memory/1024)
		for i := range objects {
			objects[i] = new([1024]byte)
		}
		for i := range objects {
			if i%keepsEach != 0 {
				objects[i] = nil
			}
		}
		runtime.GC()
		require.Greater(t, readUsage().need(), int64(memory), "one in %d is live", keepsEach)
		runtime.KeepAlive(objects)
		runtime.GC()
	}
}

func TestReleaseCollectsOnlyASmallHeapWhilePaceRuns(t *testing.T) {
	bytes := int64(19 << 20)
	collects := func() bool {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		Release(bytes)
		runtime.ReadMemStats(&after)
		return after.NumForcedGC > before.NumForcedGC
	}
	require.False(t, collects())
	ended := make(chan struct{})
	ctx, stop := context.WithCancel(t.Context())
	go func() { Pace(ctx, 160<<20); close(ended) }()
	require.Eventually(t, collects, time.Minute, time.Millisecond)
	pointers := make([]*int, bytes/4)
	runtime.GC()
	require.False(t, collects())
	runtime.KeepAlive(pointers)
	runtime.GC()
	stop()
	<-ended
	require.False(t, collects())
}

func TestPaceLeavesAnOperatorsSettingsAlone(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "80MiB")
	t.Setenv("GOGC", "")
	settings := func() []metrics.Sample {
		samples := []metrics.Sample{{Name: "/gc/gogc:percent"}, {Name: "/gc/gomemlimit:bytes"}}
		metrics.Read(samples)
		return samples
	}
	runtime.GC()
	before, heap, ended := settings(), readUsage().heap, make(chan struct{})
	ctx, stop := context.WithCancel(t.Context())
	go func() { Pace(ctx, 160<<20); close(ended) }()
	require.Eventually(t, pacing.Load, time.Minute, 10*time.Millisecond)
	runtime.GC()
	require.Equal(t, before, settings())
	require.Less(t, readUsage().heap, heap+1<<20, "the node holds memory that the limit counts")
	stop()
	<-ended
}

func TestTheLimitLeavesRoomForABurstUnlessTheHeapNeedsIt(t *testing.T) {
	t.Parallel()
	for memory := int64(64 << 20); memory <= 1<<40; memory += memory / 2 {
		small, large := usage{heap: memory / 10}, usage{heap: memory}
		room := memory - programBytes - small.limit(memory)
		require.InEpsilon(t, memory/10, room, 0.01, "a memory of %d bytes", memory)
		require.Equal(t, large.need(), large.limit(memory), "a memory of %d bytes", memory)
	}
}

func TestAHeapThatIsCostlyToScanGetsMoreGarbage(t *testing.T) {
	t.Parallel()
	const heap = 192 << 20
	messages, connections := usage{heap: heap}, usage{heap: heap, scanned: heap / 2}
	require.EqualValues(t, heap*4/3+programBytes/2, messages.need())
	require.EqualValues(t, 2*heap+programBytes/2, connections.need())
}

// Each object has pointers, and is garbage at once. The rates range from one collection in minutes
// to several between two readings.
func TestGarbageDoesNotRaiseItsOwnLimit(t *testing.T) {
	t.Parallel()
	const live, scanned = 400 << 20, 4 << 20
	ideal := usage{heap: live, scanned: scanned}.need()
	for perReading := int64(100_000); perReading < 100<<20; perReading += perReading / 3 {
		var readings history
		now, total := usage{heap: live, scanned: scanned}, int64(0)
		for range 2000 {
			limit := readings.withoutGarbage(now).need()
			total += limit
			garbage, allowed := now.scanned-scanned+perReading, limit-live
			now.scanned, now.collections = scanned+garbage%allowed, now.collections+garbage/allowed
		}
		require.Less(t, total/2000, ideal*11/10, "%d bytes between two readings", perReading)
	}
}

func TestGarbageThatFillsGapsDoesNotLowerTheLimit(t *testing.T) {
	t.Parallel()
	var readings history
	empty := readings.withoutGarbage(usage{gaps: 100 << 20})
	require.Equal(t, empty.need(), readings.withoutGarbage(usage{gaps: 1 << 20}).need())
}

func TestTheHistoryFollowsAHeapThatGrows(t *testing.T) {
	t.Parallel()
	var readings history
	now := readings.withoutGarbage(usage{scanned: 1})
	for collections := range int64(historyMax) {
		now = readings.withoutGarbage(usage{scanned: 100, collections: collections + 1})
	}
	require.EqualValues(t, 100, now.scanned)
}
