package client

import (
	"sync"
	"time"
)

// A path may lose large packets, those of one connection, or most of all packets. A small ping on a
// new connection can still pass. A link that waits long therefore also asks the kernel whether it
// keeps retransmitting. Enough such stalls, of one request or of several, count as a failed ping.

const (
	// checksPerDelay is how often in a probe delay a waiting link looks for a stall.
	checksPerDelay = 4
	// stallsMax is the number of stalls at which new requests avoid a node.
	stallsMax = 3
	// checksToGiveUp is how long a request in flight still waits then, if leaving would make its
	// outcome unknown.
	checksToGiveUp = 3 * checksPerDelay
	// memoryDelays is for how many probe delays the client remembers a stall or a failed ping.
	memoryDelays = 20
)

func (o *Options) checkPeriod() time.Duration { return o.probeDelay() / checksPerDelay }

// stalls counts the recent stalls of all connections together. A client that moves from one bad
// path to another thus leaves that at its first stall.
type stalls struct {
	mu    sync.Mutex
	count int
	last  time.Time
}

// note records a stall, and reports whether there have been too many. Concurrent requests see the
// same stall, so only one counts for each check.
func (s *stalls) note(now time.Time, probeDelay time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch since := now.Sub(s.last); {
	case since > memoryDelays*probeDelay:
		s.count, s.last = 1, now
	case since >= probeDelay/checksPerDelay:
		s.count, s.last = s.count+1, now
	}
	return s.count >= stallsMax
}

// sawLoss reports whether a request has stalled lately, or the client avoids a node for its loss.
func (o *Options) sawLoss() bool {
	for key := range o.nodes.Range {
		if address, _ := key.(string); o.lossy.has(address) {
			return true
		}
	}
	o.stalls.mu.Lock()
	defer o.stalls.mu.Unlock()
	return time.Since(o.stalls.last) <= memoryDelays*o.probeDelay()
}

// keepsStalling notes a stall at a node, and reports whether the client should leave it.
func (o *Options) keepsStalling(address string) bool {
	return o.stalls.note(time.Now(), o.probeDelay()) && o.hasAlternative(address)
}

// hasAlternative reports whether the client knows another node that has not failed lately.
func (o *Options) hasAlternative(address string) bool {
	for key := range o.nodes.Range {
		if other, _ := key.(string); other != address && !o.suspect(other) {
			return true
		}
	}
	return false
}
