package checkcmd

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/spec"
)

// SpecCommand returns "viewstamp spec".
func SpecCommand(env *cli.Env) *cobra.Command {
	return cli.Parent("spec", "get the TLA+ specifications and libraries as files", "",
		exportCommand(env), fetchCommand(env))
}

func exportCommand(env *cli.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "export DIR",
		Short: "write the embedded TLA+ modules and cfgs to a folder",
		Long: cli.LongWithStatus(
			`Write the embedded TLA+ modules to DIR, and their cfgs to DIR/cfg/MODULE.
DIR must be new or empty. Edit the files, and check them with 'viewstamp check --spec DIR'.`,
			"Exit status: 0 written; 2 wrong usage, or the folder cannot be written.",
			"viewstamp spec export myspec"),
		Args: cli.One("a folder"),
		RunE: func(command *cobra.Command, args []string) error {
			dir := args[0]
			if entries, _ := os.ReadDir(dir); len(entries) > 0 || dir == cli.Dash {
				return cli.Usage(command, "cannot export to %s; name a new or empty folder", dir)
			}
			if err := spec.Export(dir); err != nil {
				return fmt.Errorf("export the spec: %w", err)
			}
			fmt.Fprintf(env.Stdout, "wrote %d modules and their cfgs to %s\n", len(spec.Modules()), dir)
			return nil
		},
	}
}
