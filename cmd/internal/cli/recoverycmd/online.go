package recoverycmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clientcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/membercmd"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	recovery "github.com/viewstamp/viewstamp/internal/broker/backup"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

const exitHelp = "Exit status: 0 done; 1 refused or failed; 2 wrong usage."

// Commands returns level, backup, declare-copy, rebuild and give-up.
func Commands(env *cli.Env) []*cobra.Command {
	backup := cli.Parent("backup", "create, verify and restore backups", "",
		create(env), verify(env), restore(env))
	return []*cobra.Command{
		level(env), backup, declareCopy(env), rebuild(env, false), rebuild(env, true),
	}
}

func create(env *cli.Env) *cobra.Command {
	return clientcmd.Connected(env, &cobra.Command{
		Use: "create FILE", Short: "back up a running cluster", Args: cli.One("a new file"),
		Long: cli.LongWithStatus(
			`Copy a running cluster to FILE, and verify the copy. It has every write that was acknowledged
before the command began. Log in as root. FILE holds all messages and the password hashes.`,
			exitHelp, "viewstamp backup create monday.backup"),
	}, func(ctx context.Context, c *client.Client, args []string) error {
		summary, err := recovery.Create(ctx, c, args[0])
		if err == nil {
			fmt.Fprintln(env.Stdout, "created and verified", summary)
		}
		return err
	})
}

func level(env *cli.Env) *cobra.Command {
	command := &cobra.Command{
		Use: "level", Short: "show or raise the feature level of a cluster", Args: cli.None,
		Long: cli.LongWithStatus(
			`Show the feature level that the cluster uses, and the highest level of each node. Nodes can
go back to an older release as long as it has the cluster's level. A cluster enables level 7
by itself, once all nodes run a release that has it. --enable is for a later level, and cannot
be undone. It needs the user root, and all nodes must run.`,
			exitHelp, "viewstamp level", "viewstamp level --enable 7"),
	}
	want := command.Flags().Uint8("enable", 0, "enable this level, and wait until it is in use")
	run := func(ctx context.Context, c *client.Client, _ []string) error {
		for body, tries := []byte(nil), 0; ; body, tries = []byte{*want}, tries+1 {
			levels, err := c.Query(ctx, protocol.CodeLevel, body)
			if err != nil || len(levels) < 3 {
				return multierr.Combine(errors.New("ask for the feature levels"), err)
			}
			enabled, nodes := levels[0], levels[2:]
			lacking := slices.IndexFunc(nodes, func(has byte) bool { return has < *want })
			if *want > enabled && lacking < 0 && tries < 600 {
				time.Sleep(100 * time.Millisecond)
				continue
			}
			fmt.Fprintf(env.Stdout, "enabled   level %d\nrequired  level %d\n", enabled, levels[1])
			numbers, err := nodeNumbers(ctx, c, len(nodes))
			if err != nil {
				return err
			}
			for i, has := range nodes {
				text := map[bool]string{true: "not connected", false: fmt.Sprint("up to level ", has)}
				fmt.Fprintf(env.Stdout, "node %d    %s\n", numbers[i], text[has == 0])
			}
			switch {
			case *want > enabled && lacking < 0:
				return errors.New("not all nodes have confirmed the level yet: see their logs")
			case *want > enabled:
				return fmt.Errorf("level %d is not enabled: start node %d with a release that has it",
					*want, numbers[lacking])
			case *want != 0 && *want < enabled:
				return fmt.Errorf("level %d is enabled, and a level cannot be lowered", enabled)
			}
			return nil
		}
	}
	return clientcmd.Connected(env, command, run)
}

// nodeNumbers returns the numbers of a cluster's n nodes. They have gaps once a node has been
// removed.
func nodeNumbers(ctx context.Context, c *client.Client, n int) ([]int, error) {
	report, err := membercmd.List(ctx, c)
	if err != nil {
		return nil, err
	}
	if len(report.Members) != n {
		return nil, errors.New("the members have changed meanwhile; repeat the command")
	}
	return lists.Map(report.Members, func(m members.Status) int { return m.Node }), nil
}
