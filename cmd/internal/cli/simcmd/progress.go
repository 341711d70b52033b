package simcmd

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/sim/progress"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
)

func (t *tool) simProgress() *cobra.Command {
	command := &cobra.Command{
		Use:   "progress [SCOPE...]",
		Short: "search all states of small scopes for one in which a group is stuck",
		Long: cli.Long(
			`Visit all states that the protocol state machines reach within a small scope, such as one
write and one view change. From each state, each quorum must answer a write and a read alone, with
real timers. A failure prints its shortest steps, and the state of each replica that is stuck.

Without SCOPE, the command searches and lists the scopes of 'viewstamp verify'.`,
			"viewstamp sim progress",
			"viewstamp sim progress view-change --defect narrow_repair"),
		Args: cobra.ArbitraryArgs,
	}
	flags := command.Flags()
	nightly := flags.Bool("nightly", false, "search the larger scopes, which take minutes")
	defectNames := flags.StringSlice("defect", nil,
		"enable a built-in mutant of the protocol code, such as narrow_repair")
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, names []string) error {
		defects, err := parseDefects(command, *defectNames)
		if err != nil {
			return err
		}
		scopes, err := findScopes(command, names, *nightly)
		if err != nil {
			return err
		}
		var section runner.Section
		for _, scope := range scopes {
			section.Jobs = append(section.Jobs, verify.Progress(scope, defects))
		}
		report := t.NewReport("sim progress", *asJSON)
		report.Details = true
		return report.Run(command.Context(), []runner.Section{section})
	}
	return command
}

// findScopes returns the scopes that a command line selects.
func findScopes(command *cobra.Command, names []string, nightly bool) ([]progress.Scope, error) {
	switch {
	case nightly && len(names) > 0:
		return nil, cli.Usage(command, "expected either --nightly or the names of scopes")
	case nightly:
		return progress.NightlyScopes(), nil
	case len(names) == 0:
		return progress.GateScopes(), nil
	}
	all := slices.Concat(progress.GateScopes(), progress.NightlyScopes())
	known := lists.Map(all, func(s progress.Scope) string { return s.Name })
	var found []progress.Scope
	for _, name := range names {
		name, err := suggest.Pick("scope", name, known)
		if err != nil {
			return nil, cli.Usage(command, "%v", err)
		}
		found = append(found, all[slices.Index(known, name)])
	}
	return found, nil
}
