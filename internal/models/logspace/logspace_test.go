package logspace_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/models/logspace"
	"github.com/viewstamp/viewstamp/internal/models/modeltest"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

type (
	state  = logspace.State
	action = logspace.Action
	config = logspace.Config
)

// The bounds of the cfgs space-*, by what is behind the hyphen.
var bounds = map[string]config{
	"":     {Groups: 1, MaxOp: 6, Room: 2, Files: 2, Every: 2, Half: 4, Queue: 2, MaxFail: 1},
	"due":  {Groups: 1, MaxOp: 4, Room: 3, Files: 3, Every: 1, Half: 1, Queue: 1, MaxFail: 1},
	"idle": {Groups: 2, MaxOp: 1, OtherOp: 3, Room: 3, Files: 2, Every: 1, Half: 1, Queue: 1},
	"cut":  {Groups: 2, MaxOp: 3, OtherOp: 1, Cut: 1, Room: 2, Files: 3, Every: 1, Half: 1, Queue: 1},
	"awaited": {
		Groups: 2, MaxOp: 3, OtherOp: 1, Room: 2, Files: 2, Every: 2, Half: 3, Queue: 1,
	},
	"graph-late": {
		Groups: 2, MaxOp: 1, OtherOp: 1, Creation: 1, Room: 1, Files: 2, Every: 1, Half: 3, Queue: 1,
		MaxBoot: 2,
	},
	"gone": {
		Groups: 2, MaxOp: 3, OtherOp: 1, Removal: 1, Room: 3, Files: 2, Every: 1, Half: 1, Queue: 1,
	},
}

// one has a log that a single group fills, before a checkpoint is due by the number of ops.
func one(ops int) config {
	return config{Groups: 1, MaxOp: ops, Room: 2, Files: 2, Every: 3, Half: 3, Queue: 1}
}

func live(t *testing.T, c config) *explore.Liveness[state, action] {
	t.Helper()
	found, err := explore.CheckLiveness(context.Background(), logspace.Model(c),
		logspace.Fairness(c), logspace.Progress(c), 0)
	require.NoError(t, err)
	return found
}

func TestCleanBoundsHaveTheStatesThatTLCFinds(t *testing.T) {
	t.Parallel()
	for bound, want := range map[string]struct{ distinct, depth int }{
		"": {8506, 31}, "due": {1505, 22}, "idle": {25829, 28}, "gone": {3477, 22},
		"cut": {6689, 23}, "awaited": {28516, 30},
	} {
		t.Run("space-"+bound, func(t *testing.T) {
			t.Parallel()
			result := modeltest.Holds(t, logspace.Model(bounds[bound])) // Some bounds have no goals.
			assert.Equal(t, want.distinct, result.Distinct)
			assert.Equal(t, want.depth, result.Depth)
			found := live(t, bounds[bound])
			assert.Nil(t, found.Violation)
			assert.Positive(t, found.Pending)
		})
	}
}

// Each mutant is caught by the property of its comment, in as many states as its cfg says.
func TestEachMutantOfTheLogSpaceIsCaught(t *testing.T) {
	t.Parallel()
	fails := one(3)
	fails.Every, fails.Half, fails.MaxFail = 1, 1, 1
	early := one(2)
	early.Every, early.Half = 1, 1
	flushes := one(5)
	flushes.Every, flushes.Half = 2, 2
	leaves := bounds["idle"]
	leaves.OtherOp, leaves.Removal = 2, 1
	keeper := leaves
	keeper.MaxOp, keeper.OtherOp, keeper.Every, keeper.Half = 2, 3, 3, 3
	dense := bounds["cut"]
	dense.MaxOp, dense.Every, dense.Half = 4, 4, 4
	caught := map[logspace.Bug]bool{}
	for _, tc := range []struct {
		bug      logspace.Bug
		bound    config
		property string
		states   int
	}{
		{"due_only_when_executed", fails, "Progress", 7},
		{"asks_at_flushes_only", flushes, "Progress", 16},
		{"asks_at_files_only", one(4), "Progress", 12},
		{"state_not_repeated", bounds["idle"], "Progress", 14},
		{"no_reserve_for_state", one(4), "Progress", 10},
		{"ops_in_reserve", one(5), "ReserveKept", 11},
		{"nothing_moved", bounds["cut"], "Progress", 13},
		{"moves_only_in_reserve", bounds["cut"], "Progress", 13},
		{"asks_oldest_only", dense, "Progress", 14},
		{"awaited_state_refused", bounds["awaited"], "Progress", 13},
		{"wait_counts_ops", fails, "Progress", 6},
		{"released_before_state_record", early, "LogKnown", 6},
		{"unhosted_asks_nobody", bounds["graph-late"], "Progress", 8},
		{"gone_group_kept", bounds["gone"], "Progress", 13},
		{"gone_asks_nobody", keeper, "Progress", 20},
		{"gone_too_early", leaves, "BodiesStay", 8},
	} {
		caught[tc.bug] = true
		t.Run(string(tc.bug)+" breaks "+tc.property, func(t *testing.T) {
			t.Parallel()
			require.Nil(t, live(t, tc.bound).Violation, "without the mutant")
			tc.bound.Bugs = []logspace.Bug{tc.bug}
			if tc.property == "Progress" {
				v := live(t, tc.bound).Violation
				require.NotNil(t, v, "the mutant survived")
				assert.Len(t, v.Path, tc.states)
				return
			}
			modeltest.Caught(t, logspace.Model(tc.bound), tc.property, tc.states)
		})
	}
	assert.Len(t, caught, len(logspace.Bugs()))
}

// What never commits and the state records must leave a quarter of all files but one, or moving
// them gains too little and the log may be full for good.
func TestALogCanBeTooSmallForWhatNeverCommits(t *testing.T) {
	t.Parallel()
	c := bounds["cut"]
	c.Files--
	assert.NotNil(t, live(t, c).Violation)
}

func TestEveryStepHasItsCallAndItsLabel(t *testing.T) {
	t.Parallel()
	c := bounds[""]
	c.MaxOp, c.MaxBoot = 5, 1
	m := logspace.Model(c)
	modeltest.AllTaken(t, modeltest.Labels(t, m, logspace.ActionCalls(c)), logspace.ActionKinds())
	modeltest.Texts(t, m)
	assert.Contains(t, logspace.ActionCalls(c), scaffold.ActionCall{
		Operator: "Execute_1", Call: "Execute(1)", Label: "Execute(1)",
	})
}

func TestConfigSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	modeltest.Refuses(t, bounds[""], logspace.Model, logspace.ActionCalls, map[string]func(*config){
		"Groups is 0, expected 1 to 2": func(c *config) { c.Groups = 0 },
		"MaxOp is 10, expected 0 to 9": func(c *config) { c.MaxOp = 10 },
		"Files is 1, expected 2 to 4":  func(c *config) { c.Files = 1 },
		"Every is 5, expected 1 to 4":  func(c *config) { c.Every = 5 },
		"Removal is 1 with one group":  func(c *config) { c.Removal = 1 },
		`bug "typo"`:                   func(c *config) { c.Bugs = []logspace.Bug{"typo"} },
	})
	assert.Equal(t, "ActionKind(99)", logspace.ActionKind(99).String())
}
