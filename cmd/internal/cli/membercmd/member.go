package membercmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clientcmd"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/members"
)

const (
	exitHelp = "Exit status: 0 done; 1 refused, failed or interrupted; 2 wrong usage."
	goesOn   = `The change goes on if the command is interrupted or nodes restart. Repeat the command
to wait again. It needs the permission manage_servers, and feature level 2.`
	nodeHelp  = "NODE is a node's number, mesh address or host name, with or without the domain."
	startHelp = `Start the new node with an empty data_dir, cluster.key, cluster.address and
cluster.join, before or after this command.`
)

// Command returns "viewstamp member".
func Command(env *cli.Env) *cobra.Command {
	return cli.Parent("member", "list, add, remove, replace and move the nodes of a cluster", "",
		list(env),
		change(env, members.ActionAdd, &cobra.Command{
			Use: "add --mesh HOST:PORT --client HOST:PORT", Short: "add a node",
			Long: cli.LongWithStatus("Add a node, and wait until it votes. It counts in no quorum until "+
				"it has fetched all data.\n"+startHelp+" 'member remove' takes the change back.\n\n"+goesOn,
				exitHelp, "viewstamp member add --mesh node3:7100 --client node3:7101"),
		}),
		change(env, members.ActionRemove, &cobra.Command{
			Use: "remove NODE", Short: "remove a node",
			Long: cli.LongWithStatus(
				`Remove a node, and wait until no group needs it. The node then stops by itself. The command
refuses if too few of the other voters are healthy for a quorum.`+"\n"+nodeHelp+"\n\n"+goesOn,
				exitHelp, "viewstamp member remove 2"),
		}),
		change(env, members.ActionReplace, &cobra.Command{
			Use: "replace NODE --mesh HOST:PORT --client HOST:PORT", Short: "replace a node by a new one",
			Long: cli.LongWithStatus("Add a node, and remove NODE once the new one has fetched all data. "+
				"NODE may be down.\n"+nodeHelp+"\n"+startHelp+"\n\n"+goesOn,
				exitHelp, "viewstamp member replace 0 --mesh node3:7100 --client node3:7101"),
		}),
		change(env, members.ActionAddress, &cobra.Command{
			Use: "address NODE [--mesh HOST:PORT] [--client HOST:PORT]", Short: "change a node's address",
			Long: cli.LongWithStatus(
				`Tell all nodes and clients the new address of a node. Then restart that node there, with its
data directory. Stop the original before the node starts at the new address.
The command needs the permission manage_servers, and feature level 2.
`+nodeHelp,
				exitHelp, "viewstamp member address 1 --mesh 10.0.1.2:7100 --client 10.0.1.2:7101"),
		}))
}

func list(env *cli.Env) *cobra.Command {
	command := &cobra.Command{
		Use: "list", Short: "list the nodes, with the progress of a change", Args: cli.None,
		Long: cli.LongWithStatus(
			`List the members as the node that is asked knows them. This needs the permission read_servers.
A login needs a quorum, so use 'viewstamp status' without one.

A role is learner, joining, voter or leaving. During a change, GROUPS LEFT counts the groups that
a node has yet to fetch, or to see with their new voters.`,
			exitHelp, "viewstamp member list"),
	}
	asJSON := cli.JSONFlag(command.Flags())
	run := func(ctx context.Context, c *client.Client, _ []string) error {
		report, err := List(ctx, c)
		if err != nil {
			return err
		}
		return show(env, report, *asJSON)
	}
	return clientcmd.Connected(env, command, run)
}

func change(env *cli.Env, action members.Action, command *cobra.Command) *cobra.Command {
	r, flags := members.Request{Action: action}, command.Flags()
	if action != members.ActionRemove {
		flags.StringVar(&r.Mesh, "mesh", "", "the address at which the other nodes reach the node")
		flags.StringVar(&r.Client, "client", "", "the address at which clients reach the node")
	}
	noWait := action == members.ActionAddress
	if !noWait {
		flags.BoolVar(&noWait, "no-wait", false, "return as soon as the change has begun")
	}
	asJSON := cli.JSONFlag(flags)
	command.Args = func(command *cobra.Command, args []string) error {
		if err := checkNode(command, args, action); err != nil {
			return err
		}
		return checkAddresses(command, &r)
	}
	run := func(ctx context.Context, c *client.Client, args []string) error {
		report, err := begin(ctx, c, &r, args)
		if err == nil && !noWait {
			report, err = await(ctx, env, c, r, report)
		}
		if err != nil {
			return err
		}
		err = show(env, report, *asJSON)
		if action == members.ActionAddress && !*asJSON {
			fmt.Fprintf(env.Stdout, "now restart node %d at these addresses, unless it has them\n", r.Node)
		}
		return err
	}
	return clientcmd.Connected(env, command, run)
}

func checkAddresses(command *cobra.Command, r *members.Request) error {
	adds := r.Action == members.ActionAdd || r.Action == members.ActionReplace
	switch {
	case adds && (r.Mesh == "" || r.Client == ""):
		return cli.Usage(command, "missing flag, expected --mesh and --client of the new node")
	case r.Action == members.ActionAddress && r.Address == members.Address{}:
		return cli.Usage(command, "missing flag, expected --mesh, --client or both")
	}
	for _, flag := range [][2]string{{"--mesh", r.Mesh}, {"--client", r.Client}} {
		if err := members.CheckAddress(flag[1]); err != nil && flag[1] != "" {
			return cli.Usage(command, "%s: %v", flag[0], err)
		}
	}
	return nil
}

// List returns the members as the client's node has stored them.
func List(ctx context.Context, c *client.Client) (*members.Report, error) {
	return ask(ctx, c, protocol.CodeMembers, members.Request{Action: members.ActionList})
}

// listLatest is [List] as a linearizable read.
func listLatest(ctx context.Context, c *client.Client) (*members.Report, error) {
	list := members.Request{Action: members.ActionList}
	return ask(ctx, c, protocol.CodeMembers.Linearizable(), list)
}

func ask(
	ctx context.Context, c *client.Client, code protocol.Code, r members.Request,
) (*members.Report, error) {
	body, _ := json.Marshal(r) // No field can fail.
	answer, err := c.Query(ctx, code, body)
	if failure := (*client.Error)(nil); errors.As(err, &failure) {
		switch failure.Outcome.Status { //nolint:exhaustive // The others explain themselves.
		case protocol.StatusInvalidCommand:
			return nil, fmt.Errorf("%w; the node runs an older release, so upgrade all nodes", err)
		case protocol.StatusUnauthorized:
			return nil, errors.New("not permitted: a list needs the permission read_servers, and a " +
				"change needs manage_servers")
		}
	}
	if err != nil {
		return nil, err
	}
	report := &members.Report{}
	if err := json.Unmarshal(answer, report); err != nil {
		return nil, fmt.Errorf("decode the member list: %w", err)
	}
	return report, nil
}
