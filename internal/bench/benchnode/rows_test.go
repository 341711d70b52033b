package benchnode_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/bench/benchnode"
)

func TestALineMeetsItsGoalOrNot(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		value float64
		goal  string
		want  bool
	}{
		{1, ">= 1", true},
		{0.54, ">= 0.55", false},
		{1.5, "<= 1.5", true},
		{1.69, "<= 1.5", false},
		{math.NaN(), "<= 5", false},
		{3, "about 1", true},
	} {
		assert.Equal(t, tc.want, benchnode.Line{Value: tc.value, Goal: tc.goal}.Met(), "%v", tc)
	}
}
