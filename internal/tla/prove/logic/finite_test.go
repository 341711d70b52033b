package logic

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAHugePowerSetIsRefusedBeforeItIsListed(t *testing.T) {
	t.Parallel()
	countSubsets := func(elements int64) (count int, err error) {
		defer Catch(&err)
		return len(NewFinite(1, nil).Members(Powerset(Interval(Int(1), Int(elements))))), nil
	}
	count, err := countSubsets(10)
	require.NoError(t, err)
	assert.Equal(t, 1024, count)
	for _, elements := range []int64{20, 100} {
		_, err = countSubsets(elements)
		require.ErrorContains(t, err, "too large")
	}
}
