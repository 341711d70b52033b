package heartbeat

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestAReleaseCoversOnlyKnownHandoversOfFinishedPartitions(t *testing.T) {
	t.Parallel()
	body := Release{Generation: 5, Except: []wire.GroupID{7, 9}}.Encode()
	r, ok := DecodeRelease(body)
	require.True(t, ok)
	assert.True(t, r.Covers(8, 5))
	assert.False(t, r.Covers(8, 6))
	assert.False(t, r.Covers(9, 4))
	for _, other := range [][]byte{nil, []byte(Alive), []byte(releasePrefix), body[:len(body)-1]} {
		_, ok := DecodeRelease(other)
		assert.False(t, ok, "%q", other)
	}
}

func TestProgressOfAnotherSizeIsIgnored(t *testing.T) {
	t.Parallel()
	all := []Progress{{1, 2, 3}, {4, 5, 6}}
	assert.Equal(t, all, DecodeProgress(EncodeProgress(all), 2))
	assert.Nil(t, DecodeProgress(nil, 2))
	assert.Nil(t, DecodeProgress(EncodeProgress(all), 1))
	assert.Nil(t, DecodeProgress(EncodeProgress(all), 3))
}
