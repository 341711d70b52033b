package client

import (
	"encoding/binary"

	"github.com/viewstamp/viewstamp/impl/batch"
)

// mark is the fingerprint of a message. A partition that loses its newest messages gives their
// offsets to new ones, and a mark tells the old message from the new one.
type mark struct {
	offset uint64
	// appended is when the primary accepted its batch, in microseconds.
	appended uint64
	// checksum covers its id and content.
	checksum uint64
}

// markOf returns the mark of last, the last message of b. It reads the checksum from the first
// eight bytes of that message's encoding.
func markOf(b batch.Batch, last *Message) mark {
	frame := len(b.Bytes()) - batch.FrameBytes - len(last.Payload) - len(last.UserHeaders)
	return mark{last.Offset, b.Header().BaseTimestamp, binary.LittleEndian.Uint64(b.Bytes()[frame:])}
}

// survivesIn reports whether the partition still has the marked message, given the reply to a poll
// at its offset. A message that retention has deleted counts as a survivor, because all messages up
// to its offset are gone, so a consumer that continues after it skips none.
func (m mark) survivesIn(found polledPartition) bool {
	if len(found.marks) == 0 { // Current is also 0 for a partition that never had a message.
		return found.Current > 0 && m.offset <= found.Current
	}
	return found.marks[0].offset > m.offset || found.marks[0] == m
}

// trailMax bounds a trail to 12 KiB.
const trailMax = 512

// trail has marks of the batches that a consumer has read, oldest first. It has a mark for each of
// the last 256 batches, and sparser marks for older batches. After a small loss the consumer thus
// resumes at the exact place, and after a large one it reads some messages again.
type trail struct{ marks []mark }

func (t *trail) isEmpty() bool { return len(t.marks) == 0 }

func (t *trail) last() mark { return t.marks[len(t.marks)-1] }

// keep drops all marks but the oldest count.
func (t *trail) keep(count int) { t.marks = t.marks[:count] }

// extend appends marks. A full trail drops every second mark of its older half.
func (t *trail) extend(marks []mark) {
	for _, m := range marks {
		if len(t.marks) == trailMax {
			for i := range trailMax / 4 {
				t.marks[i] = t.marks[2*i]
			}
			t.marks = append(t.marks[:trailMax/4], t.marks[trailMax/2:]...)
		}
		t.marks = append(t.marks, m)
	}
}
