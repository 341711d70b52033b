package retention_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/models/modeltest"
	"github.com/viewstamp/viewstamp/internal/models/retention"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

type config = retention.Config

var (
	retain   = []retention.Kind{retention.Retain}
	truncate = []retention.Kind{retention.Truncate}
	purge    = []retention.Kind{retention.Purge}
	store    = []retention.Kind{retention.Store}
	advance  = []retention.Kind{retention.Advance}
)

// The bounds of the cfgs retention-*, by what is behind the hyphen.
var bounds = map[string]config{
	"": {
		N: 2, Segment: 2, Kinds: []retention.Kind{retention.Retain, retention.Purge}, Age: 2,
		MaxOp: 4, MaxPurge: 1, MaxRestart: 1,
	},
	"size": {N: 2, Segment: 2, Kinds: retain, Size: 1, MaxOp: 6, MaxRestart: 1},
	"hold": {
		N: 2, Segment: 1, Kinds: []retention.Kind{retention.Retain, retention.Store}, Size: 1,
		Hold: true, Consumers: 1, MaxOp: 4,
	},
	"truncate": {
		N: 2, Segment: 1, Kinds: []retention.Kind{retention.Truncate, retention.Purge},
		MaxOp: 4, MaxPurge: 2,
	},
	"poll": {
		N: 2, Segment: 1, Kinds: []retention.Kind{retention.Retain, retention.Purge}, Size: 1,
		MaxOp: 4, MaxPurge: 1, Polls: true,
	},
	"restarts": {
		N: 1, Segment: 2, Kinds: []retention.Kind{retention.Retain, retention.Purge}, Age: 2,
		MaxOp: 5, MaxPurge: 2, MaxRestart: 2,
	},
}

func TestCleanBoundsHaveTheStatesThatTLCFinds(t *testing.T) {
	t.Parallel()
	for bound, want := range map[string]struct{ distinct, transitions, depth int }{
		"":         {38022, 122092, 18},
		"hold":     {8057, 20158, 15},
		"truncate": {9367, 22479, 15},
		"size":     {153398, 558210, 27},
	} {
		t.Run("retention-"+bound, func(t *testing.T) {
			t.Parallel()
			result := modeltest.Clean(t, retention.Model(bounds[bound]), want.distinct, want.depth)
			assert.Equal(t, want.transitions, result.Transitions)
		})
	}
}

// Each mutant is caught by the property of its comment, in as many states as TLC needs.
func TestEachMutantIsCaught(t *testing.T) {
	t.Parallel()
	caught := map[retention.Bug]bool{}
	for _, tc := range []struct {
		bug      retention.Bug
		bound    config
		property string
		states   int
	}{
		{
			"age_by_own_clock",
			config{N: 2, Kinds: retain, Age: 3, MaxOp: 3},
			"MachinesEqual", 10,
		},
		{
			"retains_by_files",
			config{N: 2, Kinds: retain, Size: 1, MaxOp: 3},
			"MachinesEqual", 10,
		},
		{"retain_drops_last", config{Kinds: retain, Age: 1, MaxOp: 2}, "NewestStays", 5},
		{"hold_ignored", config{
			Kinds: append(retain, store...), Size: 1, Hold: true, Consumers: 1, MaxOp: 5,
		}, "UnreadStays", 11},
		{
			"drops_into_share",
			config{Segment: 2, Kinds: retain, Size: 2, Fills: true, MaxOp: 4},
			"DroppedAsAsked", 9,
		},
		{"truncate_drops_oldest", config{Kinds: truncate, MaxOp: 5}, "DroppedAsAsked", 11},
		{
			"purge_each_time",
			config{Kinds: purge, MaxOp: 3, MaxPurge: 1},
			"DroppedAsAsked", 7,
		},
		{
			"purge_restarts_offsets",
			config{Kinds: purge, MaxOp: 3, MaxPurge: 1},
			"OffsetsDense", 7,
		},
		{"purge_forgets_stored", config{
			Kinds: append(purge, advance...), Consumers: 1, MaxOp: 3, MaxPurge: 1,
		}, "AdvanceKept", 7},
		{"store_unchecked", config{Kinds: store, Consumers: 1, MaxOp: 1}, "StoredReal", 3},
		{
			"advance_lowers",
			config{Kinds: advance, Consumers: 1, MaxOp: 4},
			"AdvanceKept", 9,
		},
		{
			"generation_not_in_checkpoint",
			config{Kinds: purge, MaxOp: 1, MaxPurge: 1, MaxRestart: 1},
			"MachinesEqual", 6,
		},
		{
			"stored_not_in_checkpoint",
			config{Kinds: store, Consumers: 1, MaxOp: 2, MaxRestart: 1},
			"MachinesEqual", 8,
		},
		{
			"trim_before_pairing",
			config{Kinds: purge, MaxOp: 3, MaxPurge: 1, MaxRestart: 2},
			"NoneMissing", 9,
		},
		{
			"start_inside_segment",
			config{Segment: 2, Kinds: purge, MaxOp: 3, MaxPurge: 1},
			"FilesAsCounted", 9,
		},
		{
			"poll_below_start",
			config{Kinds: purge, MaxOp: 2, MaxPurge: 1, Polls: true},
			"PollRight", 7,
		},
		{
			"poll_waits_below_start",
			config{Kinds: purge, MaxOp: 3, MaxPurge: 1, Polls: true},
			"PollRight", 8,
		},
	} {
		caught[tc.bug] = true
		t.Run(string(tc.bug)+" breaks "+tc.property, func(t *testing.T) {
			t.Parallel()
			tc.bound.N, tc.bound.Segment = max(tc.bound.N, 1), max(tc.bound.Segment, 1)
			require.Nil(t, modeltest.Check(t, retention.Model(tc.bound)).Violation, "without the mutant")
			tc.bound.Bugs = []retention.Bug{tc.bug}
			modeltest.Caught(t, retention.Model(tc.bound), tc.property, tc.states)
		})
	}
	assert.Len(t, caught, len(retention.Bugs()))
}

// A purge that comes twice drops what was there at the first, and consumers go on behind it.
func TestAPurgeIsOnceInItsGeneration(t *testing.T) {
	t.Parallel()
	m := retention.Model(config{
		N: 1, Segment: 2, Kinds: append(purge, advance...), Consumers: 1, MaxOp: 5, MaxPurge: 1,
	})
	s := modeltest.Walk(t, m, "CommitOp(send,0,0)", "CommitOp(advance,1,0)", "CommitOp(purge,0,1)",
		"CommitOp(send,0,0)", "CommitOp(purge,0,1)", "Execute(0)", "Execute(0)", "Materialise",
		"Execute(0)", "Execute(0)", "Execute(0)", "Materialise")
	lines := strings.Join(m.Format(s), "\n")
	assert.Contains(t, lines, "r0 = op=5 start=1 next=2 <1..1@4> stored=[1] generation=1")
	assert.Contains(t, lines, "files = <0..0 1..1> filed=2")
	assert.Contains(t, lines, "log = <send, advance consumer 1 offset 0, purge 1, send, purge 1>")
}

func TestEveryStepHasItsCallAndItsLabel(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	c := config{
		N: 2, Segment: 1, Age: 1, Consumers: 1, MaxOp: 3, MaxPurge: 1, MaxRestart: 1, Polls: true,
		Kinds: slices.Concat(retain, truncate, purge, store, advance),
	}
	m := retention.Model(c)
	modeltest.AllTaken(t, modeltest.Labels(t, m, retention.ActionCalls(c)), retention.ActionKinds())
	modeltest.Texts(t, m)
	assert.Contains(t, retention.ActionCalls(c), scaffold.ActionCall{
		Operator: "CommitOp_purge_0_1", Call: `CommitOp(Op("purge",0,1))`,
		Label: "CommitOp(purge,0,1)",
	})
}

func TestConfigSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	modeltest.Refuses(t, bounds[""], retention.Model, retention.ActionCalls, map[string]func(*config){
		"N is 0, expected 1 to 3":         func(c *config) { c.N = 0 },
		"MaxOp is 8, expected 0 to 7":     func(c *config) { c.MaxOp = 8 },
		"op of kind 1":                    func(c *config) { c.Kinds = []retention.Kind{retention.Send} },
		`bug "typo"`:                      func(c *config) { c.Bugs = []retention.Bug{"typo"} },
		"Segment is 0, expected 1 to 3":   func(c *config) { c.Segment = 0 },
		"Consumers is 3, expected 0 to 2": func(c *config) { c.Consumers = 3 },
	})
	assert.Equal(t, "ActionKind(99)", retention.ActionKind(99).String())
	assert.Equal(t, "Kind(99)", retention.Kind(99).String())
	_, err := retention.ParseKind("send")
	require.ErrorContains(t, err, `op "send", expected one of [retain `)
}
