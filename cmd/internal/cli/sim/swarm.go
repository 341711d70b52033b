package sim

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/viewstamp/verify"
	"github.com/viewstamp/viewstamp/impl/sim"
	"github.com/viewstamp/viewstamp/impl/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/units"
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
than --seeds and --json selects only the first; 'sim nodes' has the flags of the second.

With at least %d seeds and --faults swarm, missing coverage is a failure too: every kind of
message, fault and refusal must occur in some run.`,
				coverageSeeds),
			"viewstamp sim swarm --seeds 1..500"),
		Args: cli.None,
	}
	flags := command.Flags()
	seeds := flags.String("seeds", "", "one seed or a range, such as 7 or 1..500")
	f.add(flags)
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, _ []string) error {
		from, to, err := parseSeeds(*seeds)
		if err != nil {
			return cli.Usage(command, "--%v", err)
		}
		options, err := f.options(command)
		if err != nil {
			return err
		}
		report := t.NewReport("sim swarm", *asJSON)
		coverage := options.Faults == sim.FaultsSwarm && to-from+1 >= coverageSeeds
		jobs := []verify.Job{verify.Swarm(from, to, options, coverage, report.Bar.Swarm)}
		shaped := false
		flags.Visit(func(f *pflag.Flag) { shaped = shaped || f.Name != "seeds" && f.Name != "json" })
		if !shaped {
			jobs = append(jobs, verify.Nodes(from, to, nodes.Options{}, coverage, report.Bar.Swarm))
		}
		report.Details = true
		ctx := command.Context()
		verify.Run(ctx, []verify.Section{{Jobs: jobs}}, 1,
			verify.Observer{Reported: report.Add})
		return report.End()
	}
	return command
}

// parseSeeds reads the value of --seeds.
func parseSeeds(text string) (from, to uint64, err error) {
	if from, to, err = units.ParseSeeds(text); err != nil {
		return 0, 0, fmt.Errorf("seeds %q: %w", text, err)
	}
	return from, to, nil
}
