package groups

import "sync"

// A node can lose its views for a reason that the failure detector does not see, such as a slow
// clock. Each group that moves back to such a node suffers another failover. The groups therefore
// share what they have learned about a node, and avoid it for longer after each loss.

const (
	// preferredRounds is how many rebalances the preferred node's view must last. It is also the pause
	// after the second early end in a row.
	preferredRounds = 8
	// preferredDoublings bounds how often further early ends double that pause.
	preferredDoublings = 4
)

// lostViews records how the views of one node have ended. Times count this node's rebalances. Any
// goroutine may use it.
type lostViews struct {
	mu sync.Mutex
	// count is how many times in a row views have ended early, and last is the latest such time.
	count int
	last  uint64
	// retryAt is when groups may move to the node again.
	retryAt uint64
}

// note records that a view which began at since has ended now. One failure ends the views of many
// groups, so all views that end at the same time count once.
func (l *lostViews) note(since, now uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.count > 0 && now == l.last:
	case now-since >= preferredRounds:
		l.count = 0
	default:
		l.count, l.last = l.count+1, now
		if l.count >= 2 {
			l.retryAt = now + preferredRounds<<min(l.count-2, preferredDoublings)
		}
	}
}

// avoided reports whether groups must not move to the node now.
func (l *lostViews) avoided(now uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return now < l.retryAt
}
