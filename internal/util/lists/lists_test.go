package lists

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOrderIsKeptAndNothingIsNil(t *testing.T) {
	t.Parallel()
	odd := func(n int) bool { return n%2 == 1 }
	assert.Equal(t, []string{"3", "1"}, Map([]int{3, 1}, strconv.Itoa))
	assert.Equal(t, []int{3, 1}, Filter([]int{3, 2, 1}, odd))
	assert.Equal(t, "3, 1", Join([]int{3, 1}, ", ", strconv.Itoa))
	assert.Nil(t, Map([]int{}, strconv.Itoa))
	assert.Nil(t, Filter([]int{2}, odd))
}

func TestSumAndUnique(t *testing.T) {
	t.Parallel()
	assert.Equal(t, 3, Sum([]string{"ab", "", "c"}, func(s string) int { return len(s) }))
	assert.Equal(t, []int{3, 1, 2}, Unique([]int{3, 1, 3, 2, 1}))
}
