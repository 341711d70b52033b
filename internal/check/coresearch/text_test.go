package coresearch

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/coreeval"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
)

// loadText needs Java, so make test-specs has this package.
func loadText(t *testing.T) *coreeval.Judge {
	t.Helper()
	judge, err := coreeval.Load(t.Context(), tlatest.Tools(t))
	require.NoError(t, err)
	return judge
}

// eachPath follows a run with all its choices, and yields each path where it ends or is refused.
// The path is valid only during that call.
func (c *Config) eachPath(s State, path coreeval.Run, run []Action, f func(State, *coreeval.Run)) {
	ends := true
	if len(run) > 0 {
		c.candidates(&s, step{Kind: run[0].Kind, Replica: run[0].Replica}, func(taken step) {
			if next, longer := (State{s.Clone(), s.after(&taken)}), path; next.Apply(&taken) == "" {
				ends = false
				longer.Add(next.State, &taken)
				c.eachPath(next, longer, run[1:], f)
			}
		})
	}
	if ends {
		f(s, &path)
	}
}

// A search offers the model only the choices that the text ranges over, so its graphs miss a guard
// that the model lacks. Altered steps show it.
func TestTheModelAndTheTextRefuseTheSameSteps(t *testing.T) {
	t.Parallel()
	judge, refused := loadText(t), 0
	check := func(path *coreeval.Run, spoils int) {
		verdict, err := judge.Check(path, coreeval.Options{Spoils: spoils})
		assert.NoError(t, err)
		refused += verdict.Refused
	}
	for i, c := range largeBounds() {
		random := rand.New(rand.NewPCG(uint64(i), 0)) //nolint:forbidigo // The seed determines the walk.
		c.MaxVictim, c.MaxFault, c.MaxRestart = c.N, 9, 9
		for range 4 {
			s, path := Model(c).Init()[0], &coreeval.Run{Group: "of a walk"}
			for range 300 {
				taken, ok := randomStep(&c, &s, random)
				if !ok || s.Violations() != nil {
					break
				}
				path.Add(s.State, &taken)
			}
			check(path, 20)
		}
	}
	eachScriptedRun(t, func(path *coreeval.Run) { check(path, 60) })
	assert.Positive(t, refused)
}

// eachScriptedRun yields ever longer paths of each run of CoreRuns. Walks seldom get that far.
func eachScriptedRun(t *testing.T, yield func(*coreeval.Run)) {
	t.Helper()
	runs, err := ParseRuns(string(spec.Files()["CoreRuns.tla"]))
	require.NoError(t, err)
	manifest, err := spec.Read()
	require.NoError(t, err)
	for _, cfg := range manifest.GoldenCfgs() {
		names, _ := cfg.Config.Constants.Set("Followed") // The other modules lack the constant.
		for _, name := range names {
			c, longest := boundsOf(t, cfg), 0
			c.Bugs = nil
			start := coreeval.Run{Group: name}
			c.eachPath(Model(c).Init()[0], start, runs[name], func(_ State, path *coreeval.Run) {
				if path.Len() > longest {
					longest = path.Len()
					yield(path)
				}
			})
		}
	}
}
