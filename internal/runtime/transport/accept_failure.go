package transport

import (
	"fmt"
	"time"
)

// acceptPatience is how long Accept must have only failed before the mesh reports that. It is also
// how long the listener must go without a failure to count as working, since a listener that works
// may get no connection for days. It is above the longest pause between two calls, which is 1 s.
const acceptPatience = 3 * time.Second

// acceptWait tells a broken listener, which fails at once, from one that has waited for a
// connection and refused it. A listener on a shared port does that for each health check.
const acceptWait = 50 * time.Millisecond

// acceptFailures describes the listener's latest series of failures.
type acceptFailures struct {
	// first and last are the times of the first and the last failure.
	first, last time.Time
	// err is the last error.
	err error
}

func (f *acceptFailures) goOn() bool { return f != nil && time.Since(f.last) < acceptPatience }

func (m *Mesh) noteAcceptFailure(err error) {
	now := time.Now()
	failures := &acceptFailures{first: now, last: now, err: err}
	if before := m.acceptFailures.Load(); before.goOn() {
		failures.first = before.first
	}
	m.acceptFailures.Store(failures)
}

// AcceptFailure returns an error while the listener's Accept only fails.
func (m *Mesh) AcceptFailure() error {
	if f := m.acceptFailures.Load(); f.goOn() && f.last.Sub(f.first) >= acceptPatience {
		return fmt.Errorf("the listener for peers only fails, so no peer could connect again; remove "+
			"the cause, or restart the node: %w", f.err)
	}
	return nil
}
