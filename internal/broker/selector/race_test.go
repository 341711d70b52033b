package selector

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

// lateReader is a client of the nodes A and B. It reads B's answers at once.
type lateReader struct {
	// began is when the race has begun.
	began time.Time
	// arrives is when A's answer reaches the kernel, and read is when the client reads it.
	arrives, read time.Duration
	// pingsOfB counts the pings of the other node.
	pingsOfB atomic.Int64
}

func (*lateReader) Now() time.Time  { return time.Now() }
func (*lateReader) Nodes() []string { return []string{"A", "B"} }

func (*lateReader) After(delay time.Duration, call func()) (cancel func()) {
	timer := time.AfterFunc(delay, call)
	return func() { timer.Stop() }
}

func (r *lateReader) Ping(address string, _ time.Duration, done func(PingResult)) {
	delay := r.read
	if address == "B" {
		delay = 0
		r.pingsOfB.Add(1)
	}
	time.AfterFunc(delay, func() { done(Healthy) })
}

func (r *lateReader) HasUnread(address string) bool {
	now := time.Since(r.began)
	return address == "A" && r.arrives <= now && now <= r.read
}

func TestANodeLosesARaceOnlyByItsOwnDelay(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for _, arrives := range []time.Duration{ms, 240 * ms, 260 * ms, time.Second} {
		for _, unread := range []time.Duration{0, 125 * ms, time.Second, time.Minute} {
			synctest.Test(t, func(t *testing.T) {
				client := &lateReader{began: time.Now(), arrives: arrives, read: arrives + unread}
				s, result := New(client, ProbeDelay), make(chan string, 1)
				s.FindSubstitute("A", func(substitute string) { result <- substitute })
				substitute, took := <-result, time.Since(client.began)
				if arrives < ProbeDelay/2 {
					assert.Empty(t, substitute, "after %v and %v", arrives, unread)
					assert.Zero(t, client.pingsOfB.Load())
				} else {
					assert.Equal(t, "B", substitute, "after %v and %v", arrives, unread)
					assert.Equal(t, ProbeDelay/2, took)
				}
			})
		}
	}
}
