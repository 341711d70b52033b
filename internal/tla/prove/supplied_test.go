package prove

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// wholeQuestion is a passing proof. Its counter grows forever, so TLC finds no fair behaviour.
const wholeQuestion = `---- MODULE MProof ----
EXTENDS Naturals
CONSTANT N
VARIABLES x, up
vars == <<x, up>>
Init == x = 0 /\ up = TRUE
Tick == x' = x + 1 /\ UNCHANGED up
Crash == up' = ~up /\ UNCHANGED x
Reset == x' = 0 /\ UNCHANGED up
Next == Tick \/ Crash
Spec == Init /\ [][Next]_vars /\ WF_vars(Tick) /\ <>[][~Crash]_vars
THEOREM Spec => [](x >= 0)
Scope == N \in Nat
Shapes == x \in Nat /\ up \in BOOLEAN
Inductive == Shapes
Safety == \A k \in 1..N : [](x + k > 0)
Grows == Spec => (x = 3 ~> x = 4)
Liveness == Grows
GrowsRank == 0
GrowsDueTick == TRUE
====
`

// Each case removes or falsifies one part of the question.
func TestEachPartOfAProofBearsOnItsReport(t *testing.T) {
	t.Parallel()
	findTools(t)
	findSolver(t)
	report := func(t *testing.T, text string) runner.Check {
		t.Helper()
		c := runner.Check{Figures: runner.Figures{}}
		files := map[string][]byte{"MProof.tla": []byte(text)}
		if err := Check(t.Context(), files, "M", Options{States: -1}, &c); err != nil {
			c.Fail("%v", err)
		}
		return c
	}
	original := report(t, wholeQuestion)
	require.Equal(t, runner.Passed, original.Status, original.Reason)
	const theorem = "Grows == Spec => (x = 3 ~> x = 4)\nLiveness == Grows\n" +
		"GrowsRank == 0\nGrowsDueTick == TRUE\n"
	for _, c := range []flaw{
		{"THEOREM Spec => [](x >= 0)", "", runner.Passed, "Grows"},
		{"[](x >= 0)", "[](x < 9)", runner.Undecided, "THEOREM (MProof.tla:12) was not checked"},
		{"[](x >= 0)", "<>(x = 9)", runner.Undecided, "nor listed under Liveness"},
		{"Liveness == Grows", "", runner.Undecided, "definition Grows (MProof.tla:17) was not"},
		{"GrowsRank == 0\nGrowsDueTick == TRUE", "", runner.Undecided, "it has no rank"},
		{"Init == x = 0", "Init == x = 5", runner.Undecided, "satisfies its premise"},
		{"~Crash", "~Tick", runner.Undecided, "has no step of Tick, which stops"},
		{"WF_vars(Tick)", "WF_vars(Tick) /\\ WF_vars(Reset)", runner.Undecided, "Reset is one of Next"},
		{theorem, "Other == x \\in 0..1 /\\ [][Next]_vars\n", runner.Passed, "specification Other"},
		{theorem, "Other == Init /\\ [][Tick \\/ Reset]_vars\n", runner.Passed, "each step of Reset"},
		{theorem, "Other == Init /\\ [][Next]_x\n", runner.Passed, "lacks up"},
		{"x + k > 0", "x + k > 1", runner.Failed, "does not imply Safety"},
	} {
		t.Run(c.replacement+c.text, func(t *testing.T) {
			t.Parallel()
			require.Equal(t, 1, strings.Count(wholeQuestion, c.old))
			got := report(t, strings.Replace(wholeQuestion, c.old, c.replacement, 1))
			require.Equal(t, c.status, got.Status, got.Reason)
			require.Contains(t, got.Reason+got.Detail, c.text)
			require.NotEqual(t, original, got)
		})
	}
}

// Each true axiom has a false twin, which must not be proved.
func TestCountingDecidesAxiomsForAllSizes(t *testing.T) {
	t.Parallel()
	m := parseFiles(t, moduleFiles(`CONSTANTS N, Items
VARIABLE x
Init == x = 0
Next == UNCHANGED x
Scope == N \in Nat \ {0} /\ Items \in SUBSET [by : Int, id : Int]
Shapes == x \in Int
Inductive == Shapes
Safety == Shapes
Nodes == 1..N
By(item) == item.by
Values(s) == {s[i] : i \in 1..Len(s)}
Big(k) == {Q \in SUBSET Nodes : Cardinality(Q) >= k}
Meet(k) == \A A, B \in Big(k) : A \cap B # {}
TrueFacts == Overlap(Nodes) /\ Monotone(Nodes)
TrueMatch == OwnersMatch(Items, By, Nodes)
TrueOverlap == OwnersOverlap(Items, By, Nodes)
TrueCover == OwnersCover(Items, By, Nodes)
TrueExceed == OwnersExceed(Items, By, Nodes)
TrueValues == CountsValues(Seq(Int), Values)
TrueThirds == \A A, B, C \in Big((2 * N) \div 3 + 1) : A \cap B \cap C # {}
TrueAdded == \A A \in SUBSET Nodes, n \in Nodes \ {1} : n \notin A => Cardinality(A) < N
FalseCapped == Meet(IF N > 79 THEN 40 ELSE N \div 2 + 1)
FalseAdded == \A A \in SUBSET Nodes, n \in 0..N : n \notin A => Cardinality(A) < N
FalseImage == \A A \in SUBSET Items : Cardinality({By(a) : a \in A}) = Cardinality(A)
FalseOwners == \A A \in SUBSET Items : Cardinality(A) >= N => \E a \in A : By(a) = 1`), "M")
	y, solver := newSystem(m, nil), findSolver(t)
	for _, d := range m.all() {
		isTrue := strings.HasPrefix(d.name, "True")
		if !isTrue && !strings.HasPrefix(d.name, "False") {
			continue
		}
		got, err := y.decideBySizes(t.Context(), solver, d.call())
		require.NoError(t, err)
		require.Equal(t, isTrue, got.isProved, d.name)
		if d.name == "FalseCapped" {
			require.Equal(t, sizesVerdict{example: "for N = 80, a set of 40, a set of 40", isCertain: true},
				got)
		}
	}
}

// A user's module may state claims that the proof module never mentions.
func TestTheClaimsOfASpecificationBearOnItsProof(t *testing.T) {
	t.Parallel()
	findTools(t)
	findSolver(t)
	const module = `---- MODULE M ----
EXTENDS Naturals
CONSTANT N
VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 5
Safe == Init /\ [][Next]_x
Wild == Init /\ [][Next \/ x' = 7]_x
`
	const proof = `---- MODULE MProof ----
EXTENDS M
Scope == N \in Nat
Shapes == x \in 0..4
Inductive == Shapes
Safety == Shapes
====
`
	for _, c := range []struct {
		theorem, cfg string
		status       runner.Status
	}{
		{"", "SPECIFICATION Safe", runner.Passed},
		{"", "SPECIFICATION Wild", runner.Undecided},
		{"THEOREM ASSUME N > 0 PROVE Safe => [](x < 3)", "", runner.Undecided},
		{"THEOREM Safe => [][x' = x]_x", "", runner.Undecided},
		{"THEOREM Safe => <>(x = 3)", "", runner.Passed},
		{"THEOREM Safe => Wild", "", runner.Passed},
	} {
		t.Run(c.theorem+c.cfg, func(t *testing.T) {
			t.Parallel()
			got := runner.Check{Figures: runner.Figures{}}
			files := map[string][]byte{
				"M.tla": []byte(module + c.theorem + "\n====\n"), "M.cfg": []byte(c.cfg),
				"MProof.tla": []byte(proof),
			}
			require.NoError(t, Check(t.Context(), files, "M", Options{States: -1}, &got))
			require.Equal(t, c.status, got.Status, got.Reason)
		})
	}
}
