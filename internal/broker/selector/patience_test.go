package selector

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestTheDelayFollowsTheRepliesAndReturns(t *testing.T) {
	t.Parallel()
	for waited := time.Millisecond; waited < time.Minute; waited = waited * 3 / 2 {
		p := patience{least: ProbeDelay}
		p.NoteReply(waited)
		assert.LessOrEqual(t, p.Delay(), 2*ProbeDelay, "after one reply of %v", waited)
		for range 4 {
			p.NoteReply(waited)
		}
		assert.Equal(t, min(max(4*waited, ProbeDelay), 8*time.Second), p.Delay(), waited)
		assert.InDelta(t, 10*p.Delay(), p.Stretched(10*ProbeDelay), float64(time.Microsecond))
		for range 21 {
			p.NoteReply(time.Millisecond)
		}
		assert.Equal(t, ProbeDelay, p.Delay(), waited)
	}
}

func TestTimeoutsDoubleTheDelayUpToALimit(t *testing.T) {
	t.Parallel()
	p := patience{least: ProbeDelay, now: new(clock).Now}
	for _, want := range []time.Duration{time.Second, 2 * time.Second, 2 * time.Second} {
		p.NoteTimeout()
		assert.Equal(t, want, p.Delay())
	}
	p.NoteReply(time.Minute)
	p.NoteTimeout()
	assert.Equal(t, 4*time.Second, p.Delay(), "a timeout never shortens it")
}

func TestEachQuickReplyUndoesOneTimeout(t *testing.T) {
	t.Parallel()
	p := patience{least: ProbeDelay, now: new(clock).Now}
	p.NoteTimeout()
	p.NoteTimeout()
	for _, want := range []time.Duration{time.Second, ProbeDelay, ProbeDelay} {
		p.NoteReply(time.Millisecond)
		assert.Equal(t, want, p.Delay())
	}
}

func TestForgettingRepliesKeepsWhatTimeoutsHaveAdded(t *testing.T) {
	t.Parallel()
	for timeouts, want := range []time.Duration{ProbeDelay, 1500 * time.Millisecond} {
		p := patience{least: ProbeDelay, now: new(clock).Now}
		p.NoteReply(time.Second)
		for range timeouts {
			p.NoteTimeout()
		}
		p.ForgetReplies()
		assert.Equal(t, want, p.Delay(), "after %d timeouts", timeouts)
	}
}
