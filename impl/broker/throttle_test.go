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
			if now = now.Add(time.Millisecond); th.allows(from(i), now, &th.hashes, hashGap) {
				hashes++
				th.fail(from(i), now)
			}
		}
		return hashes
	}
	free := func(o origin) bool {
		th.allows(o, now, &th.hashes, hashGap) // It spends the budget of a throttled origin.
		return th.allows(o, now, &th.hashes, hashGap)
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
