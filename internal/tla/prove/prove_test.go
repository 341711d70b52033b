package prove

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/tlaval"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// sample returns a module of testdata and its proof.
func sample(t *testing.T, module string) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	for _, name := range []string{module + ".tla", module + Suffix + ".tla"} {
		text, err := os.ReadFile(filepath.Join("testdata", name))
		require.NoError(t, err)
		files[name] = text
	}
	return files
}

// verdict proves a module, and returns the check that a user would see.
func verdict(t *testing.T, m *Module, o Options) (*runner.Check, error) {
	t.Helper()
	solver, c := findSolver(t), &runner.Check{}
	c.Figures = map[string]float64{}
	r, err := Prove(t.Context(), solver, m, o)
	if err == nil {
		r.report(c, solver)
	}
	return c, err
}

func TestOnlyACompleteProofPasses(t *testing.T) {
	t.Parallel()
	m := parseFiles(t, sample(t, "TwoPhase"), "TwoPhaseProof")
	for _, c := range []struct {
		options Options
		status  runner.Status
		text    string
	}{
		{Options{}, runner.Passed, "for all constants in Scope: Consistent"},
		{Options{Only: regexp.MustCompile("^Learn/")}, runner.Undecided, "Z3 proved all that --only"},
		{Options{Only: regexp.MustCompile("^Lean/")}, runner.Undecided, "matches no obligation"},
		{Options{Only: regexp.MustCompile("^Learn/Shapes"), Limit: 1}, runner.Undecided, "its limit"},
	} {
		got, err := verdict(t, m, c.options)
		require.NoError(t, err)
		assert.Equal(t, c.status, got.Status, got.Reason)
		assert.Contains(t, got.Reason+got.Detail, c.text)
	}
}

func TestAWeakInvariantGetsACounterexampleOfTwoStates(t *testing.T) {
	t.Parallel()
	files := edited(t, sample(t, "TwoPhase"), "TwoPhaseProof.tla", ` /\ Announced`, "")
	got, err := verdict(t, parseFiles(t, files, "TwoPhaseProof"), Options{})
	require.NoError(t, err)
	assert.Equal(t, runner.Failed, got.Status)
	assert.Equal(t, "Learn does not keep VotersWait", got.Reason)
	parts := regexp.MustCompile(`(?m)^\\\* .*\n`).Split(got.Detail, -1)
	require.Len(t, parts, 4, "the open obligations, the constants and two states")
	for _, text := range parts[2:] {
		state, err := tlaval.ParseState([]byte(strings.ReplaceAll(text, `\* changed`, "")))
		require.NoError(t, err, text)
		participants, _ := state.Field("state")
		assert.Equal(t, 1, participants.Len())
	}
}

// The step keeps one conjunct of the claim, because it does not change y. It breaks the other.
func TestAStepThatLeavesOneConjunctAloneMustStillKeepTheOther(t *testing.T) {
	t.Parallel()
	const body = `VARIABLES x, y
Init == x = 0 /\ y = 0
Step == x' = x + 1 /\ UNCHANGED y
Next == Step
Shapes == x \in Nat /\ y \in Nat
Claim == y = 0 /\ x >= 0
Inductive == Shapes /\ Claim
Safety == Claim`
	const broken = "Step does not keep Claim"
	for name, c := range map[string]flaw{
		"none":        {"x >= 0", "x > -1", runner.Passed, "Claim"},
		"false last":  {"x >= 0", "x < 9", runner.Failed, broken},
		"false first": {"y = 0 /\\ x >= 0", "x < 9 /\\ y = 0", runner.Failed, broken},
	} {
		c.assertReported(t, name, body, Options{})
	}
}

// counter is a correct proof. Each case of a test changes one of its lines.
const counter = `CONSTANT N
VARIABLES x, log
Max(S) == CHOOSE a \in S : \A b \in S : b <= a
Init == x = 0 /\ log = <<>>
Step == x < N /\ x' = x + 1 /\ log' = Append(log, Max({x, 0}))
Next == Step
Scope == N \in Nat
Shapes == x \in Nat /\ log \in Seq(Nat)
Counts == Len(log) = x /\ \A k \in 1..x : log[k] < x
Bounded == x <= N
Inductive == Shapes /\ Counts /\ Bounded
Safety == Bounded`

// flaw is a change to the text of a correct proof, with the report that it must get.
type flaw struct {
	old, replacement string
	status           runner.Status
	text             string
}

func (f flaw) verdict(t *testing.T, body string, o Options) (*runner.Check, error) {
	t.Helper()
	files := edited(t, moduleFiles(body), "M.tla", f.old, f.replacement)
	return verdict(t, parseFiles(t, files, "M"), o)
}

// assertReported runs a subtest that puts the flaw into the body of a module.
func (f flaw) assertReported(t *testing.T, name, body string, o Options) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		got, err := f.verdict(t, body, o)
		require.NoError(t, err)
		assert.Equal(t, f.status, got.Status, got.Reason)
		assert.Contains(t, got.Reason+got.Detail, f.text)
	})
}

// assertRefused runs a subtest for each change to the body of a module. A change has the old text,
// its replacement, and a part of the expected error.
func assertRefused(t *testing.T, body string, changes [][3]string) {
	t.Helper()
	for _, c := range changes {
		t.Run(c[2], func(t *testing.T) {
			t.Parallel()
			_, err := flaw{old: c[0], replacement: c[1]}.verdict(t, body, Options{})
			var refusal *InputError
			require.ErrorAs(t, err, &refusal)
			assert.Contains(t, refusal.Error(), c[2])
		})
	}
}

func TestEachFlawOfAProofIsReported(t *testing.T) {
	t.Parallel()
	const undefined, safety = "an expression of Step has no value: M.tla:", "Safety == Bounded"
	for name, c := range map[string]flaw{
		"none":          {"x < N", "N > x", runner.Passed, "Bounded"},
		"initial state": {"x = 0", "x = 1", runner.Failed, "Init does not imply Counts"},
		"step":          {"x < N", "x <= N", runner.Failed, "Step does not keep Bounded"},
		"shape":         {"x \\in Nat", "x \\in 0..1", runner.Failed, "Step does not keep Shapes"},
		"property": {
			safety, "Small == x < 2\nSafety == Small", runner.Failed, "Inductive does not imply Small",
		},
		"lemma": {
			safety, safety + "\nSmall == x < 2\nLemmas == Small", runner.Failed, "does not imply Small",
		},
		"step lemma": {
			safety, safety + "\nStays == x' = x\nStepLemmas == Stays", runner.Failed, "not keep Stays",
		},
		"edited Max": {"b <= a", "b < a", runner.Failed, undefined},
		"Max adds 1": {"Max(S) == ", "Max(S) == 1 + ", runner.Failed, "Step does not keep Counts"},
		"domain":     {"x < N", `x < N /\ log[x] >= 0`, runner.Failed, undefined},
		"guarded domain": {
			"x < N", `x < N /\ (x > 0 => log[x] >= 0)`, runner.Passed, "Bounded",
		},
		"CHOOSE":   {"x < N", `x < N /\ (CHOOSE k \in 1..x : TRUE) > 0`, runner.Failed, undefined},
		"division": {"x < N", `x < N /\ N % x >= 0`, runner.Failed, undefined},
		"CASE":     {"x < N", `x < N /\ (CASE x > 0 -> TRUE)`, runner.Failed, undefined},
		"Head":     {"x < N", `x < N /\ Head(log) >= 0`, runner.Failed, undefined},
		"field":    {"x < N", `x < N /\ [a |-> 1].b = 1`, runner.Failed, undefined},
		"undefined invariant": {
			"1..x", "0..x", runner.Failed, "Init does not imply Counts",
		},
		"empty scope": {`N \in Nat`, `N \in Nat /\ N < 0`, runner.Failed, "vacuous"},
		"false axiom": {
			safety, safety + "\nEven == N % 2 = 0\nAxioms == Even", runner.Failed, "axiom Even is false",
		},
		"disabled action": {
			"Next == Step", "Stop == x > N /\\ UNCHANGED <<x, log>>\nNext == Step \\/ Stop",
			runner.Passed, "never enabled in Scope: Stop",
		},
		"short DefinedUses list": {
			safety, safety + "\nLast == x > 0 => log[x] < x\nLemmas == Last\nDefinedUses == Last",
			runner.Undecided, "LastDefinedUses",
		},
		"short Uses list": {
			safety, "Fits == Len(log) <= N\nFitsUses == Counts\nSafety == Fits", runner.Undecided,
			"FitsUses",
		},
	} {
		c.assertReported(t, name, counter, Options{})
	}
}

func TestAModuleOutsideTheSubsetIsRefusedWithItsLine(t *testing.T) {
	t.Parallel()
	const safety = "Safety == Bounded"
	assertRefused(t, counter, [][3]string{
		{"x < N", `\E k : k > x`, `M.tla:7: a bound variable without \in is outside the subset`},
		{"x <= N", "<>(x = N)", "M.tla:12: a temporal formula in the place of a predicate is outside"},
		{"x < N", `x = "a"`, "M.tla:7: a value of type Int meets one of type STRING"},
		{"x <= N", "Cardinality(Nat) > 0", "M.tla:12: this set may be infinite"},
		{"x' = x + 1", "x' > x", "M.tla:7: the next value of x is read where nothing has assigned it"},
		{`/\ x' = x + 1`, "", "M.tla:7: Step gives x no value"},
		{`N \in Nat`, "TRUE", "M.tla:7: N has no value here"},
		{` /\ log \in Seq(Nat)`, "", "M.tla:10: Shapes needs a conjunct log"},
		{safety, "", "M.tla: a proof needs a definition Safety"},
		{safety, safety + "\nCountsUsesInStop == Bounded", "M.tla:15: CountsUsesInStop: Next has no"},
		{safety, safety + "\nL == x < 0\nLUses == L\nLemmas == L", "M.tla:16: L cannot use L"},
		{safety, safety + "\nHistoryOfStep == x' = 0", "M.tla:15: each conjunct of HistoryOfStep"},
	})
}

func TestAMissingSolverSkipsTheProofUnlessItIsRequired(t *testing.T) {
	t.Setenv(EnvSolver, filepath.Join(t.TempDir(), "z3"))
	for required, want := range map[string]runner.Status{"": runner.Skipped, "1": runner.Failed} {
		t.Setenv(EnvRequire, required)
		c := &runner.Check{}
		require.NoError(t, Check(t.Context(), sample(t, "TwoPhase"), "TwoPhase", Options{}, c))
		assert.Equal(t, want, c.Status)
		assert.Contains(t, c.Reason, "apt-get install z3")
	}
}

func TestMissingJavaSkipsTheProofWithTheInstallCommand(t *testing.T) {
	t.Setenv(EnvSolver, findSolver(t).Path)
	for _, name := range []string{"PATH", "JAVA_HOME", EnvRequire} {
		t.Setenv(name, "")
	}
	c := &runner.Check{}
	require.NoError(t, Check(t.Context(), sample(t, "TwoPhase"), "TwoPhase", Options{}, c))
	assert.Equal(t, runner.Skipped, c.Status)
	assert.Contains(t, c.Reason, "apt-get install default-jre-headless")
}

func TestTLCConfirmsTheFactsAboutSets(t *testing.T) {
	t.Parallel()
	const facts = `Owner(item) == item[1]
Values(s) == {s[i] : i \in 1..Len(s)}
Holds == /\ \A n \in 0..5 : Overlap(1..n) /\ Monotone(1..n)
         /\ \A n \in 0..3 : \A Items \in SUBSET ((1..3) \X (1..2)) :
              /\ OwnersMatch(Items, Owner, 1..n) /\ OwnersOverlap(Items, Owner, 1..n)
              /\ OwnersCover(Items, Owner, 1..n) /\ OwnersExceed(Items, Owner, 1..n)
         /\ CountsValues(UNION {[1..n -> 1..4] : n \in 0..4}, Values)`
	files := moduleFiles(facts + oneState)
	assert.True(t, holdsInTLC(t, files))
	assert.False(t, holdsInTLC(t, edited(t, files, "SetFacts.tla",
		"> Cardinality(Whole) => A", ">= Cardinality(Whole) => A")))
}
