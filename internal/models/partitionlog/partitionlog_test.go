package partitionlog_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/models/modeltest"
	"github.com/viewstamp/viewstamp/internal/models/partitionlog"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

type (
	config = partitionlog.Config
	state  = partitionlog.State
	action = partitionlog.Action
	model  = explore.Model[state, action]
)

// both are a group of each policy, which share the WALs.
func both() []partitionlog.Policy {
	return []partitionlog.Policy{partitionlog.Persisted, partitionlog.Replicated}
}

// small is the bound of spec/cfg/PartitionLog/partition-clean.cfg: three replicas, one prepare.
func small(bugs ...partitionlog.Bug) partitionlog.Config {
	return partitionlog.Config{N: 3, MaxOp: 1, MaxCrash: 1, Policies: both(), Bugs: bugs}
}

// pair is the bound of spec/cfg/PartitionLog/partition-pair.cfg: two replicas, two prepares.
func pair(bugs ...partitionlog.Bug) partitionlog.Config {
	return partitionlog.Config{N: 2, MaxOp: 2, MaxCrash: 1, Policies: both(), Bugs: bugs}
}

// detach is the bound of spec/cfg/PartitionLog/partition-detach.cfg.
func detach(bugs ...partitionlog.Bug) partitionlog.Config {
	c := small(bugs...)
	c.Policies, c.Detaches = both()[1:], true
	return c
}

// twice is the bound of spec/cfg/PartitionLog/partition-twice.cfg.
func twice(bugs ...partitionlog.Bug) partitionlog.Config {
	c := small(bugs...)
	c.MaxCrash = 2
	return c
}

// Figures of TLC for spec/PartitionLog.tla, and the digests of the graphs that it wrote.
func TestPartitionLogHasTheGraphOfTheModule(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		config               partitionlog.Config
		states, edges, depth int
		digest               string
	}{
		"partition-clean": {
			small(), 3_587, 14_368, 13,
			"0a3ac672bd59d51bdfc2a9953ef872c3dc596fad433afb5d44f0a1e1f11e37ca",
		},
		"partition-pair": {
			pair(), 5_785, 12_933, 14,
			"6b06eda237010e11071e8c494cd0c0993e6f248ad65b2d3b1a1cc3b3fb1b6124",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			result := modeltest.Holds(t, partitionlog.PartitionLog(tc.config))
			assert.Equal(t, tc.states, result.Distinct)
			assert.Equal(t, tc.depth, result.Depth)
			for _, kind := range partitionlog.ActionKinds() {
				possible := kind != partitionlog.Detach || tc.config.Detaches
				assert.Equal(t, possible, result.Actions[kind.String()] > 0, "is %s taken", kind)
			}
			g := graph(t, tc.config)
			require.NoError(t, g.Validate())
			states, edges, _ := g.Counts()
			assert.Equal(t, tc.states, states)
			assert.Equal(t, tc.edges, edges)
			assert.Equal(t, tc.digest, g.Digest())
		})
	}
}

func TestPartitionLogHoldsAtOtherBounds(t *testing.T) {
	t.Parallel()
	persisted, replicated := both()[:1], both()[1:]
	for name, c := range map[string]partitionlog.Config{
		"one replica, two crashes":       {N: 1, MaxOp: 3, MaxCrash: 2, Policies: both()},
		"two replicas, two crashes":      {N: 2, MaxOp: 2, MaxCrash: 2, Policies: both()},
		"three replicas and two crashes": twice(),
		"detached volumes":               detach(),
		"one group, persisted":           {N: 3, MaxOp: 2, MaxCrash: 1, Policies: persisted},
		"one group, replicated":          {N: 3, MaxOp: 2, MaxCrash: 1, Policies: replicated},
		"three crashes, persisted":       {N: 3, MaxOp: 1, MaxCrash: 3, Policies: persisted},
		"four replicas, quorums of three": {
			N: 4, MaxOp: 1, MaxCrash: 1, Policies: replicated,
		},
		"nothing is prepared":           {N: 3, MaxOp: 0, MaxCrash: 2, Policies: both()},
		"a cluster that does not crash": {N: 3, MaxOp: 2, MaxCrash: 0, Policies: both()},
		"no group":                      {N: 3, MaxOp: 1, MaxCrash: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			modeltest.Holds(t, partitionlog.PartitionLog(c))
		})
	}
}

// Every invariant has a mutant that breaks it, TypeOK excepted, at the bounds of the
// mutant's cfg; lengths count states and are TLC's with one worker.
func TestEachMutantIsCaught(t *testing.T) {
	t.Parallel()
	caught := map[partitionlog.Bug]bool{}
	for name, tc := range map[string]struct {
		config   partitionlog.Config
		property string
		states   int
	}{
		"cutting to the frontier loses what was written": {
			small(partitionlog.TruncateToFrontier), "KillSafe", 8,
		},
		"a record that fails to verify stays": {small(partitionlog.AdoptTorn), "NoTorn", 5},
		"... and at the next boot it takes what another group synced behind it": {
			twice(partitionlog.AdoptTorn), "SyncSafe", 9,
		},
		"what lies behind an unreadable record has a gap before it": {
			pair(partitionlog.AdoptPastHole), "NoGap", 7,
		},
		"a shorter log wins and loses what was written": {
			small(partitionlog.FirstNotLongest), "KillSafe", 7,
		},
		"... and what was synced":     {small(partitionlog.FirstNotLongest), "SyncSafe", 9},
		"one survivor elects itself":  {small(partitionlog.OneSurvivorIsEnough), "KillSafe", 7},
		"a vote after a power loss":   {small(partitionlog.NackAfterRestart), "DoubtSafe", 8},
		"a vote after a detach":       {detach(partitionlog.TrustSameBoot), "DoubtSafe", 8},
		"a promise about memory":      {small(partitionlog.AcknowledgedInMemory), "KillSafe", 6},
		"a cut that truncates a file": {small(partitionlog.CutTakesOtherGroups), "SyncSafe", 6},
		"a batch whose first record needs no flush": {
			pair(partitionlog.PolicyOfFirstRecord), "SyncSafe", 12,
		},
		"a flush of some records leaves a hole before the others": {
			pair(partitionlog.FlushSkipsReplicated), "SyncSafe", 14,
		},
	} {
		caught[tc.config.Bugs[0]] = true
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			modeltest.Caught(t, partitionlog.PartitionLog(tc.config), tc.property, tc.states)
		})
	}
	for _, bug := range partitionlog.Bugs() {
		assert.True(t, caught[bug], "%s has no row", bug)
	}
}

// iggy#4632 in the words of the model: both halves of a quorum have written the prepare,
// nobody has published it, and SIGKILL takes it.
func TestSeed003IsTheCounterexampleOfTruncateToFrontier(t *testing.T) {
	t.Parallel()
	result := modeltest.Check(t, partitionlog.PartitionLog(small(partitionlog.TruncateToFrontier)))
	require.NotNil(t, result.Violation)
	var names []string
	for _, step := range result.Violation.Path[1:] {
		names = append(names, step.Action.Name())
	}
	assert.ElementsMatch(t, []string{
		"AppendPrepare", "Replicate", "WriteLog", "WriteLog", "Kill", "Restart", "ElectPrimary",
	}, names)
	assert.NotContains(t, names, "PublishFrontier")
}

// The bounds are adequate: whatever mutant is switched on, one of the graphs changes.
func TestEachMutantChangesAGraph(t *testing.T) {
	t.Parallel()
	digests := map[string]partitionlog.Bug{
		graph(t, small()).Digest() + graph(t, pair()).Digest() + graph(t, detach()).Digest(): "none",
	}
	for _, bug := range partitionlog.Bugs() {
		digest := graph(t, small(bug)).Digest() + graph(t, pair(bug)).Digest() +
			graph(t, detach(bug)).Digest()
		other, dup := digests[digest]
		require.False(t, dup, "graphs of %s equal those of %s", bug, other)
		digests[digest] = bug
	}
}

func TestTypeOKRefusesMalformedStates(t *testing.T) {
	t.Parallel()
	m := partitionlog.PartitionLog(small())
	typeOK := modeltest.Pick(t, m, "TypeOK")[0].Check
	require.NoError(t, typeOK(m.Init()[0]))
	for name, spoil := range map[string]func(s *state){
		"published beyond written":    func(s *state) { s.Published[1] = 1 },
		"written beyond the log":      func(s *state) { s.Written[1] = 1 },
		"a prepare nobody made":       func(s *state) { s.Log[2].Len, s.Log[2].Prepares[0] = 1, 1 },
		"acknowledged, never made":    func(s *state) { s.PrepareOKs[1] = 2 },
		"excused, never made":         func(s *state) { s.Excused = 1 },
		"a prepare of no group":       func(s *state) { s.Operations = 1 },
		"made on itself":              func(s *state) { s.Operations, s.Made[0].Parent = 1, 1 },
		"more operations than MaxOp":  func(s *state) { s.Operations = 2 },
		"more crashes than MaxCrash":  func(s *state) { s.Crashes = 2 },
		"a primary outside the group": func(s *state) { s.Primary[0] = 4 },
		"a primary that is down":      func(s *state) { s.Up = 6 },
		"a replica that is none":      func(s *state) { s.InDoubt = 8 },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := m.Init()[0]
			spoil(&s)
			assert.Error(t, typeOK(s))
		})
	}
}

func TestEveryStepHasItsCallAndItsLabel(t *testing.T) {
	t.Parallel()
	for _, c := range []partitionlog.Config{
		small(), pair(), pair(partitionlog.FlushSkipsReplicated), detach(),
	} {
		modeltest.Labels(t, partitionlog.PartitionLog(c), partitionlog.Actions(c))
		torn := 0
		for _, e := range edges(partitionlog.PartitionLog(c)) {
			if e.Torn != 0 {
				torn++
			}
		}
		assert.Positive(t, torn, "no power loss ever tore a record")
	}
	calls := partitionlog.Actions(small())
	for _, want := range []scaffold.ActionCall{
		{
			Operator: "AppendPrepare_persisted", Call: `AppendPrepare("persisted")`,
			Label: `AppendPrepare("persisted")`,
		},
		{
			Operator: "Replicate_replicated_1", Call: `Replicate("replicated", 1)`,
			Label: `Replicate("replicated",1)`,
		},
		{Operator: "Restart_", Call: "Restart", Label: "Restart"},
		{Operator: "Kill_02", Call: "Kill({0,2})", Label: "Kill({0,2})"},
		{
			Operator: "PowerLoss_02_10_2",
			Call:     `PowerLoss({0,2}, [r \in {0,2} |-> <<1, 0, 0, 0, 0>>[r + 1]], {2})`,
			Label:    "PowerLoss({0,2},[0:1,2:0],{2})",
		},
		{
			Operator: "ElectPrimary_persisted_01_1", Call: `ElectPrimary("persisted", {0,1}, 1)`,
			Label: `ElectPrimary("persisted",{0,1},1)`,
		},
	} {
		assert.Contains(t, calls, want)
	}
}

func TestKeyAndCanonicalTextTellTheSameStatesApart(t *testing.T) {
	t.Parallel()
	m := partitionlog.PartitionLog(pair(partitionlog.AdoptTorn, partitionlog.FirstNotLongest))
	texts, keys := map[string]bool{}, map[string]bool{}
	eachState(m, func(s state) {
		key, text := string(m.Key(nil, s)), string(m.Canonical(nil, s))
		require.False(t, texts[text], "one text, two states: %s", text)
		require.False(t, keys[key], "one key, two states: %s", text)
		texts[text], keys[key] = true, true
	})
	assert.Greater(t, len(texts), 5_000)
}

func TestCanonicalTextIsThatOfAppendixB(t *testing.T) {
	t.Parallel()
	m := partitionlog.PartitionLog(pair())
	s := modeltest.Walk(t, m,
		`AppendPrepare("persisted")`, `AppendPrepare("replicated")`, `Replicate("replicated",1)`,
		"WriteLog(1)", "WriteLog(0)", "WriteLog(0)", "PublishFrontier(0)")
	assert.Equal(t, `["crashes":0,"excused":0,"in_doubt":{},"log":[0:[1:1,2:2],1:[1:2]],`+
		`"log_view":[0:["persisted":0,"replicated":0],1:["persisted":0,"replicated":0]],`+
		`"made":[1:["group":"persisted","parent":0],2:["group":"replicated","parent":0]],`+
		`"power_failed":F,"prepare_oks":[0:{1,2},1:{2}],"primary":["persisted":0,"replicated":0],`+
		`"published":[0:2,1:0],"up":{0,1},"written":[0:2,1:1]]`, string(m.Canonical(nil, s)))
	s = modeltest.WalkFrom(t, m, s, "PowerLoss({0,1},[0:2,1:0],{1})")
	lines := m.Format(s)
	assert.Equal(t, "r0 = log [p1 r2] written=2 published=2 down in doubt", lines[0])
	assert.Equal(t, "r1 = log [torn] written=1 published=0 down in doubt", lines[1])
	assert.Equal(t, "primary of replicated = none", lines[3])
	assert.Equal(t, "acknowledged = {r2}", lines[4])
	assert.Equal(t, "crashes = 1 power failed replicated prepares up to 2 are not owed", lines[5])
}

func TestConfigSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	modeltest.Refuses(t, small(), partitionlog.PartitionLog, partitionlog.Actions,
		map[string]func(*config){
			"N is 0, expected 1 to 5":     func(c *config) { c.N = 0 },
			"MaxOp is 9, expected 0 to 8": func(c *config) { c.MaxOp = 9 },
			"MaxCrash is -1":              func(c *config) { c.MaxCrash = -1 },
			"are [replicated replicated], expected persisted or replicated or both": func(c *config) {
				c.Policies = []partitionlog.Policy{2, 2}
			},
			`unknown bug "typo", expected one of [truncate_to_`: func(c *config) { *c = small("typo") },
		})
	assert.Equal(t, "ActionKind(99)", partitionlog.ActionKind(99).String())
}

func graph(t *testing.T, c partitionlog.Config) *explore.Graph {
	t.Helper()
	g, err := explore.GraphOf(context.Background(), partitionlog.PartitionLog(c), 100_000)
	require.NoError(t, err)
	return g
}

// eachState visits every reachable state once, each after its predecessor.
func eachState(m model, visit func(state)) {
	queue := m.Init()
	seen := map[state]bool{queue[0]: true}
	for len(queue) > 0 {
		s := queue[0]
		queue = queue[1:]
		visit(s)
		m.Next(s, func(_ action, next state) {
			if !seen[next] {
				seen[next] = true
				queue = append(queue, next)
			}
		})
	}
}

// edges returns the actions of all steps between reachable states.
func edges(m model) []action {
	var all []action
	eachState(m, func(s state) { m.Next(s, func(a action, _ state) { all = append(all, a) }) })
	return all
}
