package servercmd

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/broker/dev"
)

// iggyPort is where Apache Iggy's clients connect by default.
const iggyPort = 8090

func (t *tool) dev() *cobra.Command {
	command := &cobra.Command{
		Use:   "dev [--dir DIR] [--nodes N] [--iggy] [--port PORT]",
		Short: "run a local cluster for trying things out",
		Long: cli.LongWithStatus(
			`Start a cluster on loopback addresses, and stop it on SIGTERM or Ctrl-C.
With --dir the data is kept, and the next run with that directory continues from it. Without
--dir the data is deleted at the end.

Each server's configuration is stored beside its data, so you can kill a server and restart
it by hand. Source DIR/env in a shell to point 'viewstamp client' at the cluster.

With --iggy the cluster has Apache Iggy's defaults, so that Iggy's SDKs and examples work
unchanged: port 8090, user iggy with password iggy, and the profile of 'viewstamp format --iggy'.`,
			"Exit status: 0 stopped by a signal; 1 the cluster failed to start or run; 2 wrong usage.",
			"viewstamp dev",
			"viewstamp dev --dir try --nodes 3",
			"viewstamp dev --iggy --nodes 1"),
		Args: cli.None,
	}
	flags := command.Flags()
	dir := flags.String("dir", "", "keep the data in this directory instead of a temporary one")
	nodes := flags.Int("nodes", 3, "number of servers, 1 to 7")
	iggy := flags.Bool("iggy", false, "behave as an Apache Iggy server with its default settings")
	port := flags.Uint16("port", 0,
		"client port of the first server; 0 is any free port (default: 8090 with --iggy, else 0)")
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, _ []string) error {
		if *nodes < 1 || *nodes > vsr.ReplicaCountMax {
			return cli.Usage(command, "--nodes %d, expected 1 to %d", *nodes, vsr.ReplicaCountMax)
		}
		if *iggy && !flags.Changed("port") && !dev.Exists(*dir) {
			*port = iggyPort
		}
		program, err := os.Executable()
		if err != nil {
			return t.Fail(fmt.Errorf("locate the viewstamp executable: %w", err))
		}
		cluster, err := dev.Start(command.Context(), dev.Options{
			Dir: *dir, Replicas: *nodes, Log: t.Stderr, Iggy: *iggy, Port: *port,
			Program: func(config string) []string { return []string{program, "serve", "--config", config} },
		})
		if err != nil {
			return t.Fail(err)
		}
		if *asJSON {
			if err := json.NewEncoder(t.Stdout).Encode(cluster); err != nil {
				return t.Fail(fmt.Errorf("write JSON: %w", err))
			}
		} else {
			t.explain(cluster)
		}
		return t.Fail(cluster.Wait(command.Context()))
	}
	return command
}

// explain says how to use a cluster.
func (t *tool) explain(c *dev.Cluster) {
	line := func(format string, args ...any) { fmt.Fprintf(t.Stdout, format+"\n", args...) }
	tool := os.Args[0] // as it can be called from here
	line("A cluster of %d processes is ready.\n", len(c.PIDs))
	for i := range c.PIDs {
		line("  replica %d   pid %-7d clients %-16s metrics http://%s/metrics", i, c.PIDs[i],
			c.ClientAddresses[i], c.MetricsAddresses[i])
	}
	line("\nTry, in another terminal:")
	line("  %s", c.Export)
	line("  %s client stream create orders", tool)
	line("  %s client topic create orders eu", tool)
	line("  echo hello | %s client send orders eu", tool)
	line("  %s client tail orders eu --follow", tool)
	line("  curl http://%s/status", c.MetricsAddresses[0])
	line("  kill -9 %d     # another replica becomes primary", c.PIDs[0])
	line("  %s serve --config %s     # restart the killed server", tool, c.Configs[0])
	line("  %s inspect %s", tool, c.Dirs[0])
	line("\nCtrl-C stops the cluster.")
}
