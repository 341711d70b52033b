package root

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/bench"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/check"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/client"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/lin"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/server"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/sim"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/trace"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/verify"
)

// New returns the whole command tree.
func New(env *cli.Env) *cobra.Command {
	root := &cobra.Command{
		Use:           "viewstamp",
		Short:         "Check a Viewstamped Replication protocol, its model, its code and its traces.",
		SilenceErrors: true,
		SilenceUsage:  true,
		RunE:          cli.Group,
		Args:          cobra.ArbitraryArgs,
	}
	root.CompletionOptions.HiddenDefaultCmd = true
	root.SetFlagErrorFunc(func(command *cobra.Command, err error) error {
		return cli.Usage(command, "%v", err)
	})
	root.AddCommand(
		verify.Command(env),
		check.Command(env),
		trace.Command(env),
		sim.Command(env),
		lin.Command(env),
		bench.Command(env),
		client.Command(env),
		version(env),
	)
	root.AddCommand(server.Commands(env)...)
	helpOfOthers := root.HelpFunc()
	root.SetHelpFunc(func(command *cobra.Command, args []string) {
		if command != root {
			helpOfOthers(command, args)
			return
		}
		fmt.Fprint(command.OutOrStdout(), rootHelp(root))
	})
	return root
}

// rootHelp is the first page that a newcomer reads.
func rootHelp(root *cobra.Command) string {
	var b strings.Builder
	b.WriteString(`Usage: viewstamp <command> [flags]

Check a Viewstamped Replication protocol and what was built by it: the TLA+ modules, the
reference model, the production core, recorded traces and the histories of clients.

`)
	for _, command := range root.Commands() {
		if !command.IsAvailableCommand() || command.Name() == "help" {
			continue
		}
		if !command.HasAvailableSubCommands() {
			fmt.Fprintf(&b, "  %-15s %s\n", command.Name(), command.Short)
			continue
		}
		for _, below := range command.Commands() {
			fmt.Fprintf(&b, "  %-15s %s\n", command.Name()+" "+below.Name(), below.Short)
		}
	}
	b.WriteString(`
Start here:
  viewstamp verify --quick                       a slice of everything, in a minute
  viewstamp check --cfg ci-111                   all states of one small configuration
  viewstamp check --bug no_nonce                 a deliberate defect, and how it shows
  viewstamp sim run --seed 7 --trace run.jsonl   one run; the same seed gives the same run
  viewstamp trace show --op 21 run.jsonl         what happened to op 21
  viewstamp trace conform run.jsonl              is each step one that the model allows?

` + cli.ExitStatusHelp + `

'viewstamp help <command>' lists flags with units and defaults.
`)
	return b.String()
}
