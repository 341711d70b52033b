package tracecmd_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/judge/iggysim/sample"
)

func TestAnImportedLogGetsAVerdict(t *testing.T) {
	t.Parallel()
	log := clitest.Write(t, "cluster.log", "a line of another target\n"+
		strings.Join(sample.Standard(3), "\n")+"\n")
	out := filepath.Join(t.TempDir(), "cluster.jsonl")
	stdout, _ := program.Exits(t, cli.StatusPassed, "trace import --from iggy.sim", log, "--out", out)
	require.Contains(t, stdout, "1 foreign lines, 0 lost lines; 3 replicas, quorum 2, 2 groups")

	stdout, _ = program.Exits(t, cli.StatusPassed, "trace conform", out)
	require.Contains(t, stdout, "could not be checked")
	require.Contains(t, stdout, "what the trace cannot show")

	stdout, stderr := program.Exits(t, cli.StatusPassed, "trace import --from iggy.sim", log)
	require.True(t, strings.HasPrefix(stdout, `{"format":"viewstamp.trace"`), stdout)
	require.Contains(t, stderr, "foreign lines")
}

func TestABrokenLogIsRejectedAtItsLine(t *testing.T) {
	t.Parallel()
	place := sample.Break(sample.Standard(3), sample.ChecksumChanged)[0]
	log := clitest.Write(t, "cluster.log", strings.Join(place.Lines, "\n")+"\n")
	out := filepath.Join(t.TempDir(), "cluster.jsonl.zst")
	program.Exits(t, cli.StatusPassed, "trace import --from iggy.sim", log, "--out", out)
	stdout, _ := program.Exits(t, cli.StatusFailed, "trace conform", out)
	require.Contains(t, stdout, "SameChecksum: args.checksum expected")
	require.Contains(t, stdout, "known:")
}

func TestALogThatEndsInsideAnEventIsReportedAsTruncated(t *testing.T) {
	t.Parallel()
	log := clitest.Write(t, "cut.log", strings.Join(sample.Standard(3), "\n")+"\n"+
		`iggy.sim: sim_event="PrimaryElected" plane="metadata" repl`)
	program.Expect(t, "trace import --from iggy.sim "+log, cli.StatusPassed,
		"truncated inside this line")
}
