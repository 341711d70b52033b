package servercmd

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clientcmd"
	"github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/internal/spec"
)

func (t *tool) resetRoot() *cobra.Command {
	command := &cobra.Command{
		Use:   "reset-root --config FILE",
		Short: "replace a forgotten password of the root user",
		Long: cli.LongWithStatus(
			`Give the root user a new password, which is read from standard input. Stop one node, and run
this command in its place, as the same system user. The command starts that node, commits the
change, and stops the node again. The other nodes keep running; a quorum is needed.`,
			`Exit status: 0 the password is in effect; 1 the node could not start, or the cluster did not
confirm the change; 2 wrong usage or an invalid configuration.`,
			"viewstamp reset-root --config node.toml < new.password"),
		Args: cli.None,
	}
	flags := command.Flags()
	file := flags.String("config", "", "TOML configuration file of the stopped node")
	settings := flags.StringArray("set", nil, "override one key, as key=value; may be repeated")
	timeout := flags.Duration("timeout", time.Minute, "how long to wait for a quorum")
	command.RunE = func(command *cobra.Command, _ []string) error {
		if *file == "" || *file == cli.Dash {
			return cli.Usage(command, "expected --config with the node's TOML file")
		}
		config, err := node.LoadConfig(*file, os.Environ(), *settings)
		if err != nil {
			return err
		}
		config.Trace.Spec = spec.SHA256("Core")
		passwords, err := clientcmd.ReadPasswords(t.Env, command, "new password")
		if err != nil {
			return err
		}
		n, err := node.Start(config, node.NewLog(config.Log, t.Stderr))
		if err != nil {
			return t.Fail(err)
		}
		ctx, stop := context.WithTimeout(command.Context(), *timeout)
		ended := make(chan error, 1)
		go func() {
			ended <- n.Run(ctx)
			stop()
		}()
		name, err := n.ResetRootPassword(ctx, passwords[0])
		stop()
		if err == nil {
			fmt.Fprintf(t.Stdout, "changed the password of user %q; start the node again\n", name)
		}
		return t.Fail(multierr.Append(err, <-ended))
	}
	return command
}
