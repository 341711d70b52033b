package journal_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/models/journal"
	"github.com/viewstamp/viewstamp/internal/models/modeltest"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// groupsCfg is a bound: the constants in the order of the module, but for Bugs.
func groupsCfg(groups, op, view, batch, slots, crash, rot int, bugs ...journal.Bug,
) journal.GroupsConfig {
	return journal.GroupsConfig{
		Groups: groups, MaxOp: op, MaxView: view, MaxBatch: batch, Slots: slots,
		MaxCrash: crash, MaxRot: rot, Bugs: bugs,
	}
}

// Figures of TLC for spec/JournalGroups.tla, where a cfg has that bound; the last three
// have none, and show that the rules hold after more crashes and more rot.
func TestJournalGroupsIsAsLargeAsTLCSays(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		config        journal.GroupsConfig
		states, depth int
	}{
		"groups":            {groupsCfg(2, 1, 1, 7, 6, 1, 1), 73_714, 24},
		"groups-ring":       {groupsCfg(1, 2, 2, 8, 5, 2, 1), 89_798, 32},
		"groups-graph-two":  {groupsCfg(2, 1, 1, 3, 6, 1, 1), 2_078, 14},
		"groups-graph-ring": {groupsCfg(1, 2, 2, 5, 5, 1, 0), 2_767, 20},
		"two rots":          {groupsCfg(1, 1, 1, 5, 5, 2, 2), 8_714, 22},
		"three crashes":     {groupsCfg(1, 1, 1, 7, 5, 3, 2), 32_593, 29},
		"no room at all":    {groupsCfg(2, 1, 1, 5, 5, 1, 1), 360, 12},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			result := modeltest.Holds(t, journal.Groups(tc.config))
			assert.Equal(t, tc.states, result.Distinct)
			assert.Equal(t, tc.depth, result.Depth)
		})
	}
}

// Each mutant breaks the invariant that its comment names, that one alone being checked;
// lengths count states and are TLC's with one worker.
func TestEachGroupsMutantIsCaught(t *testing.T) {
	t.Parallel()
	two, ring := groupsCfg(2, 1, 1, 4, 6, 1, 0), groupsCfg(1, 2, 2, 5, 5, 1, 0)
	rot, twice := groupsCfg(2, 1, 1, 3, 6, 1, 1), groupsCfg(2, 1, 1, 3, 6, 2, 1)
	caught := map[journal.Bug]bool{}
	for _, tc := range []struct {
		bug      journal.Bug
		config   journal.GroupsConfig
		property string
		states   int
	}{
		{"checkpoint_drops_other_state", two, "CrashAlone", 13},
		{"doubt_for_one_group_only", rot, "NackSafe", 7},
		{"full_is_acknowledged", two, "AckedSurvives", 4},
		{"move_verbatim", ring, "NackSafe", 11},
		{"no_first_states", twice, "NackSafe", 10},
		{"no_reserved_slot", two, "NoStall", 5},
		{"no_slot_for_boot", groupsCfg(2, 1, 1, 5, 5, 1, 1), "NoStall", 12},
		{"no_slot_for_moving", two, "NoStall", 5},
		{"release_by_lowest_of_one_group", two, "AckedSurvives", 12},
		{"release_unsynced_copy", ring, "AckedSurvives", 11},
		{"superblock_before_other_sync", rot, "CrashAlone", 6},
		{"superblock_of_one_group", rot, "ViewKept", 11},
	} {
		caught[tc.bug] = true
		t.Run(string(tc.bug), func(t *testing.T) {
			t.Parallel()
			tc.config.Bugs = []journal.Bug{tc.bug}
			modeltest.Caught(t, journal.Groups(tc.config), tc.property, tc.states)
		})
	}
	for _, bug := range journal.GroupsBugs() {
		assert.True(t, caught[bug], "%s has no row", bug)
	}
}

func TestEveryGroupsStepHasItsCallAndItsLabel(t *testing.T) {
	t.Parallel()
	c := groupsCfg(2, 1, 1, 3, 6, 1, 1)
	calls := journal.GroupsActions(c)
	modeltest.Labels(t, journal.Groups(c), calls)
	for _, want := range []scaffold.ActionCall{
		{Operator: "Boot_", Call: "Boot", Label: "Boot"},
		{Operator: "Crash_2_T", Call: "Crash(2, TRUE)", Label: "Crash(2,T)"},
		{Operator: "TakeSnapshot_2_1", Call: "TakeSnapshot(2, 1)", Label: "TakeSnapshot(2,1)"},
		{Operator: "Adopt_1", Call: "Adopt(1)", Label: "Adopt(1)"},
		{Operator: "Rot_3", Call: "Rot(3)", Label: "Rot(3)"},
	} {
		assert.Contains(t, calls, want)
	}
}

func TestGroupsKeyAndCanonicalTextTellTheSameStatesApart(t *testing.T) {
	t.Parallel()
	for _, c := range []journal.GroupsConfig{
		groupsCfg(2, 1, 1, 3, 6, 2, 1), groupsCfg(1, 2, 2, 5, 5, 1, 0, "move_verbatim"),
	} {
		assert.Greater(t, modeltest.Texts(t, journal.Groups(c)), 1_000)
	}
}

// The last batch rots. It may have been of either group: both are in doubt, and the doubt
// outlives a crash that takes the batch which was to make it durable.
func TestRotDoesNotSayWhichGroupsItTook(t *testing.T) {
	t.Parallel()
	m := journal.Groups(groupsCfg(2, 1, 1, 4, 6, 2, 1))
	s := modeltest.Walk(t, m,
		"SayStates", "AppendPrepare(2)", "Sync", "Crash(2,F)", "Rot(2)", "Boot")
	lines := strings.Join(m.Format(s), "\n")
	assert.Contains(t, lines, "group 1 = log_view=0 head=0 in doubt;")
	assert.Contains(t, lines, "group 2 = log_view=0 head=0 in doubt;")
	assert.Contains(t, lines, "group 2 promised = log_view 0, ops {1}")
	assert.Contains(t, lines, "node = running base=1 written=1 synced=1 free=5 states unsaid")
	assert.Contains(t, lines, "slot 2 = batch 2 synced_through 0 [] unreadable")
	assert.Contains(t, string(m.Canonical(nil, s)), `"in_doubt":[1:T,2:T],`)
	assert.Contains(t, string(m.Canonical(nil, s)), `["bodies":{},"over":F,"sequence":1,`+
		`"states":{["group":1,"head":0,"in_doubt":F,"log_view":0],`+
		`["group":2,"head":0,"in_doubt":F,"log_view":0]},"synced_through":0,"whole":T]`)
	s = modeltest.WalkFrom(t, m, s, "SayStates", "Crash(1,F)", "Boot")
	assert.Equal(t, [journal.GroupsMax]bool{true, true}, s.InDoubt)
}

func TestGroupsConfigSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	type config = journal.GroupsConfig
	valid := groupsCfg(2, 1, 1, 3, 6, 1, 1)
	modeltest.Refuses(t, valid, journal.Groups, journal.GroupsActions, map[string]func(*config){
		"Groups is 0, expected 1 to 2": func(c *config) { c.Groups = 0 },
		"Slots is 7, expected 1 to 6":  func(c *config) { c.Slots = 7 },
		`unknown bug "typo"`:           func(c *config) { c.Bugs = []journal.Bug{"typo"} },
	})
	assert.Equal(t, "GroupsActionKind(99)", journal.GroupsActionKind(99).String())
}
