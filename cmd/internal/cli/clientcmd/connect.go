package clientcmd

import (
	"context"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/client"
)

// Connected gives a command the flags of a connection, and makes it run with a client.
func Connected(env *cli.Env, command *cobra.Command,
	run func(ctx context.Context, c *client.Client, args []string) error,
) *cobra.Command {
	var f clientFlags
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.add(all)
	all.VisitAll(func(flag *pflag.Flag) {
		if flag.Name != "json" {
			command.Flags().AddFlag(flag)
		}
	})
	command.RunE = func(command *cobra.Command, args []string) error {
		return (&tool{env}).withClient(command, &f, func(ctx context.Context, c *client.Client) error {
			return run(ctx, c, args)
		})
	}
	return command
}
