package process

import "runtime/metrics"

// crowdGoroutines is how many goroutines must wait for a processor to be a crowd. Fewer than that
// delay no heartbeat by 0.1 s, unless the process gets too little CPU time. That is a fault.
const crowdGoroutines = 256

// Crowded reports that the process's own work keeps a message from a peer waiting for a processor.
func (*Shard) Crowded() bool {
	runnable := []metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(runnable)
	return runnable[0].Value.Uint64() > crowdGoroutines
}
