package simcmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/util/units"
	"github.com/viewstamp/viewstamp/internal/verdict/coverage"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
)

// coverageSeeds is how many seeds a swarm must have before something that it has never
// seen is a failure.
const coverageSeeds = 100

func (t *tool) simSwarm() *cobra.Command {
	var f simFlags
	command := &cobra.Command{
		Use:   "swarm --seeds A..B",
		Short: "run many seeds in both simulators and report their coverage",
		Long: cli.Long(
			fmt.Sprintf(`Run a range of seeds on all CPUs and report what they covered together.
Each seed runs in both simulators: the protocol code alone, and whole servers. Any flag other
than --seeds, --shard and --json selects only the first; 'sim nodes' has the flags of the
second.

With at least %d seeds and --faults swarm, missing coverage is a failure too: every kind of
message, fault and refusal must occur in some run. Uncommon events are required from %d seeds on.`,
				coverageSeeds, sim.UncommonSeeds),
			"viewstamp sim swarm --seeds 1..500"),
		Args: cli.None,
	}
	flags := command.Flags()
	seeds := flags.String("seeds", "", "one seed or a range, such as 7 or 1..500")
	f.add(flags)
	cli.ShardFlag(flags, "the seeds")
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, _ []string) error {
		from, to, err := units.ParseSeeds(*seeds)
		if err != nil {
			return cli.Usage(command, "--seeds %q: %v", *seeds, err)
		}
		options, err := f.options(command)
		if err != nil {
			return err
		}
		report := t.NewReport("sim swarm", *asJSON)
		s, err := newSwarms(command, report, from, to)
		if err != nil {
			return err
		}
		judge := options.Faults == sim.FaultsSwarm && to-from+1 >= coverageSeeds
		shaped := false
		flags.Visit(func(f *pflag.Flag) {
			shaped = shaped || !slices.Contains([]string{"seeds", "shard", "json"}, f.Name)
		})
		if s.core(command.Context(), options, judge); !shaped {
			s.nodes(command.Context(), nodes.Options{}, judge)
		}
		return report.End()
	}
	return command
}

// swarms runs the seeds first..last, which are all total seeds or a shard's share of them.
type swarms struct {
	report             *cli.Report
	first, last, total uint64
}

func newSwarms(command *cobra.Command, report *cli.Report, from, to uint64) (s swarms, err error) {
	s.report, s.total, report.Details = report, to-from+1, true
	report.Part, err = cli.PartOf(command)
	if err == nil {
		s.first, s.last, err = report.Range(from, to, "seeds")
	}
	return s, err
}

// core runs the simulator of the protocol code. With judge, missing coverage is a failure.
func (s swarms) core(ctx context.Context, options sim.Options, judge bool) {
	sharded := s.report.Shard != nil
	s.run(ctx, verify.Swarm(s.first, s.last, options, judge && !sharded, s.report.Bar.Swarm))
	if judge && sharded {
		s.leaveToMerge("sim/coverage", sim.RequiredOf(sim.NewCoverage(), s.total))
	}
}

// nodes is core for the simulator of whole servers.
func (s swarms) nodes(ctx context.Context, options nodes.Options, judge bool) {
	sharded := s.report.Shard != nil
	s.run(ctx, verify.Nodes(s.first, s.last, options, judge && !sharded, s.report.Bar.Swarm))
	if judge && sharded {
		s.leaveToMerge("sim/nodes-coverage", nodes.NewCoverage(true, s.total))
	}
}

func (s swarms) run(ctx context.Context, job runner.Job) {
	runner.Run(ctx, []runner.Section{{Jobs: []runner.Job{job}}}, 1,
		runner.Observer{Reported: s.report.Add})
}

// leaveToMerge records which expected rows of a table the last swarm has seen.
func (s swarms) leaveToMerge(name string, table coverage.Table) {
	seen, reached := s.report.Checks[len(s.report.Checks)-1].Seen, map[string]bool{}
	for _, row := range table {
		if row.Expected {
			reached[row.Group+"/"+row.Name] = seen[row.Group][row.Name] > 0
		}
	}
	s.report.Whole.Coverage[name] = reached
}
