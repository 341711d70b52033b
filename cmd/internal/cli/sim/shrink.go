package sim

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/viewstamp/verify"
	"github.com/viewstamp/viewstamp/impl/sim/nodes"
)

func (t *tool) simShrink() *cobra.Command {
	var f nodesFlags
	command := &cobra.Command{
		Use:   "shrink --seed N [--out FILE]",
		Short: "the smallest run of whole processes that fails like a seed",
		Long: cli.Long(`Leave out kinds of fault, groups, clients, processes and ticks, and then single
faults, as long as the run fails in the same way. What is left is a scenario, a line
for each fault, which "sim scenario" runs; it is printed unless --out names a file.
The flags are those of "sim nodes", with which the seed fails. Runs of cores alone
("sim run") are not shrunk.`,
			"viewstamp sim shrink --seed 1 --defect send_first --out small.txt",
			"viewstamp sim scenario small.txt --trace small.jsonl"),
		Args: cli.None,
	}
	flags := command.Flags()
	seed := flags.Uint64("seed", 1, "a seed that fails")
	out := flags.String("out", "", "write the scenario to this file")
	f.add(flags)
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, _ []string) error {
		options, err := f.options(command)
		if err != nil {
			return err
		}
		options.Seed, options.Judge = *seed, verify.JudgeNodes
		report := t.NewReport("sim shrink", *asJSON)
		report.Details = true
		smallest, err := nodes.Shrink(command.Context(), options, func(runs int) {
			report.Bar.Show(fmt.Sprintf("%d runs", runs), runs, -1)
		})
		if err != nil {
			report.Bar.Clear()
			return fmt.Errorf("shrink seed %d: %w", *seed, err)
		}
		c := verify.NodesRun(smallest)
		c.Figures[verify.FigureFaults] = float64(len(smallest.Faults))
		c.Reproduce, c.Detail = options.Command(), smallest.Scenario()
		if *out != "" {
			if err := os.WriteFile(*out, []byte(c.Detail), 0o644); err != nil {
				report.Add(c) // It has the scenario, which may have taken minutes.
				return fmt.Errorf("write scenario: %w", err)
			}
			c.Reproduce, c.Detail = "viewstamp sim scenario "+*out, ""
		}
		report.Add(c)
		return report.End()
	}
	return command
}
