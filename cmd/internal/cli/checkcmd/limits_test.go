package checkcmd

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestASizeIsReadWithItsUnit(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]int64{
		"1": 1, "2GiB": 2 << 30, "500MiB": 500 << 20, "1.5 KiB": 1536, "3GB": 3e9, "7B": 7,
	} {
		var s size
		require.NoError(t, s.Set(text), text)
		assert.Equal(t, want, int64(s), text)
	}
	for _, text := range []string{"", "GiB", "-1", "0", "2 cows", "9e99", "NaN"} {
		var s size
		require.Error(t, s.Set(text), text)
	}
}
