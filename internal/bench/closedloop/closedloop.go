package closedloop

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"
	"time"
)

// Caller returns when a payload is acknowledged.
type Caller func(ctx context.Context, payload []byte) error

// Plan describes a load.
type Plan struct {
	// Callers is the number of callers.
	Callers int
	// Bytes is the size of a payload. Its first 16 bytes make it unique.
	Bytes int
	// Warm is the time at the start whose calls do not count.
	Warm time.Duration
	// Counted is the time after that.
	Counted time.Duration
}

// Result is what a load has achieved.
type Result struct {
	// PerSecond is the rate of acknowledged payloads.
	PerSecond float64
	// Failed counts the payloads that were not acknowledged.
	Failed int
	// P50 is the median latency of the acknowledged ones.
	P50 time.Duration
	// P99 is their 99th percentile.
	P99 time.Duration
	// Submits counts all calls, also those of the warm-up.
	Submits int
}

// seen is what one caller has observed.
type seen struct {
	// latencies has an entry for each counted call that succeeded.
	latencies []time.Duration
	// failed counts the other counted calls.
	failed int
	// submits counts all calls.
	submits int
}

// Run runs a load. callerOf returns the caller with a number, from 0.
func Run(ctx context.Context, plan Plan, callerOf func(number int) Caller) Result {
	all := make([]seen, plan.Callers)
	begin := time.Now().Add(plan.Warm)
	end := begin.Add(plan.Counted)
	var running sync.WaitGroup
	for i := range all {
		submit, payload := callerOf(i), make([]byte, max(plan.Bytes, 16))
		binary.LittleEndian.PutUint64(payload, uint64(i)+1)
		running.Go(func() { all[i] = loop(ctx, submit, payload, begin, end) })
	}
	running.Wait()
	var r Result
	var latencies []time.Duration
	for _, s := range all {
		latencies = append(latencies, s.latencies...)
		r.Failed += s.failed
		r.Submits += s.submits
	}
	r.PerSecond = float64(len(latencies)) / plan.Counted.Seconds()
	if n := len(latencies); n > 0 {
		slices.Sort(latencies)
		r.P50, r.P99 = latencies[n/2], latencies[n*99/100]
	}
	return r
}

func loop(ctx context.Context, submit Caller, payload []byte, begin, end time.Time) (s seen) {
	for n := uint64(1); ctx.Err() == nil; n++ {
		binary.LittleEndian.PutUint64(payload[8:], n)
		asked := time.Now()
		if asked.After(end) {
			break
		}
		err := submit(ctx, payload)
		now := time.Now()
		s.submits++
		switch {
		case now.Before(begin) || now.After(end):
		case err != nil:
			s.failed++
		default:
			s.latencies = append(s.latencies, now.Sub(asked))
		}
	}
	return s
}
