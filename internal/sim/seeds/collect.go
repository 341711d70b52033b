package seeds

import (
	"runtime/debug"
	"sync"
)

// swarmGCPercent is how much a swarm lets the heap grow between two collections, in percent of what
// is alive: a run keeps little, and leaves much behind. More would cost more in
// pages that the operating system has to give than it saves.
const swarmGCPercent = 125

// ballastBytes count as alive, so that the heap does not shrink between two runs: the next one
// would have to get its pages from the operating system again.
const ballastBytes = 64 << 20

// swarming counts the swarms that are under way, and keeps what the percentage was before them.
var swarming struct {
	sync.Mutex
	count, before int
	ballast       []byte
}

// CollectSeldom makes the garbage collector of the process run less often until the returned
// function is called by all who have one. Somebody who wants it to run less often still, or never,
// has their way.
func CollectSeldom() (restore func()) {
	swarming.Lock()
	defer swarming.Unlock()
	swarming.count++
	if swarming.count == 1 {
		swarming.ballast = make([]byte, ballastBytes)
		swarming.before = debug.SetGCPercent(swarmGCPercent)
		if swarming.before < 0 || swarming.before > swarmGCPercent {
			debug.SetGCPercent(swarming.before)
		}
	}
	return func() {
		swarming.Lock()
		defer swarming.Unlock()
		swarming.count--
		if swarming.count == 0 {
			swarming.ballast = nil
			debug.SetGCPercent(swarming.before)
		}
	}
}
