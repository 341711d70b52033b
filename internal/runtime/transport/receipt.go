package transport

import (
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// The protocol retransmits what has no answer after 0.2 s. On a link of 1 Mbit/s, an op of 900 KB
// takes 7 s, and each copy would delay the next op by as much. A connection loses nothing, so a
// link drops a frame while an equal one is still on its way.
//
// The link's own queue does not show that, because the kernel or a proxy may hold megabytes. So the
// listener confirms the frames that have arrived, by counting them in its pulses (pulse.go).

const (
	// confirmedBytes is the size above which a frame is confirmed. A copy of a smaller one costs
	// little.
	confirmedBytes = wire.HeaderBytes + 1<<10
	// receiptPause is the least time between two receipts, so that one serves many frames.
	receiptPause = 50 * time.Millisecond
	// backlogBytes is the least that must be on its way to explain a late route. A busy link carries
	// more in the 0.2 s that the failure detector allows for a queue.
	backlogBytes = 8 << 10
)

// written is a frame that has left the link's queue.
type written struct {
	// frame is that frame.
	frame outgoing
	// at is when its last byte left the queue.
	at time.Time
}

// unconfirmed has the frames that have left the link's queue, and that the peer has not counted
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

// confirm forgets the oldest frames.
func (u *unconfirmed) confirm(count int) {
	u.frames = slices.Delete(u.frames, 0, min(count, len(u.frames)))
}

// isOverdue reports that the frame is still on its way. If it has only just left, its receipt may
// be waiting for the pause.
func (w written) isOverdue() bool { return time.Since(w.at) > 2*receiptPause }

// has reports whether an equal frame may still be on its way. A request is also repeated without a
// timeout, for example 20 ms after a refusal during a view change. That copy must get through, and
// so must its reply.
func (u *unconfirmed) has(f outgoing) bool {
	return slices.ContainsFunc(u.frames, func(w written) bool {
		if !f.equals(w.frame) {
			return false
		}
		command := wire.Command(f.head[offsetCommand])
		return command != wire.CommandRequest && command != wire.CommandReply || w.isOverdue()
	})
}

// lags reports whether enough is still on its way to fill a slow link. A few small frames are
// merely held up by something else. If they counted, both ends of a congested link would leave it
// to the other to find the link late.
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
