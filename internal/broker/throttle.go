package broker

import (
	"net"
	"net/netip"
	"sync"
	"time"
)

// Checking a password needs a slow hash, so wrong passwords could use all of a node's CPU time. An
// origin (a host, or a user name at a host) that has failed often is therefore throttled, until it
// has not failed for failuresKept. All throttled origins share two budgets: one for hashes, and one
// for lookups in the password cache. The logins of other origins use neither.
//
// For example, a host tries five wrong passwords for one user. Further attempts for that user share
// one hash a second with all other throttled origins. Other users of that host log in as usual
// until the host has 25 failures.
const (
	// userFailures is how often one user name may fail from one host. It allows for typing errors.
	userFailures = 5
	// hostFailures is how often one host may fail, which limits a host that tries many names. Failures
	// of a throttled name do not count, so one client with an old password cannot throttle the others
	// on its host.
	hostFailures = 25
	// failuresKept is how long after its last failure an origin is forgotten.
	failuresKept = time.Minute
	// originsMax bounds the memory. At this size, all origins are forgotten.
	originsMax = 1 << 14

	// hashGap is the time between two hashes for throttled origins.
	hashGap = time.Second
	// guessGap is the time between two of their lookups in the cache of verified passwords. A lookup
	// is cheap, but also tests a guess.
	guessGap = 20 * time.Millisecond
)

// origin is where a login comes from. With an empty user it means the whole host.
type origin struct{ host, user string }

func originOf(address, user string) origin {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		host = address
	}
	// One IPv6 machine can use every address of its /64 network.
	if ip, err := netip.ParseAddr(host); err == nil && ip.Unmap().Is6() {
		host = netip.PrefixFrom(ip, 64).Masked().String()
	} else if err == nil {
		host = ip.Unmap().String()
	}
	return origin{host, user}
}

// failures is the record of one origin.
type failures struct {
	// count is the number of failures. It restarts after failuresKept without one.
	count int
	// last is the time of the last failure.
	last time.Time
}

// throttle counts failed logins. Its zero value is ready for use by several goroutines.
type throttle struct {
	// mu guards all fields.
	mu sync.Mutex
	// failed has the origins that have failed.
	failed map[origin]failures
	// hashesSpentUntil is the time up to which the budget for hashes is used.
	hashesSpentUntil time.Time
	// guessesSpentUntil is the time up to which the budget for lookups is used.
	guessesSpentUntil time.Time
}

// count returns the recent failures of an origin. The caller holds mu.
func (t *throttle) count(o origin, now time.Time) int {
	if f := t.failed[o]; now.Sub(f.last) < failuresKept {
		return f.count
	}
	return 0
}

// tryAcquire reports whether a login may do one hash or lookup. An origin that is not throttled
// always may. A throttled one takes gap from a token bucket that holds one second, and refills in
// real time. So a gap of 20 ms allows a burst of 50. spent is the bucket: the time up to which its
// budget is used.
func (t *throttle) tryAcquire(o origin, now time.Time, spent *time.Time, gap time.Duration) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.count(o, now) < userFailures && t.count(origin{host: o.host}, now) < hostFailures {
		return true
	}
	if spent.Before(now) || spent.Sub(now) > failuresKept { // The clock may have been set back.
		*spent = now
	}
	if spent.Sub(now)+gap > time.Second {
		return false
	}
	*spent = spent.Add(gap)
	return true
}

func (t *throttle) recordFailure(o origin, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.failed == nil || len(t.failed) >= originsMax {
		t.failed = map[origin]failures{}
	}
	count, host := t.count(o, now), origin{host: o.host}
	if count < userFailures {
		t.failed[host] = failures{t.count(host, now) + 1, now}
	}
	t.failed[o] = failures{count + 1, now}
}
