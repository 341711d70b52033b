package prove

import (
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// firstViolated follows the shortest counterexample of a mutant's cfg through the translation. It
// returns the first conjunct of the invariant, or obligation of a theorem, that fails on the way.
// It returns "" if there is none, or if the counterexample goes beyond ProofConstraint.
func (in *cfgInterpreter) firstViolated(cfg spec.Cfg) string {
	outcome, err := check.Go(in.t.Context(), cfg, check.Options{Workers: 1})
	require.NoError(in.t, err)
	require.NotNil(in.t, outcome.Counterexample)
	edges, obligations := in.initialStates(), ruleObligations(in.system)
	for _, step := range outcome.Counterexample.Steps[1:] {
		var next []edge // One label can stand for several steps.
		for _, e := range edges {
			next = append(next, in.successors(e.to)...)
		}
		edges = slices.DeleteFunc(next, func(e edge) bool { return in.label(e) != step.Label })
		if len(edges) == 0 && in.module.definitions[defConstraint] != nil {
			return ""
		}
		require.NotEmpty(in.t, edges, "the translation lacks the step %s", step.Label)
		for _, e := range edges {
			if name := in.violated(e.to, defInductive); name != "" {
				return e.action + "/" + name
			}
			for _, o := range obligations {
				if o.failsIn(e.to) {
					return o.Name()
				}
			}
		}
	}
	return ""
}

// beyondTheProofs lists the mutants that the proofs need not refute.
var beyondTheProofs = map[string][]string{
	"VSR": {
		// They break liveness only, so VSRLiveProof must refute them.
		"narrow_repair", "commit_number_not_sent", "fill_is_duplicate", "join_is_silent",
		"prepare_ok_once", "repair_only_when_normal",
		// They need LazyLogView or two commit drivers, which Scope excludes.
		"ack_over_hole", "stall_is_pipeline", "walk_takes_pipeline",
		// Only a cfg of module Refinement shows it.
		"merge_resurrects",
	},
	"Membership": {
		// They break liveness only.
		"sleep_before_learner", "change_before_learners", "view_leaves_epoch",
		"removed_stays_silent", "removed_keeps_bodies", "join_without_entering",
		"laggard_never_joins", "no_op_skipped",
		// They break invariants that the proof does not state.
		"learner_confirms", "read_after_change", "no_op_over_hole", "opening_not_synced",
		"retire_at_commit", "retire_at_start", "fence_one_epoch",
	},
	"Merge": {
		// They make a view change or a repair wait.
		"adopted_never_nacks", "present_top_only", "no_last_resort", "merge_not_redone",
		"doubtful_not_repaired", "wiped_stays_silent",
		// They break invariants that the proof does not state.
		"keep_superseded", "start_before_repair", "displaced_is_stored",
		// Their cfgs have gaps, or exceed the limit on faults.
		"detached_ignored", "detached_of_any_view", "canonical_below_commit", "drop_below_commit",
		"redo_forgets_fetched",
		// Its cfg exceeds the limit too, so another test has the solver refute it.
		"abstains_early",
	},
}

// A reachable state that violates the invariant refutes the proof without any help from the solver.
func TestTheInvariantFailsOnTheCounterexampleOfEachMutant(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	manifest, err := spec.Read()
	require.NoError(t, err)
	for _, module := range []string{"Membership", "Merge", "Paper", "VSR"} {
		mutants, err := spec.Mutants(module)
		require.NoError(t, err)
		for _, mutant := range mutants {
			if slices.Contains(beyondTheProofs[module], mutant.Name) {
				continue
			}
			t.Run(module+"/"+mutant.Name, func(t *testing.T) {
				t.Parallel()
				refutes := func(cfg spec.Cfg) bool {
					if cfg.Module != module || cfg.Mutant != mutant.Name || len(cfg.Config.Properties) > 0 {
						return false
					}
					in := interpret(t, proofOf(t, module), cfg)
					return in != nil && in.firstViolated(cfg) != ""
				}
				assert.True(t, slices.ContainsFunc(manifest.Cfgs, refutes), "no cfg in Scope refutes it")
			})
		}
	}
}

// Each state on the way is reachable, so no better invariant could save the proof's hints.
func TestAReachableStateRefutesEachLivenessMutantOfVSR(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	for _, c := range [][3]string{
		{"VSRLive", "narrow_repair", "LiveRepair/Executes:enabled"},
		{"VSRLive", "fill_is_duplicate", "LiveRepair/Executes:enabled"},
		{"VSRLive", "commit_number_not_sent", "PrimaryCommit/CommitsSent"},
		{"VSRLive", "prepare_ok_once", "ReceiveStartView/AcksSent"},
		{"VSRLive", "same_view_sv", "ReceiveStartView/Executes:rank"},
		{"VSRLive", "join_is_silent", "ReceiveStartViewChange/ChangesSent"},
		{"VSRLive", "repair_only_when_normal", "LiveRepair/Starts:enabled"},
		{"CommitWalk", "stall_is_pipeline", "StallTruncate/Walks:stays"},
	} {
		t.Run(c[1], func(t *testing.T) {
			t.Parallel()
			cfg, err := spec.Lookup("bug-" + c[1])
			require.NoError(t, err)
			in := interpret(t, proofOf(t, c[0]), cfg)
			require.NotNil(t, in, "the cfg is outside Scope")
			assert.Equal(t, c[2], in.firstViolated(cfg))
		})
	}
}

func TestTheSolverRefutesEachMutantOfFailover(t *testing.T) {
	t.Parallel()
	refuted := map[string]string{
		"leaves_alone": "Leave/Capped", "counts_any_grant": "Inductive/TurnLasts",
		"stalled_primary_beats": "Inductive/ViewZeroEnds", "commit_withheld": "Inductive/ViewZeroEnds",
		"refuses_later_view": "Inductive/SplitViewEnds", "no_relay": "Inductive/Close",
	}
	mutants, err := spec.Mutants("Failover")
	require.NoError(t, err)
	for _, mutant := range mutants {
		t.Run(mutant.Name, func(t *testing.T) {
			t.Parallel()
			got, err := verdict(t, proofOf(t, "Failover"), Options{
				Bugs: []string{mutant.Name}, Only: regexp.MustCompile("^" + refuted[mutant.Name] + "$"),
				Limit: DefaultLimit / 20,
			})
			require.NoError(t, err)
			assert.Equal(t, runner.Failed, got.Status, got.Reason)
		})
	}
}

func TestTheSolverRefutesAnEarlyAbstention(t *testing.T) {
	t.Parallel()
	got, err := verdict(t, proofOf(t, "Merge"), Options{
		Bugs: []string{"abstains_early"}, Only: regexp.MustCompile("^Abstain/VotesAreCopies$"),
	})
	require.NoError(t, err)
	assert.Equal(t, "Abstain does not keep VotesAreCopies", got.Reason)
}

// A majority is the view-change quorum of up to six replicas, so no cfg can tell the two apart. Of
// seven replicas, three can commit an op that the other four have never seen.
func TestOnlyTheProofCatchesAMajorityAsViewChangeQuorum(t *testing.T) {
	t.Parallel()
	files := edited(t, proofFiles(t, "VSR"), "Replica.tla",
		"ELSE Rules!ViewChangeQuorum(N)", `ELSE N \div 2 + 1`)
	quorumsMeet := Options{Only: regexp.MustCompile("^Inductive/QuorumsMeet$")}
	r, err := Prove(t.Context(), findSolver(t), parseFiles(t, files, "VSRProof"), quorumsMeet)
	require.NoError(t, err)
	require.Len(t, r.Open, 1)
	assert.Contains(t, r.Open[0].Counterexample, `/\ N = 7`)

	same := moduleFiles(`R == INSTANCE MergeVote WITH N <- 1, Policy <- "persisted", Bugs <- {}
		Holds == \A n \in 1..6 : R!ViewChangeQuorum(n) = n \div 2 + 1` + oneState)
	same["MergeVote.tla"] = files["MergeVote.tla"]
	assert.True(t, holdsInTLC(t, same))
}
