package simcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/verify"
)

func (t *tool) simShrink() *cobra.Command {
	var f nodesFlags
	command := &cobra.Command{
		Use:   "shrink --seed N [--out FILE]",
		Short: "reduce a failing seed of 'sim nodes' to a minimal scenario",
		Long: cli.LongWithStatus(
			`Reduce a failing run of 'sim nodes'. Shrink removes kinds of fault, groups, clients,
servers, ticks and then single faults, as long as the run still fails in the same way. The
result is a scenario with one line for each fault, which 'sim scenario' runs.

Pass the flags with which the seed failed. Runs of 'sim run' cannot be shrunk.`,
			`Exit status: 1 the run was shrunk and still fails; 2 wrong usage, or the seed does not fail;
3 interrupted.`,
			"viewstamp sim shrink --seed 1 --defect send_first --out small.txt",
			"viewstamp sim scenario small.txt --trace small.jsonl"),
		Args: cli.None,
	}
	flags := command.Flags()
	seed := flags.Uint64("seed", 1, "the failing seed")
	out := flags.String("out", "",
		"write the scenario to this file instead of the report; - is standard output")
	f.add(flags)
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, _ []string) error {
		options, err := f.options(command)
		if err != nil {
			return err
		}
		if err := t.Outputs(command, nil, "out"); err != nil {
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
			if err := t.WriteFile(*out, []byte(c.Detail)); err != nil {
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
