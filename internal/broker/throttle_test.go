package broker

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestThrottleBoundsTheHashesOfFailingOrigins(t *testing.T) {
	t.Parallel()
	var th throttle
	now := time.Unix(1000, 0)
	// wrong offers a wrong password every millisecond for ten seconds, and counts the hashes.
	wrong := func(from func(int) origin) (hashes int) {
		for i := range 10_000 {
			if now = now.Add(time.Millisecond); th.tryAcquire(from(i), now, &th.hashesSpentUntil, hashGap) {
				hashes++
				th.recordFailure(from(i), now)
			}
		}
		return hashes
	}
	free := func(o origin) bool {
		th.tryAcquire(o, now, &th.hashesSpentUntil, hashGap) // A throttled origin spends its budget.
		return th.tryAcquire(o, now, &th.hashesSpentUntil, hashGap)
	}
	assert.Equal(t, userFailures+10, wrong(func(i int) origin {
		return originOf(fmt.Sprint("a:", i), "root")
	}))
	assert.False(t, free(origin{"a", "root"}))
	assert.True(t, free(origin{"a", "ann"}), "another user of that host")
	assert.True(t, free(origin{"b", "root"}), "that user from another host")

	hashes := wrong(func(i int) origin { return origin{"c", fmt.Sprint(i)} })
	assert.LessOrEqual(t, hashes, hostFailures+10)
	assert.False(t, free(origin{"c", "ann"}))
	now = now.Add(failuresKept)
	assert.True(t, free(origin{"c", "ann"}))
	assert.True(t, free(origin{"a", "root"}))
}

func TestAnIPv6NetworkIsOneOrigin(t *testing.T) {
	t.Parallel()
	host := func(address string) string { return originOf(address, "root").host }
	assert.Equal(t, host("[2001:db8:0:1::1]:1"), host("[2001:db8:0:1:ffff::2]:2"))
	assert.Equal(t, host("[fe80::1%eth0]:1"), host("[fe80::2%eth0]:1"))
	assert.NotEqual(t, host("[2001:db8:0:1::1]:1"), host("[2001:db8:0:2::1]:1"))
	assert.NotEqual(t, host("[::ffff:192.0.2.1]:1"), host("[::ffff:192.0.2.2]:1"))
	assert.Equal(t, host("192.0.2.1:1"), host("[::ffff:192.0.2.1]:1"))
}
