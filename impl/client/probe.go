package client

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/internal/socket"
)

// A node that has stopped keeps its connections open, and looks like one that is working on a slow
// request. A link that waits long therefore pings the node on a connection of its own. If the ping
// times out too, the link gives up, and all links of the client avoid that node for a while.
// The link pings the other nodes at the same time, so that it does not move to a second such node.
//
// Giving up can leave the outcome of a request unknown. A request without that risk leaves on less
// evidence: its connection stalls or is lossy, its ping is slow, or its node reports bad health.

// probeDelay is how long a link waits before it pings. The ping may take three times as long.
func (o *Options) probeDelay() time.Duration { return max(o.Silence/10, 500*time.Millisecond) }

var errSilent = errors.New("the node did not answer a ping")

// silent reports whether a node has just failed a ping. No link then connects to it.
func (o *Options) silent(address string) bool { return o.within(2, o.failedPings, address) }

// suspect reports whether a node has lately failed a ping, or was left for a better one. New routes
// then prefer other nodes, so that the client does not alternate between two bad ones.
func (o *Options) suspect(address string) bool {
	return o.within(memoryDelays, o.failedPings, address) ||
		o.within(memoryDelays, o.left, address) || o.lossy.has(address)
}

// hesitationDelays is for how many probe delays the client remembers a late answer to a ping.
const hesitationDelays = 60

// hesitated reports whether a node has lately answered a ping late, as after a pause. A request
// that waits at such a node looks for substitutes after half of the probe delay.
func (o *Options) hesitated(address string) bool {
	return o.within(hesitationDelays, o.slowPings, address)
}

// within reports whether the time that a map has for a node is so recent.
func (o *Options) within(probeDelays int, times *sync.Map, address string) bool {
	stored, found := times.Load(address)
	at, _ := stored.(time.Time)
	return found && time.Since(at) < time.Duration(probeDelays)*o.probeDelay()
}

// watcher decides when one read or write has waited long enough for its node.
type watcher struct {
	options *Options
	pipe    *pipe
	address string
	// movable reports that the request can continue at another node without any risk.
	movable bool
	// stopped reports that the I/O has ended, and gaveUp that the watcher has ended it.
	stopped, gaveUp atomic.Bool
}

// watch breaks the pending I/O of a link if its node fails, until stop is called.
func (o *Options) watch(p *pipe, address string, movable bool) (stop func()) {
	w := &watcher{options: o, pipe: p, address: address, movable: movable}
	timer := time.AfterFunc(o.checkPeriod(), func() {
		if w.awaitFailure() && !w.stopped.Load() {
			w.gaveUp.Store(true)
			_ = p.conn.SetDeadline(time.Unix(1, 0)) // It fails only if the connection is closed.
		}
	})
	return func() { w.stopped.Store(true); timer.Stop() }
}

// awaitFailure returns true once the node has failed, or false some time after the watch has
// stopped.
func (w *watcher) awaitFailure() bool {
	o := w.options
	// A ping that times out also finds the other silent nodes, so its result is worth the wait.
	pingFailed, pinging, pingPassed := make(chan bool, 1), false, false
	stalled := false // This request has made the node count as silent.
	for check := 1; !w.stopped.Load(); check++ {
		if w.movable && o.leavesLossy(w.pipe, w.address) {
			return true
		}
		if socket.Retransmitting(w.pipe.conn) && o.keepsStalling(w.address) {
			o.failedPings.Store(w.address, time.Now())
			stalled = true
			if w.movable || pingPassed && check >= checksToGiveUp {
				return true
			}
		}
		switch early := w.movable && check == checksPerDelay/2 && o.hesitated(w.address); {
		case early && o.leave(w.address):
			return true
		case check%checksPerDelay != 0:
		case pinging:
			if w.movable && o.leave(w.address) {
				return true
			}
		case o.silent(w.address) && !stalled && (w.movable || !o.lossy.has(w.address)):
			return true
		default: // One ping can pass a lossy path by chance, so they repeat.
			pinging = true
			go func() { pingFailed <- w.failsPing(check == checksPerDelay) }()
		}
		nextCheck := time.After(o.checkPeriod())
		select {
		case failed := <-pingFailed:
			if failed {
				return true
			}
			pinging, pingPassed = false, true
			<-nextCheck
		case <-nextCheck:
		}
	}
	return false
}

// failsPing pings the node, and reports whether the request should leave it.
func (w *watcher) failsPing(first bool) bool {
	o, ping := w.options, w.options.sharedPing
	if first {
		ping = o.pingAll
	}
	result := ping(w.address)
	switch {
	case w.stopped.Load() && !w.gaveUp.Load():
		return false
	case result == pingTimedOut:
		o.failedPings.Store(w.address, time.Now())
		return true
	}
	return result == pingUnhealthy && w.movable && o.leave(w.address)
}
