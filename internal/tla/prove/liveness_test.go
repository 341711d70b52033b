package prove

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestATicketLockStarvesNoProcess(t *testing.T) {
	t.Parallel()
	m := parseFiles(t, sample(t, "Ticket"), "TicketProof")
	got, err := verdict(t, m, Options{})
	require.NoError(t, err)
	assert.Equal(t, runner.Passed, got.Status, got.Reason)
	assert.Contains(t, got.Detail, "and Served, by weak fairness of Enter, Leave")

	got, err = verdict(t, m, Options{Bugs: []string{"barging"}})
	require.NoError(t, err)
	assert.Equal(t, runner.Failed, got.Status)
	assert.Equal(t, "Barge raises ServedRank", got.Reason)
	assert.Regexp(t, `(?s)/\\ p = .*ServedRank = <<\d, TRUE>>.*ServedRank = <<\d, FALSE>>`, got.Detail)
}

// job is a correct proof of a theorem with each kind of hint. Each case of a test changes a line.
const job = `CONSTANT N
VARIABLES phase, left
vars == <<phase, left>>
Init == phase = "idle" /\ left = 0
Submit == phase = "idle" /\ phase' = "queued" /\ left' = N
Work == phase # "idle" /\ \E k \in 1..left : left' = left - k /\ phase' = "running"
Finish == phase # "idle" /\ left = 0 /\ phase' = "idle" /\ UNCHANGED left
Crash == phase = "running" /\ phase' = "queued" /\ left' = N
Next == Submit \/ Work \/ Finish \/ Crash
Spec == Init /\ [][Next]_vars /\ WF_vars(Work) /\ SF_vars(Finish) /\ <>[][~Crash]_vars
Scope == N \in Nat
Shapes == phase \in {"idle", "queued", "running"} /\ left \in 0..N
Inductive == Shapes
Safety == Shapes
Ends == Spec => (phase = "queued" ~> phase = "idle")
Liveness == Ends
EndsWhile == phase # "idle"
EndsRank == left
EndsDueWork == ENABLED Work
EndsDueFinish == left = 0
EndsWitnessWork == [k |-> left]`

func TestEachFlawOfALivenessProofIsReported(t *testing.T) {
	t.Parallel()
	const while = `EndsWhile == phase # "idle"`
	for _, c := range []flaw{
		{"N \\in Nat", "N \\in 1..9", runner.Passed, "Work, Finish, once these stop: Crash"},
		{`(phase = "queued" ~> phase = "idle")`, `[]<>(phase = "idle")`, runner.Passed, "and Ends"},
		{"Liveness == Ends", "Liveness == Spec", runner.Passed, "it has no rank"},
		{while, "", runner.Failed, "Work leaves the premise of Ends without reaching the goal"},
		{while, while + " /\\ left < N", runner.Failed, "implies neither EndsWhile nor the goal"},
		{` /\ <>[][~Crash]_vars`, "", runner.Failed, "Crash raises EndsRank"},
		{"EndsRank == left", "EndsRank == left - 1", runner.Failed, "Work is due, but does not lower"},
		{"EndsDueFinish == left = 0", "", runner.Failed, "no fair action is due while Ends waits"},
		{"[k |-> left]", "[k |-> 0]", runner.Failed, "Work is due for Ends, but not enabled"},
		{`Submit \/ Work`, "Submit", runner.Failed, "the fair action Work has a step that Next lacks"},
		{"EndsRank == left", "EndsRank == <<left>>[N]", runner.Failed, "an expression of Ends has no"},
		{`~> phase = "idle"`, "~> left >= 0", runner.Failed, "vacuous: Ends never waits"},
		{`~> phase = "idle"`, `~> phase = "idle" \/ N < 900`, runner.Undecided, "Ends may be vacuous"},
	} {
		c.assertReported(t, c.text, job, Options{Size: 2})
	}
}

func TestAMalformedTheoremIsRefusedWithItsLine(t *testing.T) {
	t.Parallel()
	const rank = "EndsRank == left"
	assertRefused(t, job, [][3]string{
		{"Ends == Spec => ", "Ends == ", "M.tla:17: Ends assumes no fairness"},
		{`(phase = "queued" ~> phase = "idle")`, "[](left > 0)", "M.tla:17: Ends needs the form"},
		{"[][Next]_vars", "[][Submit]_vars", "M.tla:12: a theorem can assume only Init"},
		{"WF_vars(Work)", "WF_left(Work)", "M.tla:12: this subscript must have every variable"},
		{"~Crash", "~Next", "M.tla:12: only an action of Next can stop"},
		{"EndsDueWork", "EndsDueRest", `M.tla:21: EndsDueRest: Ends has no fair action "Rest"`},
		{rank, "EndsRank(p) == left", "M.tla:20: Ends needs a definition EndsRank, with a parameter"},
		{rank, "EndsRank == phase", "M.tla:20: a rank cannot have the type STRING"},
		{rank, `EndsRank == [k \in 0..left |-> 1]`, "M.tla:20: the domain of a function in a rank"},
		{rank, `EndsRank == {k \in Nat : k > left}`, "M.tla:20: this set may be infinite"},
		{rank, rank + "\nProofConstraint == left < 5", "M.tla:18: a proof with ProofConstraint"},
	})
}

// TLC gets a text without one assumption. That stands for a rule that proves too much.
func TestTLCObjectsToAFalseTheorem(t *testing.T) {
	t.Parallel()
	// The second counter makes the state space infinite, so TLC must search a part of the graph.
	endless := strings.NewReplacer(`N \in Nat`, "N = 2", "phase, left", "phase, left, jobs",
		`phase = "idle" /\ left = 0`, `phase = "idle" /\ left = 0 /\ jobs = 0`,
		`Submit ==`, `Submit == jobs' = jobs + 1 /\`, "\nWork ==", "\nWork == UNCHANGED jobs /\\",
		"\nFinish ==", "\nFinish == UNCHANGED jobs /\\", "Crash ==", `Crash == UNCHANGED jobs /\`,
		"\nShapes ==", "\nShapes == jobs \\in Nat /\\").Replace(job)
	m := parseFiles(t, moduleFiles(endless), "M")
	for dropped, want := range map[string]string{
		"\nSafety == Shapes":    "theorems on the first",
		` /\ SF_vars(Finish)`:   "stays in the last state forever",
		` /\ <>[][~Crash]_vars`: "and repeats forever",
	} {
		isSound := strings.Contains(dropped, "Safety")
		replacement := ""
		if isSound {
			replacement = dropped
		}
		got := confirmed(t, m, dropped, replacement)
		assert.Equal(t, isSound, got.Status == runner.Passed, got.Reason)
		assert.Equal(t, !isSound, got.Status == runner.Failed, got.Reason)
		assert.Contains(t, got.Detail, want)
	}
}

func TestAQuantifierOverNothingDoesNotFailATrueTheorem(t *testing.T) {
	t.Parallel()
	findTools(t)
	findSolver(t)
	files := sample(t, "Ticket")
	files = edited(t, files, "TicketProof.tla", "Served == Spec => NoStarvation", `Served ==
  \A S \in SUBSET Procs :
    (\A q \in S : WF_vars(Enter(q)) /\ WF_vars(Leave(q))) =>
      \A p \in Procs : (S = Procs /\ pc[p] = "waiting") ~> pc[p] = "inside"`)
	for _, hint := range []string{"Rank(", "DueEnter(", "DueLeave("} {
		files = edited(t, files, "TicketProof.tla", hint, hint+"S, ")
	}
	c := &runner.Check{Figures: runner.Figures{}}
	require.NoError(t, Check(t.Context(), files, "Ticket", Options{States: 20}, c))
	assert.Equal(t, runner.Passed, c.Status, c.Reason)
}
