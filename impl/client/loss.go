package client

import (
	"maps"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/internal/socket"
)

// Most requests pass even a very lossy path quickly, so a client that watched only the slow ones
// would stay there for seconds. A link therefore samples the retransmissions of its connection
// while that is in use, and leaves a node whose path keeps losing packets.

const (
	// segmentsPerLoss is the most segments for each retransmission on a lossy connection. It is high
	// because the node repairs most lost replies before the client misses an acknowledgement: a loss
	// of 65 % makes the client repeat only a quarter of its segments.
	segmentsPerLoss = 16
	// lossMemory is how long the client avoids a node with a lossy path.
	lossMemory = 5 * time.Minute
)

// lossRate is a CUSUM test: the heavier the loss, the fewer segments suffice as evidence.
type lossRate struct {
	// sent and retransmitted are the connection's counts at the last update.
	sent, retransmitted uint32
	// excess is how many segments must pass without loss to make up for the recent retransmissions.
	excess int64
}

// update takes the present counts of segments, and reports whether many recent ones were repeated.
// That takes three updates with loss, because a single burst is normal when a queue overflows.
func (r *lossRate) update(sent, retransmitted uint32) bool {
	change := segmentsPerLoss*int64(retransmitted-r.retransmitted) - int64(sent-r.sent)
	excess := r.excess + min(change, segmentsPerLoss)
	*r = lossRate{sent, retransmitted, min(max(excess, 0), 3*segmentsPerLoss)}
	return r.excess > 2*segmentsPerLoss
}

// sampleLoss reports whether the connection is lossy. It returns false without a system call if the
// last sample is younger than the period.
func (p *pipe) sampleLoss(period time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.sampled) < period {
		return false
	}
	p.sampled = time.Now()
	return p.loss.update(socket.Segments(p.conn))
}

// lossyNodes records when the client left each node because of loss.
type lossyNodes struct {
	mu   sync.Mutex
	left map[string]time.Time
}

func (n *lossyNodes) has(address string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	at, found := n.left[address]
	return found && time.Since(at) < lossMemory
}

// add records a node, and reports whether it did. It records at most half of the roster. Loss at
// further nodes suggests a fault of the client's own network, where moving cannot help.
func (n *lossyNodes) add(address string, roster int) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	maps.DeleteFunc(n.left, func(_ string, at time.Time) bool { return time.Since(at) >= lossMemory })
	if _, found := n.left[address]; !found && len(n.left) >= roster/2 {
		return false
	}
	n.left[address] = time.Now()
	return true
}

// leavesLossy samples a connection, and reports whether its node has now become silent for loss.
func (o *Options) leavesLossy(p *pipe, address string) bool {
	// An unnumbered client needs the primary itself.
	if o.Unnumbered || !p.sampleLoss(o.checkPeriod()/2) {
		return false
	}
	roster := 0
	for range o.nodes.Range {
		roster++
	}
	if !o.hasAlternative(address) || !o.lossy.add(address, roster) {
		return false
	}
	o.failedPings.Store(address, time.Now())
	return true
}
