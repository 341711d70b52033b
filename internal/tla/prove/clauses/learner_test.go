package clauses_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/prove/clauses"
)

// The atoms are a = b, holds[n] and serverHolds.
var lockAtoms = []clauses.Atom{
	{Domains: []int{0, 0}, Weight: 1, IsEquality: true}, {Domains: []int{0}, Weight: 1}, {Weight: 1},
}

// lock returns a state of two nodes.
func lock(first, second, server bool) *clauses.State {
	return &clauses.State{
		Sizes: []int{2}, Tables: [][]bool{{true, false, false, true}, {first, second}, {server}},
	}
}

func TestTheCheapestClauseThatAllSamplesSatisfyExcludesAState(t *testing.T) {
	t.Parallel()
	learner := clauses.NewLearner(lockAtoms, []int{2})
	samples := []*clauses.State{lock(false, false, true), lock(true, false, false)}
	for _, s := range samples {
		learner.Add(s)
	}
	for state, cost := range map[*clauses.State]int{
		lock(true, false, true): 3, // holds[n] => ~serverHolds
		lock(true, true, false): 5, // holds[a] /\ holds[b] => a = b
	} {
		c := learner.Exclude(t.Context(), state)
		require.NotNil(t, c)
		assert.Equal(t, cost, c.Cost)
		assert.False(t, c.HoldsIn(state))
		for _, s := range samples {
			assert.True(t, c.HoldsIn(s))
		}
	}
	assert.Nil(t, learner.Exclude(t.Context(), lock(false, true, false)), "a sample, renamed")
}
