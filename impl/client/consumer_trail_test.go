package client

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestALongTrailKeepsItsFirstMarkAndAllRecentOnes(t *testing.T) {
	t.Parallel()
	const recent = trailMax / 2
	var read trail
	for offset := range uint64(10 * trailMax) {
		read.extend([]mark{{offset: offset}})
		marks := read.marks
		require.LessOrEqual(t, len(marks), trailMax)
		if offset >= recent {
			require.Equal(t, offset-recent, marks[len(marks)-1-recent].offset)
		}
	}
	assert.Zero(t, read.marks[0].offset)
	byOffset := func(a, b mark) int { return cmp.Compare(a.offset, b.offset) }
	assert.True(t, slices.IsSortedFunc(read.marks, byOffset))
}
