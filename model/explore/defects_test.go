package explore

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

type triple = Model[[3]int, increment]

func TestADeadlockIsAStateWithoutASuccessorThatIsNotFinal(t *testing.T) {
	t.Parallel()
	m := threeCounters(9)
	for _, m := range []triple{m, Symmetric(m, 3, renameCounters)} {
		m.Always = []Property[[3]int]{NoDeadlock(m)}
		r := mustCheck(t, m, Options{})
		assert.Len(t, r.Violation.Path, 10)

		m.Final = func(s [3]int) bool { return s == [3]int{3, 3, 3} }
		m.Always = []Property[[3]int]{NoDeadlock(m)}
		r = mustCheck(t, m, Options{})
		assert.Nil(t, r.Violation)
		assert.Contains(t, r.String(), "1 states without a successor")
	}
}

// withNext returns the counters with only the steps that allowed accepts.
func withNext(allowed func(s [3]int, i increment) bool) triple {
	m := threeCounters(9)
	next := m.Next
	m.Next = func(s [3]int, yield func(increment, [3]int)) {
		next(s, func(i increment, t [3]int) {
			if allowed(s, i) {
				yield(i, t)
			}
		})
	}
	return m
}

func TestAFalseClaimOfSymmetryIsAnError(t *testing.T) {
	t.Parallel()
	// Representatives have their counters in rising order, so they show none of these mistakes.
	hiddenStep := withNext(func(s [3]int, i increment) bool { return s[i] == 0 || i == 0 })
	hiddenInvariant, hiddenGoal := threeCounters(9), threeCounters(9)
	hiddenInvariant.Always[0].Check = func(s [3]int) error {
		return map[bool]error{true: errors.New("the first leads")}[s[0] > s[2]]
	}
	hiddenGoal.Sometimes = []Goal[[3]int]{{"Lead", func(s [3]int) bool { return s[0] > s[2] }}}
	for want, m := range map[string]triple{
		"has no counterpart":       Symmetric(hiddenStep, 3, renameCounters),
		"Below changes its answer": Symmetric(hiddenInvariant, 3, renameCounters),
		"Lead changes its answer":  Symmetric(hiddenGoal, 3, renameCounters),
		"it renames nothing": Symmetric(threeCounters(2), 3, func(s [3]int, to []int) [3]int {
			return renameCounters([3]int{s[0] % 2, s[1] % 2, s[2] % 2}, to)
		}),
	} {
		_, err := Check(t.Context(), m, Options{})
		require.ErrorIs(t, err, errNotSymmetric, want)
		assert.ErrorContains(t, err, want)
	}

	firstLowest := withNext(func(s [3]int, i increment) bool {
		return int(i) == slices.Index(s[:], slices.Min(s[:]))
	})
	_, err := Check(t.Context(), Symmetric(firstLowest, 3, renameCounters), Options{})
	require.NoError(t, err, "a choice among like processes is symmetric up to renaming")

	path, err := ShortestTo(t.Context(), Symmetric(threeCounters(9), 3, renameCounters),
		func(s [3]int) bool { return s[0] > s[1] }, Options{})
	require.NoError(t, err)
	assert.Equal(t, []string{"Increment(0)"}, Labels(path))
}

func TestLivenessIgnoresTheReduction(t *testing.T) {
	t.Parallel()
	fair := Fairness[[3]int, increment]{
		Classes: []string{"last"},
		Class:   func(_ [3]int, i increment) int { return map[bool]int{true: 0, false: -1}[i == 2] },
	}
	// Only the last counter must run. In the reduced graph, the highest one is always the last.
	for counter, holds := range []bool{false, false, true} {
		passesTwo := []LeadsTo[[3]int]{{
			Name: "PassesTwo", From: func(s [3]int) bool { return s[counter] == 1 },
			To: func(s [3]int) bool { return s[counter] == 2 },
		}}
		r, err := CheckLiveness(t.Context(), Symmetric(threeCounters(9), 3, renameCounters), fair,
			passesTwo, 0)
		require.NoError(t, err)
		assert.Equal(t, 64, r.Distinct)
		assert.Equal(t, holds, r.Violation == nil)
	}
}

func TestAPanicComesWithThePathToItsState(t *testing.T) {
	t.Parallel()
	explode := func(s [3]int) bool {
		if slices.Max(s[:]) == 2 {
			panic("two")
		}
		return true
	}
	inNext := withNext(func(s [3]int, _ increment) bool { return explode(s) })
	inInvariant := threeCounters(9)
	inInvariant.Always[0].Check = func(s [3]int) error { explode(s); return nil }
	requirePath := func(err error) []Step[[3]int, increment] {
		t.Helper()
		crash, ok := errors.AsType[*PanicError[[3]int, increment]](err)
		require.True(t, ok, err)
		last := crash.Path[len(crash.Path)-1].State
		assert.Equal(t, 2, slices.Max(last[:]))
		assert.Contains(t, crash.Stack, "defects_test.go")
		return crash.Path
	}
	for _, m := range []triple{inNext, inInvariant, Symmetric(inNext, 3, renameCounters)} {
		_, err := Check(t.Context(), m, Options{})
		assert.Len(t, requirePath(err), 3)
		random := rand.New(rand.NewPCG(1, 0)) //nolint:forbidigo // Seeded.
		_, err = Simulate(t.Context(), m, random, 1, 20)
		requirePath(err)
		_, err = Follow(t.Context(), strings.NewReader(strings.Repeat("Increment(1)\n", 3)), m, 0)
		requirePath(err)
	}
	_, err := CheckLiveness(t.Context(), inNext, Fairness[[3]int, increment]{}, nil, 0)
	assert.Len(t, requirePath(err), 3)
}
