package transport

import (
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// The protocol retransmits a message that has no answer after 0.2 s. On a link of 1 Mbit/s, an op
// of 900 KB takes 7 s, and each copy would delay the next op by as much. A TCP connection loses
// nothing, so a link drops a frame while an equal frame is still in transit.
//
// The link's own queue does not show what is in transit, because the kernel or a proxy may hold
// megabytes. So the listener confirms the frames that have arrived, by counting them in the
// keepalive bytes that it sends back, its pulses (pulse.go). Such a count is a receipt.

const (
	// confirmedBytes is the size above which a frame is confirmed. A copy of a smaller frame costs
	// little.
	confirmedBytes = wire.HeaderBytes + 1<<10
	// receiptPause is the least time between two receipts, so that one receipt covers many frames.
	receiptPause = 50 * time.Millisecond
	// backlogBytes is the fewest bytes that must be in transit for the link's own traffic to explain a
	// delay. The failure detector tolerates 0.2 s of queueing, and a link that counts as busy carries
	// more than these bytes in that time.
	backlogBytes = 8 << 10
)

// written is a frame that has left the link's queue.
type written struct {
	frame outgoing
	// at is when its last byte left the queue.
	at time.Time
}

// unconfirmed has the frames that have left the link's queue, and that the peer has not confirmed
// yet.
type unconfirmed struct {
	// frames are in the order in which they arrive.
	frames []written
}

func (u *unconfirmed) add(f outgoing) {
	if f.size() > confirmedBytes {
		u.frames = append(u.frames, written{f, time.Now()})
	}
}

func (u *unconfirmed) confirm(count int) {
	u.frames = slices.Delete(u.frames, 0, min(count, len(u.frames)))
}

// isOverdue reports whether the frame must still be in transit. A frame that was sent only just now
// may have arrived, with its receipt delayed by receiptPause.
func (w written) isOverdue() bool { return time.Since(w.at) > 2*receiptPause }

// has reports whether an equal frame may still be in transit. For a request or a reply, only an
// overdue frame counts. A request can be repeated just after it was answered, for example 20 ms
// after a refusal during a view change. The first copy has then arrived although its receipt has
// not, so the new copy and its reply must get through.
func (u *unconfirmed) has(f outgoing) bool {
	return slices.ContainsFunc(u.frames, func(w written) bool {
		if !f.equals(w.frame) {
			return false
		}
		command := wire.Command(f.head[offsetCommand])
		return command != wire.CommandRequest && command != wire.CommandReply || w.isOverdue()
	})
}

// lags reports whether enough bytes are still in transit to saturate a slow link. A few small
// frames that are late must be delayed by something else. The failure detector tolerates delays on
// a link with a backlog. If such frames counted as one, both ends of a link that is congested by
// other traffic would tolerate it, and neither would report the link as late.
func (u *unconfirmed) lags() bool {
	if len(u.frames) == 0 || !u.frames[0].isOverdue() {
		return false
	}
	size := 0
	for _, w := range u.frames {
		size += w.frame.size()
	}
	return size >= backlogBytes
}
