//go:build unix

package testcmd_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/testcmd"
)

var program = clitest.With(testcmd.Command)

func TestTestReportsSavesAndReplaysAFailure(t *testing.T) {
	t.Parallel()
	saved, page := filepath.Join(t.TempDir(), "f.json"), filepath.Join(t.TempDir(), "f.html")
	out, _ := program.Exits(t, cli.StatusFailed, "test --exec", clitest.IdleReplica, "--replicas", "1",
		"--steps", "4", "--save", saved, "--html", page, "--timeout", "1m")
	require.Contains(t, out, "FAILED: liveness violation (progress)")
	require.Contains(t, out, "--timeout 1m0s --replay "+saved)
	require.FileExists(t, page)

	out, _ = program.Exits(t, cli.StatusFailed, "test --exec", clitest.IdleReplica, "--replay", saved,
		"--json", "--timeout", "1m")
	require.Contains(t, out, `"rule":"progress"`)
}

func TestARunWithoutAFailureSaysThatItHasWrittenNoPage(t *testing.T) {
	t.Parallel()
	page := clitest.Write(t, "f.html", "an old failure")
	_, _, stderr := program.Do(t, "test", "--exec", clitest.IdleReplica, "--replicas", "1", "--seeds",
		"1", "--steps", "4", "--ignore", "progress", "--html", page, "--timeout", "1m")
	require.Contains(t, stderr, "found no failure, so "+page+" was not written")
}

func TestAnIgnoredRuleIsCountedAndStaysInTheCommandThatReproduces(t *testing.T) {
	t.Parallel()
	saved := filepath.Join(t.TempDir(), "f.json")
	run := func(status int, more ...string) string {
		more = append([]string{clitest.IdleReplica, "--timeout", "1m"}, more...)
		out, _ := program.Exits(t, status, "test --exec", more...)
		return out
	}
	out := run(cli.StatusFailed, "--replicas", "1", "--steps", "4", "--save", saved,
		"--ignore", "view-start", "--ignore", "catch-up,reply-again")
	require.Contains(t, out, " --ignore view-start --ignore catch-up --ignore reply-again ")

	// The replica commits nothing, so it cannot pass.
	out = run(cli.StatusUndecided, "--replay", saved, "--ignore", "progress")
	require.Contains(t, out, "unchecked:  progress: ignored; 1 of 1 runs broke it")
	require.Contains(t, out, "no rule was broken except the ignored progress")
	out = run(cli.StatusUndecided, "--replay", saved, "--ignore", "progress", "--json")
	require.Contains(t, out, `"ignored":[{"rule":"progress","broken":1,"unjudged":0}]`)
}

func TestTestReportsACrashAsAFinding(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	// The node is stuck in seed 1, and crashes in seed 2.
	node := strings.Replace(clitest.IdleReplica, "do ", `do case $l in *init*) run=$l;; `+
		`*tick*) case $run in *'"seed":2'*) echo boom >&2; exit 9;; esac;; esac; `, 1)
	out, _ := program.Exits(t, cli.StatusFailed, "test --exec", node, "--replicas", "1", "--seeds",
		"1..2", "--steps", "4", "--keep-going", "--save", dir+"/f.json", "--html", dir+"/f.html",
		"--timeout", "1m")
	for _, want := range []string{
		"crashed on tick: the program ended (exit status 9)", "\n  boom\n", " crashed\n",
		"fault 2 of 2", "crash (no-crash)", "liveness violation (progress)",
		"--replay " + dir + "/f-2.json",
	} {
		require.Contains(t, out, want)
	}
	require.FileExists(t, dir+"/f.html")
	require.FileExists(t, dir+"/f-2.html")
}

func TestTestRefusesBadUsageAndBrokenProcesses(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{
		"--exec is missing":          {},
		"expected 1 to 15":           {"--exec", "true", "--replicas", "99"},
		"it needs at least 3":        {"--exec", "true", "--replicas", "2", "--recovery", "diskless"},
		"it is a rule of safety":     {"--exec", "true", "--ignore", "agreement"},
		"the nearest is progress":    {"--exec", "true", "--ignore", "progres"},
		"expected a schedule":        {"--exec", "true", "--replay", clitest.Write(t, "f.json", "[]")},
		`last input: {"type":"init"`: {"--exec", "exit 3"},
	} {
		_, stderr := program.Exits(t, cli.StatusUsage, "test", args...)
		require.Contains(t, stderr, want)
	}
}

func TestTestPlaysAScenarioAndSavesAFailedExpectation(t *testing.T) {
	t.Parallel()
	saved := filepath.Join(t.TempDir(), "f.json")
	path := clitest.Write(t, "s.txt", "group 4\nrequest a 0\nexpect 3 has a\n")
	out, _ := program.Exits(t, cli.StatusFailed, "test --exec", clitest.IdleReplica, "--scenario",
		path, "--save", saved, "--timeout", "1m", "--show-steps")
	require.Contains(t, out, "line 2: request a 0\n")
	require.Contains(t, out, "FAILED: liveness violation (expect); 4 replicas")
	out, _ = program.Exits(t, cli.StatusFailed, "test --exec", clitest.IdleReplica, "--replay", saved,
		"--timeout", "1m")
	require.Contains(t, out, "expect 3 has a: that is not so")

	for want, args := range map[string][]string{
		"s.txt:1: ":                 {"--scenario", clitest.Write(t, "s.txt", "tick 7")},
		"no effect with --scenario": {"--scenario", path, "--one-way"},
		"needs --scenario":          {"--show-steps"},
	} {
		_, stderr := program.Exits(t, cli.StatusUsage, "test --exec true", args...)
		require.Contains(t, stderr, want)
	}
}

func TestScenariosListsPrintsAndWritesTheBuiltInOnes(t *testing.T) {
	t.Parallel()
	out, _ := program.Exits(t, cli.StatusPassed, "test scenarios")
	require.Contains(t, out, "elected_during_transfer\n    A replica is elected while it fetches")
	out, _ = program.Exits(t, cli.StatusPassed, "test scenarios elected_during_transfer")
	require.Contains(t, out, "\nduring 1 executed a\n")
	_, stderr := program.Exits(t, cli.StatusUsage, "test scenarios elected_during")
	require.Contains(t, stderr, "elected_during_transfer")

	edited := clitest.Write(t, "lost_disk_votes.txt", "tick 0")
	_, stderr = program.Exits(t, cli.StatusUsage, "test scenarios --out", filepath.Dir(edited))
	require.Contains(t, stderr, "has another text")
	dir := filepath.Join(t.TempDir(), "new")
	program.Exits(t, cli.StatusPassed, "test scenarios --out", dir)
	require.FileExists(t, filepath.Join(dir, "lost_disk_votes.txt"))
}
