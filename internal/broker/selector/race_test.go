package selector

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// lateReader is a client of the nodes A and B, in virtual time. It reads B's answers at once.
type lateReader struct {
	// now is the time since the race has begun.
	now time.Duration
	// timers has the calls that are due at each millisecond.
	timers map[time.Duration][]func()
	// arrives is when A's answer reaches the kernel, and read is when the client reads it.
	arrives, read time.Duration
	// pingsOfB counts the pings of the other node.
	pingsOfB int
}

func (r *lateReader) Now() time.Time { return time.Unix(1, 0).Add(r.now) }
func (*lateReader) Nodes() []string  { return []string{"A", "B"} }

func (r *lateReader) After(delay time.Duration, call func()) (cancel func()) {
	due := (r.now + delay).Truncate(time.Millisecond)
	r.timers[due] = append(r.timers[due], call)
	return nil // A race cancels no timer.
}

func (r *lateReader) Ping(address string, _ time.Duration, done func(PingResult)) {
	delay := r.read
	if address == "B" {
		delay = time.Millisecond
		r.pingsOfB++
	}
	r.After(delay, func() { done(Healthy) })
}

func (r *lateReader) HasUnread(address string) bool {
	return address == "A" && r.arrives <= r.now && r.now <= r.read
}

// race returns the substitute for A, once that is known.
func (r *lateReader) race() string {
	var result *string
	r.timers = map[time.Duration][]func(){}
	New(r, ProbeDelay).FindSubstitute("A", func(substitute string) { result = &substitute })
	for result == nil {
		r.now += time.Millisecond
		for _, call := range r.timers[r.now] {
			call()
		}
	}
	return *result
}

func TestANodeLosesARaceOnlyByItsOwnDelay(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for _, arrives := range []time.Duration{ms, 240 * ms, 260 * ms, time.Second} {
		for _, unread := range []time.Duration{0, 125 * ms, time.Second, time.Minute} {
			client := &lateReader{arrives: arrives, read: arrives + unread}
			if substitute := client.race(); arrives < ProbeDelay/2 {
				assert.Empty(t, substitute, "after %v and %v", arrives, unread)
				assert.Zero(t, client.pingsOfB)
			} else {
				assert.Equal(t, "B", substitute, "after %v and %v", arrives, unread)
				assert.Equal(t, ProbeDelay/2+ms, client.now)
			}
		}
	}
}
