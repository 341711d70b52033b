package testcmd

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/vsrtest"
)

// scenarioSeeds is the default of --seeds with --scenario.
const scenarioSeeds = "1..3"

// scenariosCommand returns "viewstamp test scenarios".
func scenariosCommand(env *cli.Env) *cobra.Command {
	var folder string
	command := &cobra.Command{
		Use:   "scenarios [NAME]",
		Short: "list the built-in scenarios of 'viewstamp test', or print one",
		Long: cli.Long(`List the built-in scenarios, or print the one with a name. Each is a file for
'viewstamp test --scenario', and names the public source of its bug. Start from one to write your
own; see docs/conformance/write-a-scenario.md.`,
			"viewstamp test scenarios",
			"viewstamp test scenarios elected_during_transfer",
			"viewstamp test scenarios --out scenarios"),
		Args: cobra.ArbitraryArgs,
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return namesOf(vsrtest.BuiltInScenarios()), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(command *cobra.Command, args []string) error {
			if len(args) > 1 {
				return cli.Usage(command, "found %d names, expected at most one", len(args))
			}
			return showScenarios(env, args, folder)
		},
	}
	command.Flags().StringVar(&folder, "out", "", "write them into this `folder`, as NAME.txt")
	return command
}

func namesOf(all []vsrtest.Scenario) []string {
	return lists.Map(all, func(s vsrtest.Scenario) string { return s.Name })
}

func showScenarios(env *cli.Env, names []string, folder string) error {
	all := vsrtest.BuiltInScenarios()
	if len(names) > 0 {
		name, err := suggest.Pick("scenario", names[0], namesOf(all))
		if err != nil {
			return err
		}
		all = lists.Filter(all, func(s vsrtest.Scenario) bool { return s.Name == name })
	}
	switch {
	case folder != "":
		return writeScenarios(env, all, folder)
	case len(names) > 0:
		fmt.Fprint(env.Stdout, all[0].Text)
	default:
		for _, s := range all {
			fmt.Fprintf(env.Stdout, "%s\n    %s\n", s.Name, s.Summary())
		}
	}
	return nil
}

// writeScenarios writes nothing if that would replace a file that the user has edited.
func writeScenarios(env *cli.Env, all []vsrtest.Scenario, folder string) error {
	pathOf := func(s vsrtest.Scenario) string { return filepath.Join(folder, s.Name+".txt") }
	for _, s := range all {
		if old, err := os.ReadFile(pathOf(s)); err == nil && string(old) != s.Text {
			return fmt.Errorf("--out: %s exists and has another text; remove it, or name another folder",
				pathOf(s))
		}
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return fmt.Errorf("--out: %w", err)
	}
	for _, s := range all {
		if err := env.WriteFile(pathOf(s), []byte(s.Text)); err != nil {
			return fmt.Errorf("--out: %w", err)
		}
	}
	return nil
}

// readScenarios puts those of --scenario into the options, and returns their paths.
func (t *tester) readScenarios(command *cobra.Command) ([]string, error) {
	if len(t.scenarios) == 0 && t.options.ShowSteps {
		return nil, cli.Usage(command, "--show-steps needs --scenario")
	}
	for _, name := range []string{"replay", "shard", "one-way"} {
		if len(t.scenarios) > 0 && command.Flags().Changed(name) {
			return nil, cli.Usage(command, "--%s has no effect with --scenario; leave it out", name)
		}
	}
	for _, path := range t.scenarios {
		some, err := vsrtest.ReadScenarios(path)
		if err != nil {
			return nil, err
		}
		t.options.Scenarios = append(t.options.Scenarios, some...)
	}
	return namesOf(t.options.Scenarios), nil
}

// groupSizes returns those of the test, in ascending order.
func (t *tester) groupSizes() []int {
	var sizes []int
	for _, s := range t.options.Scenarios {
		sizes = append(sizes, cmp.Or(s.Replicas, t.options.Replicas))
	}
	if sizes == nil {
		return []int{t.options.Replicas}
	}
	slices.Sort(sizes)
	return slices.Compact(sizes)
}
