package verify

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/sim/scenario"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces/testdata"
)

// twinPrefix begins the name of a scenario whose checks must fail: it runs with the
// rule broken on purpose that its neighbours are about.
const twinPrefix = "twin_"

// RunScenario runs one scenario. It is passed if all output is as expected and its
// checks hold; a twin's must not hold.
//
// Errors: a scenario that cannot be read or carried out.
func RunScenario(name, text string) (runner.Check, scenario.Result, error) {
	if nodes.IsScenario(text) {
		c, err := runNodesScenario(name, text)
		return c, scenario.Result{}, err
	}
	result, err := scenario.Run(name, text)
	if err != nil {
		return runner.Check{}, result, err
	}
	c := runner.Check{
		Name: nameOf("scenario", name), Engine: runner.EngineSim, Status: runner.Passed,
		Figures:   runner.Figures{runner.FigureScenarios: 1, "commands": float64(result.Commands)},
		Reproduce: "viewstamp sim scenario " + name,
	}
	twin := strings.HasPrefix(path.Base(name), twinPrefix)
	if twin {
		c.Figures[runner.FigureTwins] = 1
	}
	broken := strings.Contains(result.Output, "FAILED: ") || strings.Contains(result.Output, "panic: ")
	switch {
	case !result.Passed():
		c.Fail("%s", result.Differences[0])
		c.Detail = strings.Join(result.Differences, "\n")
	case twin && !broken:
		c.Fail("%s: every check holds, but a negative control (twin_*) must fail one", name)
	case !twin && broken:
		c.Fail("%s: the expected output has a failed check; only twin_* files may have one", name)
	}
	return c, result, nil
}

// FigureFaults is how many faults a scenario of whole processes has.
const FigureFaults = "faults"

// runNodesScenario runs a scenario of whole processes. If it passes without one of its faults it
// has told another story than the one that is written, and is undecided.
func runNodesScenario(name, text string) (runner.Check, error) {
	options, err := nodes.ParseScenario(name, text)
	if err != nil {
		return runner.Check{}, err
	}
	options.Judge = JudgeNodes
	result, err := nodes.Run(options)
	if err != nil {
		return runner.Check{}, err
	}
	c := NodesRun(result)
	c.Name, c.Reproduce = nameOf("scenario", name), "viewstamp sim scenario "+name
	c.Figures[runner.FigureScenarios], c.Figures[FigureFaults] = 1, float64(len(result.Faults))
	for _, f := range options.Faults {
		if c.Status == runner.Passed && !slices.Contains(result.Faults, f) {
			c.Status, c.Reason = runner.Undecided, fmt.Sprintf("%s: fault %q could not be injected", name, f)
		}
	}
	return c, nil
}

// ScenarioFolders lists the folders of the embedded scenarios, sorted.
func ScenarioFolders() []string {
	return lists.Unique(lists.Map(EmbeddedScenarios("."), path.Dir))
}

// EmbeddedScenarios lists the embedded scenarios at or below a path, sorted; none if
// there is no such path.
func EmbeddedScenarios(at string) []string {
	var names []string
	walk := func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			names = append(names, name)
		}
		return err
	}
	if !fs.ValidPath(at) || fs.WalkDir(testdata.Files(), at, walk) != nil {
		return nil
	}
	return names
}

// EmbeddedScenario returns the text of an embedded scenario.
func EmbeddedScenario(name string) (string, error) {
	text, err := fs.ReadFile(testdata.Files(), name)
	return string(text), err
}

// Scenarios is the job that runs the embedded scenarios of a folder: those that must
// hold, and the twins that show that they could fail. Each folder must have a
// twin.
func Scenarios(folder string) runner.Job {
	reproduce := "viewstamp sim scenario " + folder
	return runner.NewJob("scenario/"+folder, runner.EngineSim, reproduce, func(
		_ context.Context, c *runner.Check,
	) error {
		sum := newTally()
		for _, name := range EmbeddedScenarios(folder) {
			one, err := runEmbedded(name)
			if err != nil {
				one = runner.Errored(name, runner.EngineSim, reproduce, err)
			}
			sum.add(one)
		}
		sum.into(c, "scenarios")
		if c.Status == runner.Passed && c.Figures[runner.FigureTwins] == 0 {
			c.Fail("no negative control (twin_*), expected one: nothing shows that the defect " +
				"would be caught")
		}
		return nil
	})
}

func runEmbedded(name string) (runner.Check, error) {
	text, err := EmbeddedScenario(name)
	if err != nil {
		return runner.Check{}, fmt.Errorf("read scenario: %w", err)
	}
	c, result, err := RunScenario(name, text)
	if result.Unsealed {
		c.Fail("%s: it passes only without seals", name)
	}
	return c, err
}
