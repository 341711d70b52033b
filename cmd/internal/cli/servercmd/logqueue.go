package servercmd

import (
	"io"
	"sync"
	"time"
)

const (
	// logQueueBytes bounds the log lines that wait for a slow reader.
	logQueueBytes = 4 << 20
	// logPatience is how long a stopping node waits for that reader.
	logPatience = time.Second
)

// logQueue is a writer that never blocks. A node logs on its event loops, so a stalled reader of
// its standard error would otherwise stop it. Lines that find the queue full are dropped.
type logQueue struct {
	out io.Writer
	// onDropped is called with the number of dropped lines once the reader takes lines again.
	onDropped func(lines int)

	mu      sync.Mutex
	queued  []byte
	dropped int
	// idle is closed when the goroutine that writes has ended; nil if there is none.
	idle chan struct{}
}

// Write queues one line.
func (q *logQueue) Write(line []byte) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.queued) >= logQueueBytes {
		q.dropped++
		return len(line), nil
	}
	q.queued = append(q.queued, line...)
	if q.idle == nil {
		q.idle = make(chan struct{})
		go q.drain()
	}
	return len(line), nil
}

func (q *logQueue) drain() {
	for {
		lines, dropped := q.take()
		if len(lines) == 0 {
			return
		}
		if dropped > 0 {
			q.onDropped(dropped)
		}
		_, _ = q.out.Write(lines) // There is no other place to report the error.
	}
}

// take empties the queue. If it is empty already, the caller must stop draining.
func (q *logQueue) take() (lines []byte, dropped int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	lines, dropped = q.queued, q.dropped
	q.queued, q.dropped = nil, 0
	if len(lines) == 0 {
		close(q.idle)
		q.idle = nil
	}
	return lines, dropped
}

// flush waits until the queue is written, or for logPatience.
func (q *logQueue) flush() {
	q.mu.Lock()
	idle := q.idle
	q.mu.Unlock()
	if idle == nil {
		return
	}
	select {
	case <-idle:
	case <-time.After(logPatience):
	}
}
