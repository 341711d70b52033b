package verify

import (
	"context"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify/mutants"
)

const codeSwarm = "mutants/swarm"

// Hunted is told what became of a mutant that seeds have hunted.
type Hunted func(name string, by mutants.Seeds, outcome mutants.Outcome)

// SwarmSection hunts each mutant that keep accepts, and that simulators run, with the seeds
// from 1 to seeds, and sums up what became of them. It can be used once. hunted is called with
// what became of each mutant, by one job at a time if one runs at a time.
func (m *CodeMutants) SwarmSection(
	keep func(mutants.Patch) bool, seeds uint64, hunted Hunted,
) runner.Section {
	sum := m.without
	sum.Name, sum.Engine = codeSwarm, runner.EngineSim
	sum.Reproduce = "viewstamp check --code-mutants --by-swarm"
	return m.section(sum, mutants.Hunted(m.Patches), keep, func(p mutants.Patch) runner.Job {
		name, reproduce := codeSwarm+"/"+p.Name, sum.Reproduce+" --name "+p.Name
		return runner.NewJob(
			name,
			runner.EngineSim,
			reproduce,
			func(ctx context.Context, c *runner.Check) error {
				v, by := m.runner.Hunt(ctx, p, seeds)
				hunted(p.Name, by, v.Outcome)
				c.Figures[runner.FigureSeeds] = float64(by.Ran)
				noteMutant(c, v, fmt.Sprintf("seed %d of %s: %s\n", by.Seed, by.Simulator, by.Failure))
				return nil
			},
		)
	})
}

// FigureFailed counts the seeds that fail with a mutant.
const FigureFailed = "failed_seeds"

// RateSection runs all the seeds from 1 to seeds with each mutant that keep accepts, and says how
// many of them fail. Without the mutant none may. It can be used once.
func (m *CodeMutants) RateSection(keep func(mutants.Patch) bool, seeds uint64) runner.Section {
	if m.runner == nil {
		return m.SwarmSection(keep, seeds, nil) // which says why it is skipped
	}
	s := m.section(m.without, mutants.Hunted(m.Patches), keep, func(p mutants.Patch) runner.Job {
		name, reproduce := "mutants/rate/"+p.Name, fmt.Sprintf(
			"viewstamp check --code-mutants --by-swarm --rate --name %s --seeds %d", p.Name, seeds)
		return runner.NewJob(
			name,
			runner.EngineSim,
			reproduce,
			func(ctx context.Context, c *runner.Check) error {
				v, by := m.runner.Rate(ctx, p, seeds)
				c.Figures[runner.FigureSeeds], c.Figures[FigureFailed] = float64(by.Ran), float64(by.Failed)
				noteMutant(c, v, fmt.Sprintf("%d of %d seeds fail with it, none without; the first is %d of "+
					"%s: %s\n", by.Failed, by.Ran, by.Seed, by.Simulator, by.Failure))
				return nil
			},
		)
	})
	s.Finish = func(_ context.Context, checks []runner.Check) []runner.Check { // Rates have no sum.
		if err := m.runner.Close(); err != nil && len(checks) > 0 {
			checks[0].Fail("%v", err)
		}
		return checks
	}
	return s
}
