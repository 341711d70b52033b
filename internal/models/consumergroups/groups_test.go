package consumergroups_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/models/consumergroups"
	"github.com/viewstamp/viewstamp/internal/models/modeltest"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

type config = consumergroups.Config

// The bounds of the cfgs members-*, by what is behind the hyphen.
var bounds = map[string]config{
	"": {
		N: 2, Clients: 2, Capacity: 2, Partitions: 2, MaxOp: 4, MaxRestart: 1, Logouts: true,
	},
	"evict":  {N: 2, Clients: 2, Capacity: 1, Partitions: 2, MaxOp: 4, MaxRestart: 1},
	"change": {N: 2, Clients: 2, Capacity: 2, Partitions: 1, MaxPartitions: 3, MaxOp: 4},
}

func TestCleanBoundsHaveTheStatesThatTLCFinds(t *testing.T) {
	t.Parallel()
	for bound, want := range map[string]struct{ distinct, depth int }{
		"":       {106617, 16},
		"evict":  {55881, 16},
		"change": {39595, 13},
	} {
		t.Run("members-"+bound, func(t *testing.T) {
			t.Parallel()
			modeltest.Clean(t, consumergroups.Model(bounds[bound]), want.distinct, want.depth)
		})
	}
}

// Each mutant is caught by the property of its comment, in as many states as TLC needs.
func TestEachMutantIsCaught(t *testing.T) {
	t.Parallel()
	one := func(ops, restarts int, logouts bool) config {
		return config{
			N: 1, Clients: 1, Capacity: 1, Partitions: 1, MaxOp: ops, MaxRestart: restarts,
			Logouts: logouts,
		}
	}
	two := func(capacity, ops, restarts int) config {
		return config{
			N: 1, Clients: 2, Capacity: capacity, Partitions: 1, MaxOp: ops, MaxRestart: restarts,
		}
	}
	parts := func(partitions, most, ops int) config {
		c := one(ops, 0, false)
		c.Partitions, c.MaxPartitions = partitions, most
		return c
	}
	handover := config{N: 1, Clients: 2, Capacity: 2, Partitions: 2, MaxOp: 5, Handovers: true}
	sticky := config{N: 1, Clients: 2, Capacity: 2, Partitions: 3, MaxOp: 4, Sticky: true}
	absences := parts(1, 2, 4)
	absences.Sticky, absences.Absences = true, true
	caught := map[consumergroups.Bug]bool{}
	for _, tc := range []struct {
		bug      consumergroups.Bug
		bound    config
		property string
		states   int
	}{
		{"share_counts_departed", parts(2, 0, 4), "OneReader", 9},
		{"joins_twice", one(3, 0, false), "MemberOnce", 7},
		{"id_is_place", one(4, 0, false), "IDsOnce", 9},
		{"join_keeps_generation", one(2, 0, false), "GenerationTells", 5},
		{"leave_keeps_generation", one(3, 0, false), "GenerationTells", 7},
		{"end_keeps_generation", one(3, 0, true), "GenerationTells", 7},
		{"change_keeps_generation", parts(1, 2, 3), "GenerationTells", 7},
		{"generation_is_size", one(3, 0, false), "GenerationRises", 7},
		{"eviction_keeps_member", two(1, 3, 0), "MembersLive", 7},
		{"logout_keeps_member", one(3, 0, true), "MembersLive", 7},
		{"rebind_ends_membership", one(3, 0, false), "EndsForAReason", 7},
		{"logout_of_older_session", one(4, 0, true), "EndsForAReason", 9},
		{"join_without_session", one(3, 0, true), "MembersLive", 7},
		{"members_unknown_at_boot", one(3, 1, true), "MembersLive", 9},
		{"generation_not_in_checkpoint", one(2, 1, false), "GroupsEqual", 7},
		{"order_not_in_checkpoint", two(2, 4, 1), "GroupsEqual", 11},
		{"partition_moves_at_once", handover, "HandoverAfterCommit", 11},
		{"release_before_commit", handover, "HandoverAfterCommit", 13},
		{"old_owner_polls", handover, "HandoverAfterCommit", 13},
		{"departed_keeps_handover", handover, "HandoverFromMember", 7},
		{"newest_gets_most", sticky, "FewestMoves", 9},
		{"absent_gets_partitions", absences, "FewestMoves", 9},
	} {
		caught[tc.bug] = true
		t.Run(string(tc.bug)+" breaks "+tc.property, func(t *testing.T) {
			t.Parallel()
			clean := modeltest.Check(t, consumergroups.Model(tc.bound))
			require.Nil(t, clean.Violation, "without the mutant")
			tc.bound.Bugs = []consumergroups.Bug{tc.bug}
			modeltest.Caught(t, consumergroups.Model(tc.bound), tc.property, tc.states)
		})
	}
	assert.Len(t, caught, len(consumergroups.Bugs()))
}

// A member whose session is evicted leaves, and its partitions are another's.
func TestAnEvictedMemberLeaves(t *testing.T) {
	t.Parallel()
	m := consumergroups.Model(config{
		N: 1, Clients: 2, Capacity: 1, Partitions: 3, MaxOp: 4, MaxRestart: 1,
	})
	s := modeltest.Walk(t, m, "CommitMessage(register,1,0)", "CommitMessage(join,1,1)", "Execute(0)",
		"Execute(0)", "CheckpointGroup", "RestartReplica", "CommitMessage(register,2,0)",
		"CommitMessage(join,2,3)", "Execute(0)", "Execute(0)")
	lines := strings.Join(m.Format(s), "\n")
	assert.Contains(t, lines, "r0 = op=4 sessions={2:3@4} members=<2#2{1,2,3}> generation=3")
	assert.Contains(t, lines, "log = <register client 1, join client 1 session 1, ")
}

func TestEveryStepHasItsCallAndItsLabel(t *testing.T) {
	t.Parallel()
	c := config{
		N: 2, Clients: 2, Capacity: 1, Partitions: 1, MaxPartitions: 2, MaxOp: 3, MaxRestart: 1,
		Logouts: true,
	}
	m := consumergroups.Model(c)
	taken := modeltest.Labels(t, m, consumergroups.ActionCalls(c))
	h := config{N: 1, Clients: 1, Capacity: 1, Partitions: 1, MaxOp: 2, Handovers: true}
	maps.Copy(taken, modeltest.Labels(t, consumergroups.Model(h), consumergroups.ActionCalls(h)))
	modeltest.AllTaken(t, taken, consumergroups.ActionKinds())
	modeltest.Texts(t, m)
	assert.Contains(t, consumergroups.ActionCalls(c), scaffold.ActionCall{
		Operator: "CommitMessage_join_1_2", Call: `CommitMessage(Message("join",1,2))`,
		Label: "CommitMessage(join,1,2)",
	})
}

func TestConfigSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	modeltest.Refuses(t, bounds[""], consumergroups.Model, consumergroups.ActionCalls,
		map[string]func(*config){
			"N is 0, expected 1 to 3":          func(c *config) { c.N = 0 },
			"MaxOp is 7, expected 0 to 6":      func(c *config) { c.MaxOp = 7 },
			"Capacity is 0, expected 1 to 3":   func(c *config) { c.Capacity = 0 },
			"Partitions is 5, expected 0 to 4": func(c *config) { c.Partitions = 5 },
			`bug "typo"`:                       func(c *config) { c.Bugs = []consumergroups.Bug{"typo"} },
		})
	assert.Equal(t, "ActionKind(99)", consumergroups.ActionKind(99).String())
	assert.Equal(t, "Kind(99)", consumergroups.Kind(99).String())
}
