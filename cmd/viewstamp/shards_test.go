//go:build unix

package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// runShards runs all shards of a command and returns the files of their reports.
func runShards(t *testing.T, count int, arguments ...string) (files []string) {
	t.Helper()
	for i := 1; i <= count; i++ {
		status, stdout, stderr := program.Do(t, slices.Concat(arguments,
			[]string{"--json", "--shard", fmt.Sprintf("%d/%d", i, count)})...)
		require.NotEqual(t, cli.StatusUsage, status, stderr)
		files = append(files, clitest.Write(t, fmt.Sprintf("%d.json", i), stdout))
	}
	return files
}

func mergeShards(t *testing.T, arguments ...string) (status int, output string) {
	t.Helper()
	status, stdout, stderr := program.Do(t, append([]string{"report", "merge"}, arguments...)...)
	return status, stdout + stderr
}

func TestFourMergedShardsEqualTheUnshardedRun(t *testing.T) {
	t.Parallel()
	const good, bad = " testdata/fresh_read.jsonl", " testdata/stale_read.jsonl"
	for _, tc := range []struct {
		line string
		want int
	}{
		{"sim swarm --seeds 3..11 --ticks 200", cli.StatusPassed},
		{"sim swarm --seeds 1..8 --ticks 600 --faults heavy --defect send_first", cli.StatusFailed},
		{"sim swarm --seeds 1..100 --ticks 5", cli.StatusFailed}, // Too short for coverage.
		{"sim nodes --seeds 1..4 --ticks 40", cli.StatusPassed},
		{"lin check" + good + good + bad + good + good, cli.StatusFailed},
	} {
		t.Run(tc.line, func(t *testing.T) {
			t.Parallel()
			whole, _ := program.Exits(t, tc.want, tc.line+" --json")
			files := runShards(t, 4, strings.Fields(tc.line)...)
			slices.Reverse(files)
			status, merged := mergeShards(t, append(files, "--json")...)
			require.Equal(t, tc.want, status, merged)
			want, got := clitest.Checks(t, whole), clitest.Checks(t, merged)
			for _, checks := range [][]runner.Check{want, got} {
				for i := range checks {
					c := &checks[i]
					c.History = nil
					if c.Status == runner.Passed || c.Name == "sim/coverage" {
						c.Reproduce = "" // The merge spells the command line as it was given.
					}
					c.Reason = strings.Replace(c.Reason, "in any shard", "in 100 seeds", 1)
					if c.Name == "sim/coverage" {
						c.Reason = fmt.Sprint(slices.Sorted(strings.FieldsSeq(c.Reason + ",")))
					}
				}
			}
			require.ElementsMatch(t, want, got)
		})
	}
}

// With no time, every cfg is reported without being checked.
func TestShardsOfCheckAllHoldEveryCfgOnce(t *testing.T) {
	t.Parallel()
	names := func(report string) (all []string) {
		for _, c := range clitest.Checks(t, report) {
			all = append(all, c.Name+" "+string(c.Status))
		}
		return all
	}
	_, whole, _ := program.Do(t, "check", "--all", "--time", "1ns", "--json")
	files := runShards(t, 4, "check", "--all", "--time", "1ns")
	status, merged := mergeShards(t, append(files, "--json")...)
	require.Equal(t, cli.StatusUndecided, status)
	require.ElementsMatch(t, names(whole), names(merged))

	small, _ := program.Exits(t, cli.StatusPassed, "check --all --shard 300/1000 --json")
	require.Len(t, names(small), 1, "a shard does not judge coverage")
	require.Regexp(t, `"check/coverage":\{.*"action \w+":true`, small)
}

func TestADefectInOneShardFailsTheMergeWithItsCommand(t *testing.T) {
	t.Parallel()
	const good = "testdata/fresh_read.jsonl"
	files := runShards(t, 4, "lin", "check", good, good, "testdata/stale_read.jsonl", good)
	status, out := mergeShards(t, files...)
	require.Equal(t, cli.StatusFailed, status)
	require.Contains(t, out, "3 of 4 checks passed")
	_, line, _ := strings.Cut(out, "reproduce: viewstamp ")
	line, _, _ = strings.Cut(line, "\n")
	program.Exits(t, cli.StatusFailed, line)
}

func TestShardsOfTestAreMerged(t *testing.T) {
	t.Parallel()
	saved := t.TempDir() + "/failure.json"
	files := runShards(t, 2, "test", "--exec", clitest.IdleReplica, "--replicas", "1", "--steps", "4",
		"--seeds", "1..2", "--save", saved, "--timeout", "1m")
	status, out := mergeShards(t, files...)
	require.Equal(t, cli.StatusFailed, status, out)
	for _, want := range []string{"2 runs", "liveness violation (progress)", "--replay " + saved} {
		assert.Contains(t, out, want)
	}
}

func TestTheMergeAddsTheCountsOfIgnoredRules(t *testing.T) {
	t.Parallel()
	files := runShards(t, 2, "test", "--exec", clitest.IdleReplica, "--replicas", "1", "--steps", "4",
		"--seeds", "1..3", "--ignore", "progress", "--ignore", "catch-up", "--timeout", "1m")
	status, out := mergeShards(t, files...)
	require.Equal(t, cli.StatusUndecided, status, out)
	assert.Contains(t, out, "progress: ignored; 3 of 3 runs broke it, and 0 left it unjudged")
	assert.Contains(t, out, "catch-up: ignored; 0 of 3 runs broke it, and 3 left it unjudged")
}

func TestAMergeThatPassesNamesItsIgnoredRules(t *testing.T) {
	t.Parallel()
	const passed = `},"status":"passed","coverage":{"runs":2,"committed":5,` +
		`"ignored":[{"rule":"progress","broken":1,"unjudged":0}]}`
	status, out := mergeShards(t, twoShards(t, "test", passed, passed))
	require.Equal(t, cli.StatusPassed, status, out)
	assert.Contains(t, out, "progress: ignored; 2 of 4 runs broke it, and 0 left it unjudged")
}

// twoShards returns a file with two reports. Each text continues the object "whole".
func twoShards(t *testing.T, verb, first, second string) string {
	t.Helper()
	const format = `{"tool":"viewstamp","verb":%q,"shard":{"index":%d,"count":2},` +
		`"whole":{"command":"viewstamp x","build":"b"%s}` + "\n"
	return clitest.Write(t, "all.json",
		fmt.Sprintf(format, verb, 1, first)+fmt.Sprintf(format, verb, 2, second))
}

func TestTheMergeJudgesTheWhole(t *testing.T) {
	t.Parallel()
	cover := func(status string, action, goal bool) string {
		return fmt.Sprintf(`,"coverage":{"check/coverage":{"action A":%t,"goal G":%t}}},`+
			`"checks":[{"name":"a","status":%q}]`, action, goal, status)
	}
	const idle = `},"status":"undecided","coverage":{"committed":0}`
	const mutant = `},"checks":[{"name":"mutants/tlc","engine":"tlc","status":"passed",` +
		`"figures":{"mutants":1,"mutants_caught":1}},{"name":"check/%s","status":"passed"}]`
	const module = `},"checks":[],"spec":{"modules":{"VSR":"%d"}}`
	for _, tc := range [][4]string{
		{"check", cover("passed", true, false), cover("passed", false, true), "PASSED"},
		{"check", cover("passed", true, false), cover("passed", true, false), "never reached: goal G"},
		{"check", cover("passed", true, false), cover("undecided", true, false), "UNDECIDED"},
		{"check", fmt.Sprintf(module, 1), fmt.Sprintf(module, 2), "another version of module VSR"},
		{"check", `},"checks":[]`, `},"checks":[]`, "SKIPPED: 0 of 0"},
		{"test", idle, `},"status":"passed","coverage":{"committed":3}`, "PASSED"},
		{"test", idle, idle, "no run committed an op"},
		{
			"verify", fmt.Sprintf(mutant, "bug-start_hollow"),
			fmt.Sprintf(mutant, "bug-no_nonce"), "2/2 mutants caught",
		},
		{
			"verify", fmt.Sprintf(mutant, "bug-no_nonce"), fmt.Sprintf(mutant, "bug-no_nonce"),
			"1/1 mutants caught",
		},
		{"check", `},"checks":[{"name":"\u001b[2J","status":"failed"}]`, `},"checks":[]`, "\ufffd[2J"},
	} {
		status, out := mergeShards(t, twoShards(t, tc[0], tc[1], tc[2]))
		assert.Contains(t, out, tc[3])
		assert.Equal(t, strings.Contains(out, "PASSED"), status == cli.StatusPassed, out)
	}
}

func TestTheMergeRefusesWhatIsNotOneWholeRun(t *testing.T) {
	t.Parallel()
	const good = "testdata/fresh_read.jsonl"
	files := runShards(t, 2, "lin", "check", good, good)
	text := clitest.Read(t, files[1])
	changed := func(old, now string) string {
		require.Contains(t, text, old)
		return clitest.Write(t, "changed.json", strings.Replace(text, old, now, 1))
	}
	other := runShards(t, 2, "lin", "check", "--timeout", "5m", good, good)
	_, unsharded, _ := program.Do(t, "lin", "check", "--json", good)
	for _, tc := range []struct {
		second, want string
		status       int
	}{
		{"--verbose", "missing: 2", cli.StatusFailed},
		{"--verbose", "lin check " + good + " " + good + " --shard 2/2", cli.StatusFailed},
		{files[0], "shard 1/2 is repeated", cli.StatusFailed},
		{other[1], "another command line", cli.StatusFailed},
		{changed(`"count":2`, `"count":3`), "another number of shards", cli.StatusFailed},
		{changed(`"build":"`, `"build":"0`), "another build", cli.StatusFailed},
		{changed(`"build":`, `"plan":"0","build":`), "another list of jobs", cli.StatusFailed},
		{changed(`"status":"passed"`, `"status":"fine"`), "unknown status", cli.StatusUsage},
		{changed(`"count":2`, `"count":2000000000`), "not the report of a shard", cli.StatusUsage},
		{clitest.Write(t, "whole.json", unsharded), "not the report of a shard", cli.StatusUsage},
		{clitest.Write(t, "table.txt", "passed  lin"), "table.txt: report 1", cli.StatusUsage},
		{clitest.Write(t, "empty.json", ""), "did not finish", cli.StatusUsage},
		{clitest.Write(t, "cut.json", text[:len(text)/2]), "did not finish", cli.StatusUsage},
	} {
		status, out := mergeShards(t, files[0], tc.second)
		assert.Equal(t, tc.status, status, out)
		assert.Contains(t, out, tc.want)
	}

	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	_, err := packer.Write([]byte("\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")))
	require.NoError(t, err)
	require.NoError(t, packer.Close())
	status, out := mergeShards(t, files[0], clitest.Write(t, "2.json.gz", packed.String()))
	require.Equal(t, cli.StatusPassed, status, out)
}

// With no time, no cfg is searched, but each shard reads its files.
func TestTheMergeRefusesShardsThatHaveReadDifferentSpecs(t *testing.T) {
	t.Parallel()
	const cfg, shared = "INIT Init NEXT Next INVARIANT Inv\n", "---- MODULE Shared ----\n====\n"
	for _, tc := range []struct{ file, text, want string }{
		{"Shared.tla", "\ufeff" + strings.ReplaceAll(shared, "\n", "\r\n"), "0 of 2 checks passed"},
		{"Unused.tla", "---- MODULE Unused ----\n====\n", "0 of 2 checks passed"},
		{"Shared.tla", shared + "Other", `another version of \S*Shared.tla than shard 1/2`},
		{"A.cfg", cfg + "CHECK_DEADLOCK FALSE", `another version of \S*A.cfg than shard 1/2`},
		{"A_new.cfg", cfg, `A_new.cfg, which shard 1/2 has not`},
	} {
		dir := t.TempDir()
		write := func(name, text string) {
			require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
		}
		run := func(shard string) string {
			_, stdout, _ := program.Do(t, "check", dir, "--all", "--time=1ns", "--json", "--shard", shard)
			return clitest.Write(t, "shard.json", stdout)
		}
		write("Shared.tla", shared)
		for _, name := range []string{"A", "B"} {
			write(name+".tla", "---- MODULE "+name+" ----\nEXTENDS Shared\n====\n")
			write(name+".cfg", cfg)
		}
		first := run("1/2")
		write(tc.file, tc.text)
		_, out := mergeShards(t, first, run("2/2"))
		assert.Regexp(t, tc.want, out)
	}
	const with, without = `,"files":{"A.cfg":"1"}},"checks":[]`, `},"checks":[]`
	for _, file := range []string{
		twoShards(t, "check", with, without), twoShards(t, "check", without, with),
	} {
		_, out := mergeShards(t, file)
		assert.Contains(t, out, "SKIPPED: 0 of 0", "a report without digests merges")
	}
}

func TestWorkThatCannotBeSplitIsRefused(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"sim swarm --seeds 1..3 --shard 1/4":                 "found 3 seeds",
		"sim nodes --seeds 1..3 --shard 4/3":                 "expected I/N",
		"lin check --shard 1/2 a.jsonl":                      "found 1 files",
		"test --exec true --replay f.json --shard 1/2":       "no effect with --replay",
		"check --cfg ci-110 --shard 1/2":                     "splits the cfgs of --all",
		"check --all --serve 127.0.0.1:1":                    "one cfg",
		"check --cfg ci-110 --serve 10997":                   "expected HOST:PORT",
		"check --cfg ci-110 --serve 0.0.0.0:1":               "the one address",
		"check --cfg ci-110 --serve 127.0.0.1:1 --engine go": "remove --engine",
		"check --cfg ci-110 --worker 10997":                  "cannot be combined with --cfg",
	} {
		_, stderr := program.Exits(t, cli.StatusUsage, line)
		assert.Contains(t, stderr, want, line)
	}
}
