package selector

import (
	"sync/atomic"
	"time"
)

// The probe delay is how long a request waits before the client pings other nodes. A fixed delay
// would not work. With 4,000 clients on a saturated cluster, a reply takes half a second. If each
// of those clients then opened connections for pings, the replies would take longer still, and the
// cluster would do little else. On a link with a round trip of 2 s, no ping would ever be in time.
//
// So the probe delay adapts to the latency of replies, and the client's other timeouts scale with
// that delay. It stays at its minimum while replies take under 0.125 s.

const (
	// margin is the ratio of the delay to the latency of recent replies. The replies of a saturated
	// cluster often take twice or three times as long for a moment.
	margin = 4
	// repliedFactorMax is how far slow replies can raise the delay, to 8 s by default.
	repliedFactorMax = 16
	// timedOutFactorMax is how far timeouts alone can raise it, to 2 s by default. A ping may then
	// take 6 s, which suffices for a TLS handshake at a round trip of 2 s. With a higher factor, a
	// client would be slow to notice the end of an outage.
	timedOutFactorMax = 4
	// timeoutMemory is how long a timeout keeps the delay raised, as a multiple of the minimum delay.
	// It is 30 s by default. That is long enough for the next attempt to use the raised delay. Without
	// this limit, an idle client would keep the raised delay for days after an outage, and be slow to
	// leave a dead node.
	timeoutMemory = 60
)

// patience is the probe delay of one client. Concurrent updates may overwrite each other, which
// only delays an adaptation.
type patience struct {
	// least is the minimum delay.
	least time.Duration
	// extra is the current delay minus least, in nanoseconds.
	extra atomic.Int64
	// repliedExtra is the part of extra that slow replies account for.
	repliedExtra atomic.Int64
	// timedOutAt is the time of the last timeout, or nil if no timeout affects the delay any more.
	timedOutAt atomic.Pointer[time.Time]
	// now returns the time.
	now func() time.Time
}

// Delay returns how long a request now waits before the client starts to ping nodes.
func (p *patience) Delay() time.Duration {
	at := p.timedOutAt.Load()
	if at != nil && p.now().Sub(*at) > timeoutMemory*p.least && p.timedOutAt.CompareAndSwap(at, nil) {
		p.extra.Store(p.repliedExtra.Load())
	}
	return p.least + time.Duration(p.extra.Load())
}

// Stretched lengthens a time limit by the factor by which the delay has grown.
func (p *patience) Stretched(limit time.Duration) time.Duration {
	return limit + time.Duration(float64(limit)*float64(p.Delay()-p.least)/float64(p.least))
}

// NoteReply moves the delay towards margin times the time that a request has waited for its reply.
// One slow reply at most doubles the delay. A quick reply can halve the delay, which undoes one
// timeout. But the delay never falls below the value that slow replies account for, and each reply
// lowers that value by at most an eighth.
func (p *patience) NoteReply(waited time.Duration) { p.note(waited, 2) }

// NotePreliminary is NoteReply for a login or a lookup that only prepares a request. It lowers the
// delay by at most an eighth. Suppose that a large send times out on a slow link, which doubles the
// delay. If the quick login before the next attempt halved the delay again, the send would never
// get more time.
func (p *patience) NotePreliminary(waited time.Duration) { p.note(waited, 8) }

// note adapts the delay to a reply that took waited. The delay falls by at most 1/parts of its
// value.
func (p *patience) note(waited, parts time.Duration) {
	delay, replied := p.Delay(), p.least+time.Duration(p.repliedExtra.Load())
	limit := min(2*delay, repliedFactorMax*p.least)
	replied = min(max(margin*waited, replied-replied/8), limit)
	p.set(&p.repliedExtra, replied)
	p.set(&p.extra, max(replied, delay-delay/parts))
}

// ForgetReplies takes back what slow replies have added to the delay. Call it when a node has
// reported itself unhealthy, because that node's replies say nothing about the others.
func (p *patience) ForgetReplies() {
	replied := time.Duration(p.repliedExtra.Swap(0))
	p.set(&p.extra, p.Delay()-replied)
}

// NoteTimeout doubles the delay, up to timedOutFactorMax times its minimum, because the client has
// given up an attempt that may only have been slow.
func (p *patience) NoteTimeout() {
	delay, now := p.Delay(), p.now()
	p.timedOutAt.Store(&now)
	p.set(&p.extra, max(delay, min(2*delay, timedOutFactorMax*p.least)))
}

func (p *patience) set(field *atomic.Int64, delay time.Duration) {
	if extra := int64(max(delay-p.least, 0)); extra != field.Load() {
		field.Store(extra)
	}
}
