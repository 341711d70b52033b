package tracecmd

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/drive/coredrive"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func (t *tool) tracePlay() *cobra.Command {
	command := &cobra.Command{
		Use:   "play [RUN...]",
		Short: "check that the production code follows the runs of Core",
		Long: cli.Long(
			`Play runs of spec/CoreRuns.tla on the production protocol code. For each step, a search finds
the messages, timers and disk writes with which the cores take it. They must follow a correct
run to its end, and refuse the bad step of a mutant's run. If the code has a built-in defect
for that mutant, the run must also expose it.

RUN is the name of a run or of a mutant of Core. The command lists its steps with their inputs,
and shows where the cores refuse. Without RUN, it plays all runs and prints a line for each.`,
			"viewstamp trace play core_longest_log",
			"viewstamp trace play merge_detached",
			"viewstamp trace play"),
		Args: cobra.ArbitraryArgs,
	}
	asJSON := cli.JSONFlag(command.Flags())
	command.RunE = func(command *cobra.Command, names []string) error {
		runs, err := findRuns(names)
		if err != nil {
			return err
		}
		report, ctx := t.NewReport("trace play", *asJSON), command.Context()
		report.Details = len(names) > 0
		for i := 0; i < len(runs) && ctx.Err() == nil; i++ {
			begin := time.Now()
			c, err := coredrive.CheckRun(ctx, &runs[i])
			c = runner.Conclude(ctx, c, err)
			if !report.Details && c.Status != runner.Failed {
				c.Detail = ""
			}
			c.Seconds = time.Since(begin).Seconds()
			report.Add(c)
		}
		report.Total()
		return report.End()
	}
	return command
}

// findRuns returns the runs that have some names, or whose mutants have. No name stands for all.
func findRuns(names []string) ([]corerun.Run, error) {
	all, err := check.CoreRuns()
	if err != nil || len(names) == 0 {
		return all, err
	}
	namesOf := func(run corerun.Run) []string {
		if run.Mutant == "" {
			return []string{run.Name}
		}
		return []string{run.Name, run.Mutant, strings.TrimPrefix(run.Mutant, "core_")}
	}
	known := lists.Unique(slices.Concat(lists.Map(all, namesOf)...))
	var found []corerun.Run
	for _, name := range names {
		if name, err = suggest.Pick("run", name, known); err != nil {
			return nil, err
		}
		found = append(found, lists.Filter(all, func(run corerun.Run) bool {
			return slices.Contains(namesOf(run), name)
		})...)
	}
	return found, nil
}
