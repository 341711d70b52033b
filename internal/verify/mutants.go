package verify

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// MutantSection is the section that checks cfgs of mutants, each with the job that is
// made of it, and sums them up under one name, such as "mutants/go": each mutant must
// be caught at all its cfgs. The jobs' own checks are minor ones.
func MutantSection(
	name, engine string,
	cfgs []spec.Cfg,
	job func(spec.Cfg) runner.Job,
) runner.Section {
	var section runner.Section
	mutantOf := map[string]string{} // By the name of the job.
	for _, cfg := range cfgs {
		section.Jobs = append(section.Jobs, job(cfg))
		name := section.Jobs[len(section.Jobs)-1].Name
		mutantOf[name] = spec.ModuleOfMutants(cfg.Module) + "." + cfg.Mutant
	}
	section.Finish = func(_ context.Context, checks []runner.Check) []runner.Check {
		sum := runner.Check{
			Name: name, Engine: engine, Figures: runner.Figures{},
			Reproduce: "viewstamp check --mutants --engine " + engine,
		}
		caught := map[string]bool{}
		for i := range checks {
			c := &checks[i]
			takeUp(&sum, c)
			mutant := mutantOf[c.Name]
			before, known := caught[mutant]
			caught[mutant] = c.Status == runner.Passed && (before || !known)
		}
		judgeMutants(&sum, caught, checks)
		return append([]runner.Check{sum}, checks...)
	}
	return section
}

// takeUp adds the figures of one of the checks that the receiver sums up.
func takeUp(c *runner.Check, one *runner.Check) {
	one.Minor = true
	c.Seconds += one.Seconds
	for _, key := range []string{check.FigureDistinct, check.FigureTransitions} {
		c.Figures[key] += one.Figures[key]
	}
	if one.Status == runner.Passed {
		one.Detail = "" // An expected counterexample is no news.
	}
}

// judgeMutants gives the verdict on mutants, each of which was caught or not.
func judgeMutants(c *runner.Check, caught map[string]bool, checks []runner.Check) {
	count := lists.Count(slices.Collect(maps.Values(caught)), func(yes bool) bool { return yes })
	c.Figures[check.FigureMutants] = float64(len(caught))
	c.Figures[check.FigureMutantsCaught] = float64(count)
	c.Status = runner.Judge(checks)
	switch {
	case len(checks) == 0:
		c.FailVacuous("mutants")
	case c.Status != runner.Passed:
		c.Reason = fmt.Sprintf("%d of %d mutants caught as the manifest says; %s",
			count, len(caught), firstReason(checks))
	}
}

// firstReason names the first check that is not passed and says why.
func firstReason(checks []runner.Check) string {
	worst := runner.Judge(checks)
	for _, c := range checks {
		if c.Status == worst {
			return c.Name + ": " + c.Reason
		}
	}
	return "there is none"
}
