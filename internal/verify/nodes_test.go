package verify

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify/corpus"
)

// A recovering replica that takes an answer to an earlier probe does no harm that disks, clients
// or executions of a short run show (R4). The model shows it: it has no such step.
func TestTheModelSeesWhatNoOtherCheckOfWholeProcessesDoes(t *testing.T) {
	t.Parallel()
	options := nodes.Options{Core: vsr.DefectNoNonce, Judge: JudgeNodes}
	const knownToFail = 1 // After a change of the simulator, the search finds a later seed.
	for options.Seed = knownToFail; options.Seed <= 1000; options.Seed++ {
		judged, err := nodes.Run(options)
		require.NoError(t, err)
		if judged.Passed || judged.Failure.Kind != nodes.FailConform {
			continue
		}
		require.Contains(t, judged.Failure.Text, "no step of the model explains")
		unjudged := options
		unjudged.Judge = nil
		alone, err := nodes.Run(unjudged)
		require.NoError(t, err)
		if alone.Passed {
			return
		}
	}
	require.Fail(t, "no seed fails")
}

func TestWholeProcessesConformToTheModel(t *testing.T) {
	t.Parallel()
	longtest.Skip(t) // make verify runs such a sample too.
	checks := do(t, Nodes(1, 40, nodes.Options{Ticks: 600}, true, nil))
	require.Equal(t, []string{"sim/nodes", "sim/nodes-coverage"}, names(checks))
	require.Equal(t, runner.Passed, checks[0].Status, checks[0].Reason)
	require.Contains(t, checks[0].Detail, "WalkExecute=")
	require.NotContains(t, checks[0].Detail, "WalkExecute=0")
	require.Equal(t, "viewstamp sim nodes --seeds 1..40 --ticks 600", checks[0].Reproduce)
}

// A sound run is never called wrong: not for its checkpoints, not for what the model lacks, and not
// for a role, which only the logs of other systems name.
func TestTheTraceOfASoundRunOfWholeProcessesIsNotRejected(t *testing.T) {
	t.Parallel()
	calm := nodes.Options{Replicas: 3, Groups: 2, Calm: true, Ticks: 100}
	for name, tc := range map[string]struct {
		options   nodes.Options
		continues int
		want      runner.Status
	}{
		"without faults it is explained": {calm, 0, runner.Passed},
		"from its middle it is held":     {calm, 1, runner.Passed},
		"with a lost disk it is explained": {
			nodes.Options{Seed: 1, Replicas: 3, Only: []string{"wipe"}, Ticks: 400}, 0, runner.Passed,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			check := conformFile(t, recordNodes(t, tc.options, tc.continues))
			require.Equal(t, tc.want, check.Status, check.Reason)
		})
	}
}

func TestACorpusFailsIfItsSeedsNoLongerTakeTheirDisjuncts(t *testing.T) {
	t.Parallel()
	job := nodesCorpus()
	const seed = 23 // Its run is short.
	c := checkCorpus(t.Context(), job, corpus.Corpus{seed: {"Commit"}})
	require.Equal(t, runner.Passed, c.Status)
	c = checkCorpus(t.Context(), job, corpus.Corpus{seed: {"Commit", "Restart/lower_view"}})
	require.Equal(t, runner.Failed, c.Status)
	require.Contains(t, c.Reason, "no longer take Restart/lower_view")
}
