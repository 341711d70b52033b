package replica

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAnIdleDiskDoesNotStaySlow(t *testing.T) {
	t.Parallel()
	var s Storage
	pass := func(ticks int) (mean int) {
		for range ticks {
			s.stall.tick(false)
		}
		_, mean = s.Latency()
		return mean
	}
	for range 2 * meanWeight {
		s.stall.begin()
		pass(20)
		s.stall.end()
	}
	assert.Greater(t, pass(restWrites*19), 15)
	assert.Zero(t, pass(restWrites))
}
