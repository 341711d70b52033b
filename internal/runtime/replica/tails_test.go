package replica

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSmallTailsWaitLongerTheMoreThereAre(t *testing.T) {
	t.Parallel()
	s, hosts := &Storage{}, make([]Host, 2000)
	hold := func(count int, bytes int64) {
		for i := range count {
			hosts[i].storage = s
			hosts[i].hold(bytes)
		}
	}
	hold(100, 10)
	hold(100, 20)
	assert.Equal(t, tailTicksMin, s.tailTicks(), "a tail that grows counts once")
	hold(600, 10)
	assert.Equal(t, 600/tailsPerTick, s.tailTicks())
	hold(2000, 10)
	assert.Equal(t, tailTicksMax, s.tailTicks())
	hold(2000, 0)
	assert.Zero(t, s.tails.Load())
}
