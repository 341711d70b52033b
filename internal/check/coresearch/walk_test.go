package coresearch

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/model/core"
)

var allFaults = []string{"log", "cache", "snapshot", "read", "disk", "copy"}

// largeBounds have all features at once, which no search can finish.
func largeBounds() []Config {
	everything := Config{
		Checkpoints: true, Faults: allFaults, MaxView: 4, MaxRequest: 5, MaxRead: 3, MaxRestart: 6,
		MaxFault: 4, MaxVictim: 1,
	}
	var all []Config
	for _, shape := range []struct{ nodes, founders, leavers, epochs int }{
		{3, 3, 0, 0}, {4, 3, 1, 1}, {2, 2, 0, 1}, {5, 5, 0, 0}, {4, 4, 1, 1}, {7, 5, 1, 1}, {4, 3, 1, 2},
	} {
		c := everything
		c.N, c.Founders, c.Leavers, c.MaxEpoch = shape.nodes, shape.founders, shape.leavers, shape.epochs
		c.MaxView = min(c.MaxView, 10/(c.MaxEpoch+1)-1) // The model has at most ten views.
		all = append(all, c)
		c.Replicated = true
		all = append(all, c)
		c.Exact, c.Seals, c.HiddenDamage, c.FormerCheckpoints = true, true, true, true
		all = append(all, c)
	}
	return all
}

// weights keep a walk from using up its views, boots and faults before anything has committed.
// They have the actions that are not of the usual weight.
var weights = map[core.Kind]int{
	core.BeginViewChange: 2, core.Restart: 2, core.Damage: 2, core.Wipe: 1,
	core.Request: 30, core.DropAppends: 10, core.RefuseFill: 30,
	core.AbandonTransfer: 20, core.TakeCheckpoint: 20, core.LoseBody: 10,
	core.ReceiveRead: 5, core.Acknowledge: 30,
}

const usualWeight = 100

// randomStep takes one random step. It first draws an action, so that one with many choices is no
// more likely than another. It reports false if no step changes the state.
func randomStep(c *Config, s *State, random *rand.Rand) (core.Step, bool) {
	actions, before := c.actions(), string(appendKey(nil, *s))
	for range 50 * len(actions) {
		a := actions[random.IntN(len(actions))]
		weight, unusual := weights[a.Kind]
		if a.Kind == core.BeginViewChange && isLeftBehind(s, a.Replica) {
			unusual = false
		}
		if unusual && random.IntN(usualWeight) >= weight {
			continue
		}
		var choices []core.Step
		c.candidates(s, core.Step{Kind: a.Kind, Replica: a.Replica}, func(step core.Step) {
			if step.Report != nil {
				step.Report = new(*step.Report)
			}
			choices = append(choices, step)
		})
		random.Shuffle(len(choices), func(i, j int) { choices[i], choices[j] = choices[j], choices[i] })
		for _, step := range choices {
			if used := s.after(&step); s.Apply(&step) == "" {
				s.used = used
				if string(appendKey(nil, *s)) != before {
					return step, true
				}
			}
		}
	}
	return core.Step{}, false
}

// isLeftBehind reports whether a view change is in progress that a replica has not joined.
func isLeftBehind(s *State, replica int) bool {
	last := s.Views[len(s.Views)-1]
	return last.Left != 0 && last.Starts == 0 && s.Replicas[replica].View < last.View
}

// walk takes random steps until an invariant fails, and returns the failure with the steps.
func walk(
	c Config, seed uint64, taken map[core.Kind]int,
) (broken []core.Violation, path string) {
	const stepsMax = 400
	random := rand.New(rand.NewPCG(seed, 0)) //nolint:forbidigo // The seed determines the walk.
	s := Model(c).Init()[0]
	var labels []string
	for range stepsMax {
		step, ok := randomStep(&c, &s, random)
		if !ok {
			break
		}
		taken[step.Kind]++
		labels = append(labels, Action{step.Kind, step.Replica}.String())
		if broken = s.Violations(); broken != nil {
			if s.ViolationsAfter(&step) == nil {
				broken[0].Reason += "; the validator's check after one step misses it"
			}
			break
		}
	}
	return broken, strings.Join(labels, " ")
}

func TestRandomWalksWithAllFeaturesKeepTheInvariants(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it takes hundreds of walks")
	}
	const walks = uint64(50)
	taken := map[core.Kind]int{}
	for _, c := range largeBounds() {
		for seed := range walks {
			broken, path := walk(c, seed, taken)
			require.Empty(t, broken, "%+v, seed %d: %s", c, seed, path)
		}
	}
	t.Log(taken)
	for _, kind := range core.Kinds() {
		assert.Positive(t, taken[kind], "no walk takes %s", kind)
	}
}

// The validator checks only what a step can have changed. That must find each mutant at the same
// step as a check of the whole state.
func TestRandomWalksFindEachMutant(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("some mutants need hundreds of walks")
	}
	// The first has no epochs, and the second has a learner and a change of voters.
	bounds := slices.DeleteFunc(largeBounds(), func(c Config) bool { return c.Replicated })[:2]
	for _, bug := range Bugs() {
		if strings.HasPrefix(string(bug), "core_") {
			continue // It has a run in CoreRuns.tla, which a test in replay_test.go follows.
		}
		t.Run(string(bug), func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(400) {
				c := bounds[seed%2]
				c.Bugs = []Bug{bug}
				if broken, _ := walk(c, seed, map[core.Kind]int{}); broken != nil {
					t.Log(seed, broken[0])
					require.NotContains(t, broken[0].Reason, "misses it")
					return
				}
			}
			assert.Fail(t, "no walk breaks an invariant")
		})
	}
}
