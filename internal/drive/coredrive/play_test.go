package coredrive

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/model/core"
)

func TestTheStoredRunsPass(t *testing.T) {
	t.Parallel()
	runs, err := StoredRuns()
	require.NoError(t, err)
	for _, stored := range runs {
		t.Run(stored.Name, func(t *testing.T) {
			t.Parallel()
			c, _, err := OfStored(stored).Check(t.Context())
			require.NoError(t, err)
			if c.Status != runner.Passed {
				t.Errorf("%s\n%s", c.Reason, c.Detail)
			}
		})
	}
}

func TestTheHostsFollowWalksThatTakeEachAction(t *testing.T) {
	t.Parallel()
	w := NewWalker(1)
	for range 1000 {
		if run, passed := w.Walk(); !passed {
			run = Shrink(run)
			t.Fatalf("%s\nStore this run in the folder runs:\n%s", Play(&run).Failure, &run)
		}
	}
	for kind, weight := range weights {
		assert.True(t, weight == 0 || w.Taken[core.Kind(kind)] > 0, "no host takes %s", core.Kind(kind))
	}
}

func TestOneSeedGivesTheSameWalksAndEachIsReadBack(t *testing.T) {
	t.Parallel()
	first, second := NewWalker(7), NewWalker(7)
	for range 30 {
		run, _ := first.Walk()
		again, _ := second.Walk()
		require.Equal(t, run.String(), again.String())
		parsed, err := Parse(run.String())
		require.NoError(t, err)
		require.Equal(t, run.String(), parsed.String())
		played, replayed := Play(&run), Play(parsed)
		require.Equal(t, played.Story(), replayed.Story())
	}
}

func TestADefectGivesAShortRunThatFailsOnlyWithIt(t *testing.T) {
	t.Parallel()
	w := NewWalker(1)
	w.Defect = "volatile_view"
	for range 1000 {
		if run, passed := w.Walk(); !passed {
			short := Shrink(run)
			assert.LessOrEqual(t, len(short.Steps), 5)
			assert.Regexp(t, `^at step \d, .*Core refuses r\d Restart: .*\(R1, `, Play(&short).Failure)
			short.Defect = ""
			assert.Empty(t, Play(&short).Failure)
			return
		}
	}
	t.Fatal("no walk shows the defect")
}

func TestARunOfWhichNoStepIsTakenIsUndecided(t *testing.T) {
	t.Parallel()
	run, err := Parse("run version=1 replicas=3\nLead r2\n")
	require.NoError(t, err)
	c, _, err := OfStored(Stored{run, "idle"}).Check(t.Context())
	require.NoError(t, err)
	assert.Equal(t, runner.Undecided, c.Status)
	assert.Contains(t, c.Detail, "Lead r2  (not taken)")
}

func TestARunWhoseFaultStrikesNothingIsUndecided(t *testing.T) {
	t.Parallel()
	const head = "run version=1 replicas=3\nRequest r0\nStoreAppend r0\n"
	for steps, want := range map[string]string{
		"Restart r0 corrupt_body=1@0":          "",
		"Restart r0 corrupt_body=9@0":          "step 3 strikes nothing, because r0 has no record",
		"Restart r1 corrupt_header=1@0":        "r1 has no record of op 1@0",
		"LoseBody r0 op=2@0":                   "r0 has no record of op 2@0",
		"Restart r0 power_loss=tail torn=2@0":  "r0 has no record of op 2@0",
		"Restart r0 corrupt_log_view=1":        "r0 has no state record of log view 1",
		"Restart r0 corrupt_snapshot":          "r0 has no snapshot",
		"Wipe r0\nRestart r0 corrupt_body=1@0": "r0 has an empty disk",
	} {
		run, err := Parse(head + steps)
		require.NoError(t, err)
		c, _, err := OfStored(Stored{run, "fault"}).Check(t.Context())
		require.NoError(t, err)
		assert.Equal(t, want != "", c.Status == runner.Undecided, steps)
		assert.Contains(t, c.Reason, want)
	}
}

func TestTheReplicasThatAreNotDownMustCommitAWrite(t *testing.T) {
	t.Parallel()
	for down, passes := range map[string]bool{"r0": true, "r2": true, "r1,r2": false} {
		text := "run version=2 replicas=3 down=" + down + "\nCommit r0\n"
		run, err := Parse(text)
		require.NoError(t, err)
		assert.Equal(t, text, run.String())
		assert.Equal(t, passes, Play(run).Failure == "", down)
	}
}

func TestAMistakeInARunIsNamedWithItsLine(t *testing.T) {
	t.Parallel()
	const head = "# A comment.\nrun version=1 replicas=3\n"
	tooLong := head + strings.Repeat("Commit r0\n", StepsMax+1)
	for text, want := range map[string]string{
		"":                                     "found no step",
		"Request r0":                           `line 1: found "Request r0", expected "run version=V`,
		"run version=3 replicas=3":             "with a V of 1 to 2",
		"run version=1 replicas=3 down=r1":     "write version=2",
		"run version=2 replicas=2 down=r0,r1":  "all replicas are down",
		"run version=2 replicas=3 down=r3":     "expected a replica from r0 to r2",
		"run version=1 replicas=8":             "expected replicas=2 to 7",
		"run version=1 replicas=3 voters=r1":   "the first voters must be",
		"run version=1 replicas=3 persisted":   "expected replicated, checkpoints",
		head + "Vote r0":                       "line 3: found \"Vote r0\", expected an action of Core",
		head + "Request r3":                    "expected a replica from r0 to r2",
		head + "Commit r0 op=1@0":              "the choices of Commit are []",
		head + "BeginAppend r1 op=1":           "expected an op and its view",
		head + "BeginViewChange r1 view=1.1":   "expected a view such as 2",
		head + "Restart r1 power_loss=all":     "expected one of nothing, sector, batch, tail",
		head + "Restart r1 corrupt_footer=1@0": "expected a part of a crash",
		head + "Restart r1 torn=1@0":           "add power_loss=PART",
		tooLong:                                "at most 1000 steps",
	} {
		_, err := Parse(text)
		assert.ErrorContains(t, err, want)
	}
}

func FuzzParseAndPlay(f *testing.F) {
	runs, err := StoredRuns()
	require.NoError(f, err)
	for _, stored := range runs {
		f.Add(stored.String())
	}
	f.Fuzz(func(t *testing.T, text string) {
		run, err := Parse(text)
		if err != nil {
			return
		}
		again, err := Parse(run.String())
		require.NoError(t, err)
		require.Equal(t, run.Steps, again.Steps)
		assert.NotContains(t, Play(run).Failure, "runtime error")
	})
}
