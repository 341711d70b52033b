package verifycmd

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/builtin"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
)

const (
	// plain is the command that runs the default set.
	plain = "viewstamp verify"
	// gcPercent trades memory for CPU time. The searches allocate quickly and are small.
	gcPercent = 300
)

const help = `Run the project's checks and print one line for each section, followed by every
check that did not pass.

The sections cover model checking in Go and TLC, mutation testing, trace replay and
validation, both simulators, storage faults and the linearizability checker. The default
set takes a few minutes on two cores. --quick and --full select a smaller and a larger set.

Checks that cannot run are reported as skipped and never count as passed. TLC needs Java
and a jar that Maven fetches once; VIEWSTAMP_REQUIRE_TLC=1 makes their absence a failure.
The code mutants need Go and a current directory inside the source tree.`

// Command returns "viewstamp verify".
func Command(env *cli.Env) *cobra.Command {
	command := &cobra.Command{
		Use:   "verify [--quick | --full] [--shard I/N]",
		Short: "run the project's own checks on every layer",
		Long: cli.Long(help,
			"viewstamp verify --quick",
			"viewstamp verify --full --shard 2/8 --json > shard-2.json"),
		Args: cli.None,
	}
	flags := command.Flags()
	quick := flags.Bool("quick", false, "run a small sample of each layer")
	full := flags.Bool("full", false, "run every cfg in TLC and all seeds")
	cli.ShardFlag(flags, "the set")
	verbose := flags.Bool("verbose", false, "print a row for every check")
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, _ []string) error {
		report := env.NewReport("verify", *asJSON)
		report.Minor, report.Quiet = *verbose, !*verbose
		sizes := verify.Default
		report.Set = "default"
		switch {
		case *quick && *full:
			return cli.Usage(command, "both --quick and --full are given; choose one")
		case *quick:
			report.Set, sizes = "quick", verify.Quick
		case *full:
			report.Set, sizes = "full", verify.Full
		}
		var err error
		report.Part, err = cli.PartOf(command)
		if err != nil {
			return err
		}
		manifest, err := spec.Read()
		if err != nil {
			return err
		}
		cfgs := lists.Map(manifest.Cfgs, func(c spec.Cfg) string { return c.Name })
		const remedy = "build the program again from your files"
		if err := builtin.RefuseEdits(os.DirFS("."), spec.Modules(), cfgs, remedy); err != nil {
			return err
		}
		return run(command.Context(), env, report, sizes())
	}
	return command
}

func run(ctx context.Context, env *cli.Env, report *cli.Report, sizes verify.Sizes) error {
	if os.Getenv("GOGC") == "" {
		defer debug.SetGCPercent(debug.SetGCPercent(gcPercent))
	}
	report.Bar.Show("looking for TLC", 0, 100)
	sections, err := verify.Plan(sizes, verify.FindTLC(ctx))
	if err != nil {
		report.Quiet = false
		report.Add(runner.Errored("spec/manifest", runner.EngineGo, plain, err))
		return report.End()
	}
	again := plain
	if report.Set != "default" {
		again += " --" + report.Set
	}
	if sections = report.Sections(sections); report.Shard != nil {
		again += " --shard " + report.Shard.String()
	}
	// A check without a command of its own is reproduced by a run of the same size.
	withCommand := func(c runner.Check) runner.Check {
		if c.Reproduce == plain {
			c.Reproduce = again
		}
		return c
	}
	runner.Run(ctx, sections, runtime.GOMAXPROCS(0), runner.Observer{
		Reported: func(c runner.Check) { report.Add(withCommand(c)) },
		Progress: func(share float64) { report.Bar.Show("verify", int(100*share), 100) },
		Finished: func(s runner.Section, checks []runner.Check) {
			if report.Quiet && !report.JSON {
				report.Bar.Clear()
				reported := report.Checks[len(report.Checks)-len(checks):]
				fmt.Fprint(env.Stdout, summary(s.Name, reported))
			}
		},
	})
	return report.End()
}
