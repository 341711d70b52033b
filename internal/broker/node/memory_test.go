package node

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheBoundOnPartitionsFollowsTheMemoryUnlessItIsSet(t *testing.T) {
	t.Parallel()
	c := DefaultConfig()
	for memory, want := range map[int64]int{
		128 << 20: 256, 350 << 20: 3040, 1 << 30: 13_824, 1 << 40: 1_000_000,
	} {
		assert.Equal(t, want, c.partitionsMax(memory), memory)
	}
	c.Run.PartitionsMax = 20_000
	assert.Equal(t, 20_000, c.partitionsMax(128<<20))
}
