package applications

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/client"
)

// ledger records what the applications have done and seen. Any goroutine may call its methods.
type ledger struct {
	mu sync.Mutex
	// messages has each message by its payload.
	messages map[string]*message
	// sightings has the groups' stored offsets over time.
	sightings map[cursor][]sighting
	// blackouts are the times at which all nodes lost power.
	blackouts []time.Time
}

// message is the fate of one payload.
type message struct {
	to client.Partition
	// called and returned are the times of its send. written is when it first reached a socket.
	called, returned, written time.Time
	result                    client.Sent
	// received is when each group first got it.
	received map[string]time.Time
}

// cursor is a group's place in a partition.
type cursor struct {
	partition client.Partition
	group     string
}

// sighting is the answer to a linearizable read of a stored offset.
type sighting struct {
	asked, answered time.Time
	offset          uint64
}

var payloads = regexp.MustCompile(`<message \d+>`)

// begin returns a new payload for a send that starts now.
func (l *ledger) begin(to client.Partition) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	payload := fmt.Sprintf("<message %d>", len(l.messages))
	l.messages[payload] = &message{to: to, called: time.Now(), received: map[string]time.Time{}}
	return payload
}

func (l *ledger) noteWritten(frame []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, payload := range payloads.FindAll(frame, -1) {
		if m := l.messages[string(payload)]; m.written.IsZero() {
			m.written = time.Now()
		}
	}
}

func (l *ledger) noteResult(payload string, result client.Sent) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.messages[payload].result, l.messages[payload].returned = result, time.Now()
}

func (l *ledger) noteReceived(group string, messages []client.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, got := range messages {
		if m := l.messages[string(got.Payload)]; m.received[group].IsZero() {
			m.received[group] = time.Now()
		}
	}
}

func (l *ledger) noteOffset(at cursor, asked time.Time, offset uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sightings[at] = append(l.sightings[at], sighting{asked, time.Now(), offset})
}

// verdict counts what a run has shown, and keeps the first example of each violation.
type verdict struct {
	counts     map[string]int
	violations map[string]string
}

func (v verdict) violate(rule string, example ...any) {
	v.counts[rule]++
	if v.counts[rule] == 1 {
		v.violations[rule] = fmt.Sprintln(example...)
	}
}

// verify compares the records with the final logs, after all applications have ended.
func (l *ledger) verify(t *testing.T, logs map[client.Partition][]string) {
	t.Helper()
	v := verdict{map[string]int{}, map[string]string{}}
	offsets := map[string]uint64{}
	for partition, log := range logs {
		for offset, payload := range log {
			if _, twice := offsets[payload]; twice {
				v.violate("a message was appended twice", payload)
			}
			offsets[payload] = uint64(offset)
		}
		for _, group := range groupNames {
			l.verifyCursor(v, cursor{partition, group}, log)
		}
	}
	for payload, m := range l.messages {
		offset, present := offsets[payload]
		l.verifySend(v, m, offset, present)
	}
	t.Log(v.counts)
	assert.Empty(t, v.violations)
	for _, outcome := range []string{"acknowledged", "failed", "unknown", "offsets seen"} {
		assert.Positive(t, v.counts[outcome], "the run has checked nothing of this kind: %s", outcome)
	}
}

func (l *ledger) verifySend(v verdict, m *message, offset uint64, present bool) {
	mayBeLost := m.to.Topic == replicated && slices.ContainsFunc(l.blackouts, func(at time.Time) bool {
		return !m.called.After(at) && at.Sub(m.returned) < 200*time.Millisecond // A sync is due at 100.
	})
	switch err := m.result.Err; {
	case err == nil && present && offset == m.result.Offset:
		v.counts["acknowledged"]++
	case err == nil && !present && mayBeLost:
		v.counts["lost with the power"]++
	case err == nil:
		v.violate("an acknowledged message is lost or has moved", m.to, m.result.Offset)
	case errors.Is(err, client.ErrUnknown):
		v.counts["unknown"]++
		if m.written.IsZero() || m.written.After(m.returned) {
			v.violate("a send that had not left has an unknown outcome", m.returned, err)
		}
	case present || len(m.received) > 0:
		v.violate("a send that failed was appended", m.returned, err)
	default:
		v.counts["failed"]++
	}
}

func (l *ledger) verifyCursor(v verdict, at cursor, log []string) {
	sightings := l.sightings[at]
	for i, seen := range sightings {
		v.counts["offsets seen"]++
		if i > 0 && seen.offset < sightings[i-1].offset && at.partition.Topic == persisted {
			v.violate("a group's offset fell", at, sightings[i-1].offset, seen.offset)
		}
	}
	for offset, payload := range log {
		m := l.messages[payload]
		received := m.received[at.group]
		if received.IsZero() {
			v.violate("a message never reached a group", at, offset)
		}
		for _, seen := range sightings {
			wasInLog := m.result.Err == nil && m.returned.Before(seen.asked)
			if seen.offset >= uint64(offset) && wasInLog && received.After(seen.answered) {
				v.violate("a group's offset passed a message that it had not received", at, offset)
			}
		}
	}
}

// isRecent reports whether a message is so new that no node is likely to have synced it.
func (l *ledger) isRecent(got client.Message) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Since(l.messages[string(got.Payload)].called) < 50*time.Millisecond
}
