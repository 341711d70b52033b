package verify

import (
	"context"
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/sim/progress"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Progress is the job that searches all states of a scope for a dead one, on cores with some
// defects.
func Progress(scope progress.Scope, defects vsr.Defects) runner.Job {
	return runner.NewJob("progress/"+scope.Name, EngineCore, progressCommand(scope, defects),
		func(ctx context.Context, c *runner.Check) error {
			r, err := progress.Search(ctx, scope, defects)
			c.Figures = runner.Figures{
				check.FigureDistinct: float64(r.States), "replica_states": float64(r.ReplicaStates),
				"rescues": float64(r.Rescued), "excuses": float64(r.Excused),
			}
			switch {
			case r.Failure != nil:
				c.Figures[runner.FigureCounterexample] = float64(len(r.Failure.Steps))
				c.Detail = storyOf(r.Failure)
				c.Fail("%s", runner.OneLine(r.Failure.Reason))
			case err == nil && len(r.Untaken) > 0:
				c.Fail("no path takes the steps %s, which the scope allows", strings.Join(r.Untaken, ", "))
			case err == nil:
				passIfCounted(c, "rescues", "rescues")
			}
			return err
		})
}

func progressCommand(scope progress.Scope, defects vsr.Defects) string {
	command := "viewstamp sim progress " + scope.Name
	for _, name := range vsr.DefectNames() {
		if defect, _ := vsr.ParseDefect(name); defects&defect != 0 { // Each of those names is valid.
			command += " --defect " + name
		}
	}
	return command
}

func storyOf(f *progress.Failure) string {
	var b strings.Builder
	for i, step := range f.Steps {
		fmt.Fprintf(&b, "%3d. %s\n", i+1, step)
	}
	if f.Stuck != "" {
		b.WriteString(f.Stuck + "\n")
	}
	return b.String()
}

// progressControl is the job that requires a search to find a known stall.
func progressControl(control progress.Control) runner.Job {
	reproduce := progressCommand(control.Scope, control.Defect)
	return runner.NewJob("progress/"+control.Incident, EngineCore, reproduce,
		func(ctx context.Context, c *runner.Check) error {
			r, err := progress.Search(ctx, control.Scope, control.Defect)
			if r.Failure != nil {
				c.Status, c.Figures = runner.Passed, runner.Figures{runner.FigureTwins: 1}
			} else if err == nil {
				c.Fail("the search finds no dead state in cores with the defect of %s", control.Incident)
			}
			return err
		})
}

func progressJobs(sizes Sizes) []runner.Job {
	search := func(scope progress.Scope) runner.Job { return Progress(scope, 0) }
	return append(lists.Map(sizes.progressScopes, search),
		lists.Map(progress.Controls(), progressControl)...)
}
