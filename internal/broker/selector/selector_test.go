package selector

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// clock is an environment that has only a time.
type clock struct {
	Environment
	now time.Time
}

func (c *clock) Now() time.Time { return c.now }

// A client that sends once an hour gets too few replies to shorten its delay.
func TestAnOutageLeavesNoLongerDelayBehind(t *testing.T) {
	t.Parallel()
	for _, waited := range []time.Duration{time.Millisecond, 400 * time.Millisecond, time.Second} {
		world := &clock{now: time.Unix(1, 0)}
		s := New(world, ProbeDelay)
		for range 5 {
			s.NoteTimeout()
			world.now = world.now.Add(20 * time.Second) // The longest silence after timeouts alone.
		}
		assert.Equal(t, 2*time.Second, s.Delay(), "during the outage")
		s.NoteReply(waited)
		world.now = world.now.Add(time.Hour)
		assert.Equal(t, max(4*waited, ProbeDelay), s.Delay(), "after a reply of %v", waited)
	}
}
