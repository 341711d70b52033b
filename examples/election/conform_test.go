package main

import (
	"bytes"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	runs   = flag.Uint64("runs", 500, "number of runs")
	bugs   = flag.String("bug", "", "deliberate bugs, with commas between them")
	ignore = flag.String("ignore", "", "a guard of the spec from which the program is known to differ")
)

func TestEachRunFollowsTheSpec(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("viewstamp"); err != nil {
		t.Skip("SKIPPED: viewstamp is not in PATH")
	}
	folder := t.ArtifactDir()
	for seed := range *runs {
		path := filepath.Join(folder, fmt.Sprintf("seed-%d.jsonl", seed))
		require.NoError(t, os.WriteFile(path, record(seed), 0o644))
	}
	check := exec.CommandContext(t.Context(), "viewstamp", "trace", "conform", "--spec", ".",
		"--set", "MaxTerm=1000", "--ignore="+*ignore, "--each", folder)
	check.Stdout, check.Stderr = os.Stdout, os.Stderr
	require.NoError(t, check.Run())
}

// record returns the log of all nodes, on a network that delays, repeats and loses messages.
func record(seed uint64) []byte {
	var log bytes.Buffer
	var nodes []*node
	for _, name := range names {
		nodes = append(nodes, newNode(name, *bugs, slog.New(slog.NewJSONHandler(&log, nil))))
	}
	random := rand.New(rand.NewPCG(seed, 0)) //nolint:forbidigo // This is the seeded source.
	network := nodes[0].timeout()
	for range 40 {
		n, m := nodes[random.IntN(len(nodes))], network[random.IntN(len(network))]
		switch {
		case random.IntN(16) == 0:
			network = append(network, n.timeout()...)
		case m.Type == "ask" && m.Src != n.name:
			network = append(network, n.onAsk(m)...)
		case m.Dst == n.name:
			n.onVote(m)
		}
	}
	return log.Bytes()
}
