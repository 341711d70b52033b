package bench

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/viewstamp/benchnode"
	"github.com/viewstamp/viewstamp/cmd/viewstamp/verify"
)

// benchClients are the closed loops of 'bench node'.
var benchClients = []int{1, 16, 64}

func (t *tool) benchNode() *cobra.Command {
	command := &cobra.Command{
		Use:   "node [--peers DIR]",
		Short: "measure the write throughput and latency of a three-node cluster",
		Long: cli.Long(
			`Start three nodes on this machine. Each client sends messages to one partition and
waits until a quorum has synced each one. The measurements alternate with a baseline that
only overwrites a preallocated file and syncs it, and with the replicated logs in DIR.
share is the cluster's median throughput relative to that column. Use an idle machine.`,
			"viewstamp bench node",
			"viewstamp bench node --peers DIR --clients 16",
			"viewstamp bench node --alone --clients 64,256"),
		Args: cli.None,
	}
	flags := command.Flags()
	clients := flags.IntSlice("clients", benchClients, "how many clients at once; may be repeated")
	var o benchnode.Options
	flags.StringVar(&o.Dir, "dir", "", "directory on the disk to measure; "+
		"empty selects the temporary directory")
	flags.StringVar(&o.Peers, "peers", "", "directory of the peers' sources; none if empty")
	flags.BoolVar(&o.Alone, "alone", false, "also measure nodes without request batching")
	flags.IntVar(&o.Bytes, "bytes", 256, "size of a message, such as 256 or 4KiB")
	cli.Bytes(flags, "bytes")
	flags.IntVar(&o.Rounds, "rounds", 5, "measurements of each system")
	flags.DurationVar(&o.Counted, "turn", 2*time.Second, "length of one measurement")
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, _ []string) error {
		switch {
		case o.Rounds < 1 || o.Counted < 10*time.Millisecond || o.Bytes < 16 || o.Bytes > 1<<20:
			return cli.Usage(command, "--rounds %d --turn %s --bytes %d, expected at least 1, 10ms and "+
				"16 to 1048576", o.Rounds, o.Counted, o.Bytes)
		case len(*clients) == 0 || slices.Min(*clients) < 1 || slices.Max(*clients) > 1024:
			return cli.Usage(command, "--clients %v, expected 1 to 1024 each", *clients)
		}
		program, err := os.Executable()
		if err != nil {
			return t.Fail(fmt.Errorf("find this program: %w", err))
		}
		o.Program = func(config string, settings ...string) []string {
			serve := []string{program, "serve", "--config", config}
			for _, setting := range settings {
				serve = append(serve, "--set", setting)
			}
			return serve
		}
		o.Warm, o.Log = o.Counted/4, t.Stderr
		report := t.newReport("node", *asJSON)
		bench, err := benchnode.Start(command.Context(), o)
		if err != nil {
			return t.Fail(err)
		}
		for _, count := range *clients {
			for _, c := range compareNodes(command.Context(), bench, count, o.Bytes) {
				report.Add(c)
			}
		}
		return multierr.Append(t.end(report), bench.Close())
	}
	return command
}

// compareNodes is a check for each thing that was compared.
func compareNodes(ctx context.Context, bench *benchnode.Bench, count, bytes int) []verify.Check {
	name := fmt.Sprintf("bench/node-%d-%d", bytes, count)
	reproduce := fmt.Sprintf("viewstamp bench node --clients %d --bytes %d", count, bytes)
	found, err := bench.Run(ctx, count)
	if err != nil {
		return []verify.Check{verify.Errored(name, verify.EngineGo, reproduce, err)}
	}
	var checks []verify.Check
	for i, c := range found.Compared {
		figures := verify.Figures{
			"per_second": c.PerSecond, "p50_us": float64(c.P50.Microseconds()),
			"p99_us": float64(c.P99.Microseconds()), "failed": float64(c.Failed),
		}
		if i == 0 {
			figures["per_flush"] = found.PerFlush
		} else {
			figures["share"] = c.Share
		}
		checks = append(checks, verify.Done(name+"/"+c.Name, verify.EngineGo, figures, reproduce))
	}
	for _, peer := range slices.Sorted(maps.Keys(found.Absent)) {
		checks = append(checks, verify.Check{
			Name: name + "/" + peer, Engine: verify.EngineGo, Status: verify.Skipped,
			Reason:  found.Absent[peer],
			Figures: verify.Figures{}, Reproduce: reproduce,
		})
	}
	return checks
}
