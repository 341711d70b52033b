package prove

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Z3 proves this only by model-based instantiation, because no term matches the trigger.
const withoutTrigger = `(declare-fun f (Int) Int)(declare-fun g (Int) Int)(declare-fun c () Int)
(assert (forall ((x Int)) (! (> (f x) 0) :pattern ((g x)))))(assert (< (f c) 0))`

func TestAnAnswerDoesNotDependOnEarlierQueries(t *testing.T) {
	t.Parallel()
	queries := []query{
		{script: withoutTrigger, limit: DefaultLimit, check: proofCheck, method: byBoth, seed: 3},
		{script: withoutTrigger, limit: DefaultLimit, check: proofCheck},
		{script: withoutTrigger, limit: 1, check: proofCheck, method: byBoth},
	}
	var alone []answer
	for _, q := range queries {
		a, err := findSolver(t).run(t.Context(), q)
		require.NoError(t, err)
		alone = append(alone, a)
	}
	require.Equal(t, []string{unsat, unknown}, []string{alone[0].verdict, alone[1].verdict})
	solver := findSolver(t)
	for _, i := range []int{0, 1, 2, 0, 2, 1} {
		a, err := solver.run(t.Context(), queries[i])
		require.NoError(t, err)
		assert.Equal(t, alone[i], a, "query %d", i)
	}
	assert.Len(t, solver.idle, 1)
}

func TestAProcessWithoutAVerdictIsNotUsedAgain(t *testing.T) {
	t.Parallel()
	solver := findSolver(t)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := solver.run(ended, query{limit: 1, check: proofCheck})
	require.ErrorIs(t, err, context.Canceled)
	_, err = solver.run(t.Context(), query{script: "(exit)"})
	require.ErrorContains(t, err, "read its answer")
	// These errors fill the output pipe while Z3 still has input to read.
	_, err = solver.run(t.Context(), query{script: strings.Repeat("(assert nothing)\n", 20_000)})
	require.ErrorContains(t, err, "expected its verdict")
	assert.Empty(t, solver.idle)
}
