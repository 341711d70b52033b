package benchcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/bench/benchnode"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// benchClients are the closed loops of 'bench node'.
var benchClients = []int{1, 16, 64}

const nodeHelp = `Start three nodes on this machine. Each client sends messages to one
partition and waits until a quorum has synced each one. The measurements alternate with a
baseline that only overwrites a preallocated file and syncs it, and with the replicated
logs in DIR. share is the cluster's median throughput relative to that column, and per_flush
the messages that one sync made durable. Use an idle machine.

--rows prints the project's performance table instead, or some of its rows:
  small    messages of --bytes from each number of --clients, against NATS JetStream with
           syncs and deduplication; /raft compares with etcd's Raft, and /peak is a node's memory
  shared   the same from callers that share one client; the line that ends in /1 compares
           with etcd's Raft on one shared connection
  large    4 producers, 4 partitions, batches of 250 x 1,000 B, against an ideal log that
           overwrites a ring file, and one that keeps its messages
  nats     4 producers, 1 partition, batches of 1,000 x 256 B, against NATS JetStream
  library  package replicate as in small, against etcd's Raft, hashicorp/raft and dragonboat
  embedded the same with the callers in the process of the primary, and their p99
  store    library with the state in bbolt, against hashicorp/raft and dragonboat
  polls    4 consumers poll 250 x 1,000 B at primaries and at backups, against NATS
  replicated  the workloads of small and large without the sync, against a persisted topic
  encrypted  the same workloads with TLS between the nodes, against none
  delivery the time from a send's acknowledgement to a waiting consumer, against the send
  waiting  the CPU time of the busiest node while 10,000 consumers wait; then all get a message
  memory   the peak memory of a node while 600 MB go to 40 partitions
  catchup  a backup returns after it missed 80 MB of a 2 GB partition, and writes go on
  idle     the CPU time of the busiest node with 1,000 idle partitions
  create   the creation of 10,000 partitions
The first eight need --peers bench/peers. A request is one batch. CPU time is that of all
three nodes, and peak memory that of the largest. MISSED marks a result that is short of its
goal, which does not change the exit status. catchup kills a node, so its peers log that.`

func (t *tool) benchNode() *cobra.Command {
	command := &cobra.Command{
		Use:   "node [--peers DIR]",
		Short: "measure the write throughput and latency of a three-node cluster",
		Long: cli.Long(nodeHelp,
			"viewstamp bench node",
			"viewstamp bench node --peers DIR --clients 16",
			"viewstamp bench node --peers bench/peers --rows small,large --rounds 3",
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
	rows := flags.StringSlice("rows", nil, "rows of the performance table, or all")
	scale := flags.Float64("scale", 1, "factor for the sizes of the workloads that fill a cluster")
	profiles := flags.String("profiles", "", "directory that receives a CPU profile of each node")
	command.RunE = func(command *cobra.Command, _ []string) (err error) {
		if slices.Equal(*rows, []string{"all"}) {
			*rows = benchnode.Rows()
		}
		if err := checkNodeFlags(command, o, *clients, *rows, *scale); err != nil {
			return err
		}
		o.Program, err = serveLine(*profiles)
		if err != nil {
			return t.Fail(err)
		}
		o.Warm, o.Log = o.Counted/4, t.Stderr
		ctx, report := command.Context(), t.newReport("node", *asJSON)
		if len(*rows) > 0 {
			if *scale < 1 {
				fmt.Fprintf(t.Stderr, "The sizes are scaled by %v; the goals are for full sizes.\n", *scale)
			}
			return t.printRows(ctx, report, *rows, func(row string) ([]benchnode.Line, error) {
				return benchnode.Measure(ctx, row, o, *clients, *scale)
			})
		}
		bench, err := benchnode.Start(ctx, o)
		if err != nil {
			return cmp.Or(ctx.Err(), t.Fail(err))
		}
		for _, count := range *clients {
			for _, c := range compareNodes(ctx, bench, count, o.Bytes) {
				report.Add(c)
			}
		}
		return multierr.Append(t.end(report), bench.Close())
	}
	return command
}

func checkNodeFlags(
	command *cobra.Command, o benchnode.Options, clients []int, rows []string, scale float64,
) error {
	unknown := func(row string) bool { return !slices.Contains(benchnode.Rows(), row) }
	compares := func(row string) bool { return slices.Contains(benchnode.Rows()[:8], row) }
	_, noPeers := os.ReadDir(o.Peers)
	switch {
	case o.Rounds < 1:
		return cli.Usage(command, "--rounds %d, expected at least 1", o.Rounds)
	case o.Counted < 10*time.Millisecond:
		return cli.Usage(command, "--turn %s, expected at least 10ms", o.Counted)
	case o.Bytes < 16 || o.Bytes > 1<<20:
		return cli.Usage(command, "--bytes %d, expected 16 to 1048576", o.Bytes)
	case len(clients) == 0 || slices.Min(clients) < 1 || slices.Max(clients) > 1024:
		return cli.Usage(command, "--clients %v, expected 1 to 1024 each", clients)
	case slices.ContainsFunc(rows, unknown):
		return cli.Usage(command, "--rows %q, expected all or some of %v", rows, benchnode.Rows())
	case !(scale > 0 && scale <= 1):
		return cli.Usage(command, "--scale %v, expected more than 0 and at most 1", scale)
	case slices.ContainsFunc(rows, compares) && noPeers != nil:
		return cli.Usage(command, "--peers %q is no directory, and the rows small, shared, "+
			"large, nats, library, embedded, store and polls need one; give --peers bench/peers", o.Peers)
	}
	return nil
}

// serveLine returns the command line of a node. Profiles are numbered in the order of the starts.
func serveLine(profiles string) (func(config string, settings ...string) []string, error) {
	program, err := os.Executable()
	if err == nil && profiles != "" {
		err = os.MkdirAll(profiles, 0o750)
	}
	started := 0
	return func(config string, settings ...string) []string {
		serve := []string{program, "serve", "--config", config}
		for _, setting := range settings {
			serve = append(serve, "--set", setting)
		}
		if profiles != "" {
			serve = append(serve, "--cpu-profile", filepath.Join(profiles, fmt.Sprint(started, ".prof")))
		}
		started++
		return serve
	}, err
}

// printRows prints each row as soon as it is measured. A row that fails does not stop the others.
func (t *tool) printRows(ctx context.Context, report *cli.Report, rows []string,
	measure func(row string) ([]benchnode.Line, error),
) error {
	out := t.Stdout
	if report.JSON {
		out = io.Discard
	}
	fmt.Fprintln(out, "row              median                  goal rounds  system    requests/s"+
		"  p50 ms  p99 ms CPU us/req peak MiB failed")
	for _, row := range rows {
		lines, err := measure(row)
		reproduce := "make bench-node ROWS=" + row
		if ctx.Err() != nil {
			fmt.Fprintf(out, "%-14s no result: interrupted\n", row)
			report.Add(runner.Interrupted(ctx, "bench/"+row, runner.EngineGo, reproduce))
			break
		}
		for _, l := range lines {
			figures := runner.Figures{"median": l.Value, "rounds": float64(l.Rounds)}
			text := fmt.Sprintf("%-14s %8.2f %-12s %8s %6d", l.Name, l.Value, l.Unit, l.Goal, l.Rounds)
			for i, s := range l.Systems {
				if i > 0 {
					text += fmt.Sprintf("\n%52s", "")
				}
				p50, p99, cpu := s.P50.Seconds()*1e3, s.P99.Seconds()*1e3, s.CPU.Seconds()*1e6
				text += fmt.Sprintf("  %-9s %10.0f %7.2f %7.2f %10.1f %8.0f %6d", s.Name, s.PerSecond,
					p50, p99, cpu, s.PeakMiB, s.Failed)
				maps.Copy(figures, runner.Figures{
					s.Name + "_per_second": s.PerSecond, s.Name + "_p50_ms": p50, s.Name + "_p99_ms": p99,
					s.Name + "_cpu_us": cpu, s.Name + "_mib": s.PeakMiB, s.Name + "_failed": float64(s.Failed),
				})
			}
			if figures["goal_met"] = 1; !l.Met() {
				figures["goal_met"], text = 0, text+"  MISSED"
			}
			fmt.Fprintln(out, text)
			report.Add(runner.Done("bench/"+l.Name, runner.EngineGo, figures, reproduce))
		}
		if err != nil {
			fmt.Fprintf(out, "%-14s no result: %v\n", row, err)
			report.Add(runner.Errored("bench/"+row, runner.EngineGo, reproduce, err))
		}
	}
	if report.JSON {
		return report.End()
	}
	return cli.VerdictError{Status: runner.Judge(report.Checks)}
}

// compareNodes is a check for each thing that was compared.
func compareNodes(ctx context.Context, bench *benchnode.Bench, count, bytes int) []runner.Check {
	name := fmt.Sprintf("bench/node-%d-%d", bytes, count)
	reproduce := fmt.Sprintf("viewstamp bench node --clients %d --bytes %d", count, bytes)
	found, err := bench.Run(ctx, count)
	if ctx.Err() != nil {
		return []runner.Check{runner.Interrupted(ctx, name, runner.EngineGo, reproduce)}
	} else if err != nil {
		return []runner.Check{runner.Errored(name, runner.EngineGo, reproduce, err)}
	}
	var checks []runner.Check
	for i, c := range found.Compared {
		figures := runner.Figures{
			"per_second": c.PerSecond, "p50_us": float64(c.P50.Microseconds()),
			"p99_us": float64(c.P99.Microseconds()), "failed": float64(c.Failed),
		}
		if i == 0 {
			figures["per_flush"] = found.PerFlush
		} else {
			figures["share"] = c.Share
		}
		checks = append(checks, runner.Done(name+"/"+c.Name, runner.EngineGo, figures, reproduce))
	}
	for _, peer := range slices.Sorted(maps.Keys(found.Absent)) {
		checks = append(checks, runner.Check{
			Name: name + "/" + peer, Engine: runner.EngineGo, Status: runner.Skipped,
			Reason:  found.Absent[peer],
			Figures: runner.Figures{}, Reproduce: reproduce,
		})
	}
	return checks
}
