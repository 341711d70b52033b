package prove

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// confirmed returns the report of a proof that the solver has accepted, after TLC has checked the
// text in which old is replaced. That stands for a translator that misreads the text.
func confirmed(t *testing.T, m *Module, old, replacement string) *runner.Check {
	t.Helper()
	misread := *m
	misread.files = edited(t, m.files, "M.tla", old, replacement)
	solver, c := findSolver(t), &runner.Check{Figures: runner.Figures{}}
	r, err := Prove(t.Context(), solver, &misread, Options{})
	require.NoError(t, err)
	require.True(t, r.isProved(), "%+v", r)
	r.confirmation, err = r.system.confirm(t.Context(), findTools(t), solver, Options{})
	require.NoError(t, err)
	r.report(c, solver)
	return c
}

// walker has one instance, an assumption that Scope does not satisfy, and a history variable.
const walker = `CONSTANT N
ASSUME N > 5
VARIABLES x, seen
Init == x = 0
Up(d) == x + d <= N /\ x' = x + d
Reset == x = N /\ x' = 0
Moves == Reset \/ \E d \in {1, 2} : Up(d)
Next == Moves
HistoryInit == seen = {0}
HistoryOfUp(d) == seen' = seen \cup {x + d}
Scope == N = 3
Shapes == x \in Nat /\ seen \subseteq Nat
Known == x \in seen /\ 0 \in seen
Bounded == x <= N
Everywhere == \A k \in Nat : k \in seen => k <= N
Inductive == Shapes /\ Known /\ Bounded /\ Everywhere
Safety == Bounded`

// TLC counts its time from the start of the JVM, and a search must still get all of its own.
func TestAnOldSharedJVMSearchesAsFarAsANewOne(t *testing.T) {
	t.Parallel()
	solver, tools := findSolver(t), findTools(t)
	pooled, release := tools.Pooled()
	t.Cleanup(func() { assert.NoError(t, release()) })
	r, err := Prove(t.Context(), solver, parseFiles(t, moduleFiles(walker), "M"), Options{})
	require.NoError(t, err)
	for _, pause := range []time.Duration{0, DefaultStates*timePerState + time.Second} {
		time.Sleep(pause)
		c, err := r.system.confirm(t.Context(), tools, solver, Options{Pooled: pooled})
		require.NoError(t, err)
		assert.Equal(t, []string{"the only instance: all 14 states"}, c.confirmed)
	}
}

func TestTLCObjectsToEachKindOfMistranslation(t *testing.T) {
	t.Parallel()
	m := parseFiles(t, moduleFiles(walker), "M")
	for name, c := range map[string]struct {
		old, replacement string
		status           runner.Status
		text             string
	}{
		"none": {
			"x = N", "N = x", runner.Passed, "confirmed by TLC on 1 instance\n  the only instance: all " +
				"14 states\nunconfirmed, because TLC cannot quantify over an infinite set: Everywhere",
		},
		"a missing step":  {"{1, 2}", "{0, 1, 2, 3}", runner.Undecided, "Only TLC has a step from"},
		"an extra step":   {"{1, 2}", "{1}", runner.Undecided, "Only the translation has a step from"},
		"a false claim":   {"x <= N", "x < N", runner.Failed, "Bounded is false in state 3"},
		"a false Scope":   {"N = 3", "N = 4", runner.Failed, "Scope is false in state 1"},
		"no value":        {"x = N", "<<>>[x] = N", runner.Undecided, "TLC fails for the only instance"},
		"an infinite set": {"{1, 2}", "Nat", runner.Passed, "unconfirmed, so the pass rests on"},
		"another start": {
			"Init == x = 0", `Init == x \in {}`, runner.Undecided, "no state satisfies the initial",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := confirmed(t, m, c.old, c.replacement)
			assert.Equal(t, c.status, got.Status, got.Reason)
			assert.Contains(t, got.Reason+got.Detail, c.text)
		})
	}
}

func TestInstancesGrowWithinScope(t *testing.T) {
	t.Parallel()
	m := parseFiles(t, moduleFiles(`CONSTANTS N, F, Nodes, Fast
VARIABLE x
Init == x \in Nodes
Next == UNCHANGED x
Scope == N \in Nat /\ F \in Nat /\ N > 3 * F /\ Nodes \in SUBSET (1..N) /\ Fast \in BOOLEAN
Shapes == x \in Int
Inductive == Shapes
Safety == Shapes`), "M")
	y := newSystem(m, nil)
	instances, err := y.instances(t.Context(), findSolver(t), DefaultSize)
	require.NoError(t, err)
	require.Len(t, instances, 3)
	for i, values := range instances {
		text := y.describeConstants(values)
		assert.True(t, strings.HasPrefix(text, "N = "+string(rune('1'+i))+", F = 0, "), text)
		assert.Len(t, values.evaluator().Members(values["Nodes"]), i+1, text)
	}
	assert.NotSame(t, instances[0]["Fast"], instances[1]["Fast"])
}
