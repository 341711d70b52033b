package replicate_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/replicate"
)

var (
	stateMiB = flag.Int("state", 1024, "MiB of state in BenchmarkLargeState")
	spareMiB = flag.Int("spare", 256, "GOMEMLIMIT of its nodes, in MiB above the state; 0: none")
	padMiB   = flag.Int("pad", 4, "MiB/s of large commands during its catch-up, at least 1")
)

// remote is a node in a process of its own.
type remote struct {
	b       *testing.B
	config  replicate.Config
	process *spawn.Process
	orders  *json.Encoder
	reports *json.Decoder
}

func (r *remote) start(origin replicate.Origin) {
	r.config.Dir = r.b.TempDir() // Removing the old one would stall the disk that all nodes share.
	require.NoError(r.b, replicate.Format(r.config, origin))
	config, err := json.Marshal(map[string]any{
		"Dir": r.config.Dir, "Cluster": r.config.Cluster, "Peers": r.config.Peers, "Self": r.config.Self,
	})
	require.NoError(r.b, err)
	command := spawn.Self(nodeVariable + "=" + string(config))
	command.Stderr = os.Stderr
	if *spareMiB > 0 {
		command.Env = append(command.Env, fmt.Sprintf("GOMEMLIMIT=%dMiB", *stateMiB+*spareMiB))
	}
	in, err := command.StdinPipe()
	require.NoError(r.b, err)
	out, err := command.StdoutPipe()
	require.NoError(r.b, err)
	r.orders, r.reports = json.NewEncoder(in), json.NewDecoder(out)
	r.process.Start(command)
}

func (r *remote) order(order string) (report nodeReport) {
	require.NoError(r.b, r.orders.Encode(order))
	require.NoError(r.b, r.reports.Decode(&report))
	return report
}

// observe polls the nodes until their reports meet a condition, and publishes the phase's figures.
func observe(b *testing.B, phase string, nodes []*remote, done func([3]nodeReport) bool) {
	var first, now [3]nodeReport
	var longest time.Duration
	var peakMiB float64
	began := b.Elapsed()
	for i, node := range nodes {
		first[i] = node.order("report")
	}
	require.Eventually(b, func() bool {
		for i, node := range nodes {
			now[i] = node.order("report")
			longest, peakMiB = max(longest, now[i].Longest), max(peakMiB, now[i].PeakMiB)
		}
		return done(now)
	}, 10*time.Minute, 100*time.Millisecond)
	seconds := (b.Elapsed() - began).Seconds()
	const applied = "commands_applied_total"
	fmt.Fprintf(os.Stderr, "%s: %.0f s, longest write %s, peak %.0f MiB\n", phase, seconds, longest,
		peakMiB)
	b.ReportMetric(seconds, phase+"-s")
	b.ReportMetric((now[0].Metrics[applied]-first[0].Metrics[applied])/seconds, phase+"-writes/s")
	b.ReportMetric(longest.Seconds(), phase+"-longest-write-s")
	b.ReportMetric(peakMiB-float64(*stateMiB), phase+"-MiB-beyond-state")
}

// BenchmarkLargeState runs three processes, of which two write values of 1 KiB without a pause. It
// adds 32 MiB/s of large commands until each node has taken two snapshots of the whole state. It
// then sets that rate to -pad, and replaces the third node's disk.
func BenchmarkLargeState(b *testing.B) {
	peers, err := ports.Free(3)
	require.NoError(b, err)
	var nodes []*remote
	for i := range peers {
		config := replicate.Config{Cluster: "large", Peers: peers, Self: i}
		process := spawn.New(b, fmt.Sprint("node ", i))
		nodes = append(nodes, &remote{b: b, config: config, process: process})
		nodes[i].start(replicate.NewCluster)
	}
	for range *stateMiB << 20 / (growValues * valueBytes) {
		nodes[0].order("grow")
	}
	nodes[0].order("write")
	nodes[1].order("write")
	nodes[0].order((time.Second / 32).String())
	var goal [3]float64
	observe(b, "snapshots", nodes, func(reports [3]nodeReport) bool {
		all := true
		for i, r := range reports {
			if goal[i] == 0 || r.Metrics["snapshot_bytes"] < float64(*stateMiB<<20) {
				goal[i] = r.Metrics["snapshots_total"] + 2
			}
			all = all && r.Metrics["snapshots_total"] >= goal[i]
		}
		return all
	})
	nodes[0].order((time.Second / time.Duration(max(*padMiB, 1))).String())
	nodes[2].process.Kill()
	nodes[2].start(replicate.LostDisk)
	observe(b, "catchup", nodes, func(r [3]nodeReport) bool {
		const lagOps = 100
		return r[2].Metrics["ready"] == 1 &&
			r[2].Metrics["op_applied"]+lagOps >= r[0].Metrics["op_applied"]
	})
	b.ReportMetric(nodes[2].order("report").Metrics["transfers_total"], "transfers")
}
