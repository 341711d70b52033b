package keys

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/zeebo/xxh3"
)

func TestAKeyGoesWhereItsTopicsHashSays(t *testing.T) {
	t.Parallel()
	for key, hash := range map[string]uint32{
		"a": 0x550d7456, "abc": 0x32d153ff, "Nobody inspects the spammish repetition": 0xe2293b2f,
	} {
		assert.Equal(t, hash, xxHash32([]byte(key)))
		assert.Equal(t, hash%1000, Mapping{Partitions: 1000}.Partition([]byte(key)))
		old, err := Decode(Mapping{Partitions: 1000, XXH3: true}.Encode())
		require.NoError(t, err)
		assert.EqualValues(t, xxh3.HashString(key)%1000, old.Partition([]byte(key)))
	}
}
