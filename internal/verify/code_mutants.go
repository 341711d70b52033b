package verify

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify/mutants"
)

// FigureCPUSeconds is the key of Check.Figures for the time of processes that a check has run.
const FigureCPUSeconds = "cpu_seconds"

const codeMutants = "mutants/code"

// CodeMutants are the mutants of the production code, each of which must be caught as its patch
// says.
type CodeMutants struct {
	// Root is the source tree, Patches those of it.
	Root    string
	Patches []mutants.Patch
	runner  *mutants.Runner
	// verdict is the check where nothing can be tried.
	without runner.Check
}

// FindCodeMutants looks for the source tree that the current folder lies in, its patches and the
// Go tool. Where one of them is missing [CodeMutants.Section] says so: a check that is skipped, or
// failed where the patches cannot be read.
func FindCodeMutants() *CodeMutants {
	m := &CodeMutants{without: runner.Check{
		Name: codeMutants, Engine: EngineCore, Figures: runner.Figures{}, Status: runner.Skipped,
		Reproduce: "viewstamp check --code-mutants",
	}}
	err := m.find()
	var unavailable *mutants.Unavailable
	switch {
	case errors.As(err, &unavailable):
		m.without.Reason = runner.OneLine(unavailable.Reason)
	case err != nil:
		m.without.Fail("%v", err)
	}
	return m
}

func (m *CodeMutants) find() error {
	root, err := mutants.FindTree(".")
	if err != nil {
		return err
	}
	m.Patches, err = mutants.Read(root)
	if err != nil {
		return err
	}
	m.Root = root
	m.runner, err = mutants.NewRunner(root)
	return err
}

// Lookup returns the mutant of a name.
//
// Errors: there is none; it says which there are.
func (m *CodeMutants) Lookup(name string) (mutants.Patch, error) {
	names := lists.Map(m.Patches, func(p mutants.Patch) string { return p.Name })
	if i := slices.Index(names, name); i >= 0 {
		return m.Patches[i], nil
	}
	return mutants.Patch{}, fmt.Errorf("mutant %q: expected one of %q", name, names)
}

// Match returns what accepts the mutants of a pattern, as path.Match has it, or of several with
// commas between them. A name stands for itself.
//
// Errors: a pattern has no form; no mutant is of it.
func (m *CodeMutants) Match(patterns string) (func(mutants.Patch) bool, error) {
	all := strings.Split(patterns, ",")
	for _, pattern := range all {
		if _, err := path.Match(pattern, ""); err != nil {
			return nil, fmt.Errorf("mutants %q: %w", pattern, err)
		}
		if !slices.ContainsFunc(m.Patches, isOf(pattern)) {
			_, err := m.Lookup(pattern)
			return nil, err
		}
	}
	return func(p mutants.Patch) bool {
		return slices.ContainsFunc(all, func(pattern string) bool { return isOf(pattern)(p) })
	}, nil
}

func isOf(pattern string) func(mutants.Patch) bool {
	return func(p mutants.Patch) bool {
		matches, err := path.Match(pattern, p.Name)
		return matches && err == nil
	}
}

// Section tries each mutant that keep accepts, and sums up what became of them. It can be used
// once: afterwards what was built is gone.
func (m *CodeMutants) Section(keep func(mutants.Patch) bool) runner.Section {
	return m.section(m.without, m.Patches, keep, m.job)
}

// section runs job for each patch that keep accepts. sum names the check that sums them up, and is
// the only check where no mutant can be built.
func (m *CodeMutants) section(
	sum runner.Check,
	patches []mutants.Patch,
	keep func(mutants.Patch) bool,
	job func(mutants.Patch) runner.Job,
) runner.Section {
	whole := runner.Job{Name: sum.Name, Engine: sum.Engine, Reproduce: sum.Reproduce}
	if m.runner == nil {
		whole.Run = func(context.Context) []runner.Check { return []runner.Check{sum} }
		return runner.Section{Jobs: []runner.Job{whole}}
	}
	s := runner.Section{Jobs: lists.Map(lists.Filter(patches, keep), job)}
	s.Finish = func(_ context.Context, checks []runner.Check) []runner.Check {
		sum := whole.Empty()
		m.sumUp(&sum, checks)
		return append([]runner.Check{sum}, checks...)
	}
	return s
}

func (m *CodeMutants) job(p mutants.Patch) runner.Job {
	name, reproduce := codeMutants+"/"+p.Name, "viewstamp check --code-mutants --name "+p.Name
	job := runner.NewJob(
		name,
		EngineCore,
		reproduce,
		func(ctx context.Context, c *runner.Check) error {
			noteMutant(c, m.runner.Try(ctx, p), "")
			return nil
		},
	)
	job.Cost = 3
	return job
}

// noteMutant records the verdict on a mutant. caught is the detail if a check caught it.
func noteMutant(c *runner.Check, v mutants.Verdict, caught string) {
	c.Figures[FigureCPUSeconds] = float64(v.CPU.Milliseconds()) / 1000
	switch v.Outcome {
	case mutants.Caught:
		c.Status, c.Detail = runner.Passed, caught
	case mutants.Survived, mutants.Elsewhere, mutants.Broken:
		c.Fail("%s", v.Reason)
		c.Detail = v.Output
	case mutants.Ended:
		c.Status, c.Reason, c.Detail = runner.Undecided, runner.OneLine(v.Reason), v.Output
	}
}

// sumUp sums up the mutants and removes what was built.
func (m *CodeMutants) sumUp(sum *runner.Check, checks []runner.Check) {
	caught := map[string]bool{}
	for i := range checks {
		takeUp(sum, &checks[i])
		caught[checks[i].Name] = checks[i].Status == runner.Passed
	}
	delete(sum.Figures, check.FigureDistinct)
	delete(sum.Figures, check.FigureTransitions)
	sum.Figures[FigureCPUSeconds] = float64(m.runner.CPU().Milliseconds()) / 1000
	judgeMutants(sum, caught, slices.Clone(checks))
	if err := m.runner.Close(); err != nil {
		sum.Fail("%v", err)
	}
}

// Seconds returns what each mutant took that was caught, by name, from the checks of a section.
func (m *CodeMutants) Seconds(checks []runner.Check) map[string]float64 {
	seconds := map[string]float64{}
	for _, p := range m.Patches {
		for _, c := range checks {
			if c.Name == codeMutants+"/"+p.Name && c.Status == runner.Passed {
				seconds[p.Name] = c.Figures[FigureCPUSeconds]
			}
		}
	}
	return seconds
}
