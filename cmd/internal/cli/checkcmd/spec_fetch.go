package checkcmd

import (
	"cmp"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/tla/libraries"
)

const fetchHelp = `Download the TLA+ text of CommunityModules and of the library of TLAPS, with
their licences. Each file is verified by its SHA-256, and kept in the cache beside TLC. Later
commands use those modules without a flag, unless you have a module of the same name.

The files come from ` + libraries.Origin + `, or from the server that
` + libraries.EnvMirror + ` names. Modules that need Java code, such as IOUtils, are left out.`

// fetchCommand returns "viewstamp spec fetch".
func fetchCommand(env *cli.Env) *cobra.Command {
	return &cobra.Command{
		Use:   "fetch",
		Short: "download the common libraries of TLA+ modules",
		Long: cli.LongWithStatus(fetchHelp,
			"Exit status: 0 the libraries are in the cache; 2 a file cannot be fetched or stored.",
			libraries.Command),
		Args: cli.None,
		RunE: func(command *cobra.Command, _ []string) error {
			dir, err := libraries.Dir()
			if err != nil {
				return err
			}
			server := cmp.Or(os.Getenv(libraries.EnvMirror), libraries.Origin)
			fetched, err := libraries.Fetch(command.Context(), server, dir)
			if err != nil {
				return err
			}
			fmt.Fprintf(env.Stdout, "fetched %d files; the libraries are in %s\n", fetched, dir)
			return nil
		},
	}
}
