package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

func TestAShareIsTheLargestWithWhichTheTopicFits(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		limit := rapid.Uint64Range(1, 1000).Draw(t, "limit")
		sizes := rapid.SliceOfN(rapid.Uint64Max(500), 1, 12).Draw(t, "sizes")
		kept := func(share uint64) (sum uint64) {
			for _, size := range sizes {
				sum += min(size, share)
			}
			return sum
		}
		share := largestShare(limit, sizes)
		require.GreaterOrEqual(t, share, limit/uint64(len(sizes)))
		require.LessOrEqual(t, kept(share), limit)
		require.True(t, share == limit || kept(share+1) > limit)
	})
}

func TestADivisionIsReusedOnlyForItsLimitAndItsTime(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ limit, now, want uint64 }{
		"soon after":             {100, 1009, 90},
		"after its life":         {100, 1010, 70},
		"the clock was set back": {100, 999, 70},
		"the limit was raised":   {150, 1000, 120},
	} {
		all, small, large := sizesByTopic{}, new(counters), new(counters)
		all.add(metadata.Group{ID: 1}, small)
		topic := all.add(metadata.Group{ID: 2}, large)
		small.bytes.Store(10)
		large.bytes.Store(200)
		require.EqualValues(t, 90, topic.share(100, 1000, 10))
		small.bytes.Store(30)
		assert.Equal(t, c.want, topic.share(c.limit, c.now, 10), name)

		all.remove(topic, 1)
		assert.Equal(t, c.limit, topic.share(c.limit, c.now, 10), name)
		all.remove(topic, 2)
		assert.Empty(t, all)
	}
}
