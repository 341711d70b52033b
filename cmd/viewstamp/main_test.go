package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/rootcmd"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/verify"
)

var program = clitest.Program(rootcmd.New)

// asProgram makes the test binary the program itself.
const asProgram = "VIEWSTAMP_TEST_AS_PROGRAM"

// TestMain is also the program that tests start as a process of its own.
func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		main()
	}
	os.Exit(m.Run())
}

func TestHelpListsEveryCommand(t *testing.T) {
	t.Parallel()
	help, _ := program.Exits(t, cli.StatusPassed, "--help")
	require.Regexp(t, `(?m)^  completion +\S`, help)
	for verb, zero := range map[string]string{
		"verify": "", "check": "passed", "trace": "passed", "sim": "passed", "lin": "",
		"client": "", "format": "formatted", "serve": "stopped", "dev": "stopped",
		"inspect": "a server would start", "version": "done",
	} {
		require.Regexp(t, `(?m)^  `+verb+` +\S`, help)
		stdout, _ := program.Exits(t, cli.StatusPassed, "help", verb)
		require.Contains(t, stdout, "Exit status: 0 "+zero, verb)
	}
	status, stdout, stderr := program.Do(t)
	require.Equal(t, cli.StatusUsage, status, "asked for nothing")
	require.Empty(t, stdout)
	require.Equal(t, help, stderr)
	_, short, _ := program.Do(t, "--version")
	_, whole, _ := program.Do(t, "version")
	require.Contains(t, short, "\ncommit ")
	require.True(t, strings.HasPrefix(whole, short))
}

func TestStatusesOfVerdicts(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		line string
		want int
	}{
		"a clean cfg":              {"check --cfg ci-110", cli.StatusPassed},
		"a mutant that is caught":  {"check --cfg bug-start_hollow", cli.StatusPassed},
		"a defect in a clean cfg":  {"check --cfg ci-110 --bug start_hollow", cli.StatusFailed},
		"flags with one dash":      {"check -cfg=ci-110 -engine go", cli.StatusPassed},
		"a history that may be":    {"lin check testdata/fresh_read.jsonl", cli.StatusPassed},
		"a history that cannot be": {"lin check testdata/stale_read.jsonl", cli.StatusFailed},
		"no time at all": {
			"lin check --timeout 1ns testdata/stale_read.jsonl", cli.StatusUndecided,
		},
		"an embedded scenario": {"sim scenario regress/4294", cli.StatusPassed},
		"a run":                {"sim run --seed 7 --ticks 300", cli.StatusPassed},
		"a run with a defect": {
			"sim run --seed 1 --ticks 600 --faults heavy --bug send_first", cli.StatusFailed,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			stdout, _ := program.Exits(t, tc.want, tc.line)
			if tc.want == cli.StatusFailed {
				require.Contains(t, stdout, "reproduce: viewstamp ")
			}
		})
	}
}

func TestATraceGoesRoundTheTool(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	// line runs a command line in which {} stands for the folder.
	line := func(want int, text string) (stdout, stderr string) {
		return program.Exits(t, want, strings.ReplaceAll(text, "{}", folder))
	}
	line(cli.StatusPassed, "sim run --seed 3 --ticks 400 --trace {}/run.jsonl --history {}/h.jsonl")
	line(cli.StatusPassed, "trace conform {}/run.jsonl")
	line(cli.StatusPassed, "lin check --html {}/h.html {}/h.jsonl")
	require.FileExists(t, filepath.Join(folder, "h.html"))

	stdout, _ := line(cli.StatusPassed,
		"trace gen --cfg ci-110 --cover edges --count 30 --out {}/edges")
	require.Contains(t, stdout, "30 traces")
	stdout, _ = line(cli.StatusPassed, "trace replay {}/edges")
	require.Contains(t, stdout, "total: 30 traces")
	_, stderr := line(cli.StatusUsage, "trace gen --cfg ci-110 --cover walks --out {}/edges")
	require.Contains(t, stderr, "30 traces already", "old and new ones would mix")

	line(cli.StatusPassed, "check --cfg bug-start_hollow --trace {}/mutant.jsonl")
	line(cli.StatusPassed, "trace replay {}/mutant.jsonl") // The cores refuse it.
	stdout, _ = line(cli.StatusFailed, "trace conform {}/mutant.jsonl")
	require.Contains(t, stdout, "no step of the model explains")
	stdout, _ = line(cli.StatusPassed, "trace show --replica 1 {}/mutant.jsonl")
	require.Contains(t, stdout, "must be refused")
}

func TestATraceWithoutItsEndIsExplainedUpToALine(t *testing.T) {
	t.Parallel()
	run := filepath.Join(t.TempDir(), "run.jsonl")
	program.Exits(t, cli.StatusPassed, "sim run --seed 7 --ticks 300 --trace", run)
	text := clitest.Read(t, run)
	cut := clitest.Write(t, "cut.jsonl", text[:len(text)*2/3])
	whole := strings.Count(text[:len(text)*2/3], "\n")
	stdout, _ := program.Exits(t, cli.StatusUndecided, "trace conform", cut)
	require.Contains(t, stdout, fmt.Sprintf("accepted up to line %d;", whole))
}

// A failing seed of whole processes: its trace says what became of one op.
func TestATraceOfWholeProcessesExplainsAnOp(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "run.jsonl")
	stdout, _ := program.Exits(t, cli.StatusFailed,
		"sim nodes --seeds 3..3 --ticks 300 --clients 3 --faults none --defect execute_twice --trace",
		file)
	require.Contains(t, stdout, "execution at tick")
	stdout, _ = program.Exits(t, cli.StatusPassed, "trace show --group 0 --op 1", file)
	require.Contains(t, stdout, "ClientRequest op=1")
	require.NotContains(t, stdout, "op=2 ")
}

func TestAFailingSeedBecomesAScenarioAndATrace(t *testing.T) {
	t.Parallel()
	story, trace := filepath.Join(t.TempDir(), "s.txt"), filepath.Join(t.TempDir(), "s.jsonl")
	stdout, _ := program.Exits(t, 1, "sim shrink --seed 3 --ticks 200 --defect execute_twice --out",
		story)
	require.Contains(t, stdout, "viewstamp sim scenario "+story)
	stdout, _ = program.Exits(t, 1, "sim scenario", story, "--trace", trace)
	require.Contains(t, stdout, "execution at tick")
	stdout, _ = program.Exits(t, cli.StatusPassed, "trace show --group 0 --op 3", trace)
	require.Contains(t, stdout, "WalkExecute")

	for fault, want := range map[string]int{"9 kill p0": 0, "9 kill p5": 3, "9 flood": 2} {
		story := clitest.Write(t, "own.txt", "nodes seed=5 ticks=50 replicas=3\n"+fault)
		program.Exits(t, want, "sim scenario", story)
	}
}

func TestATraceIsShownToPeopleAndToOtherTools(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	trace := filepath.Join(folder, "run.jsonl")
	passes := func(text string) string {
		t.Helper()
		text = strings.NewReplacer("{}", folder, "{trace}", trace).Replace(text)
		stdout, _ := program.Exits(t, cli.StatusPassed, text)
		return stdout
	}
	passes("sim run --seed 6 --faults heavy --ticks 600 --trace {trace}")
	for format, begin := range map[string]string{
		"itf": `{"#meta":`, "shiviz": `(?<host>`, "perfetto": `{"traceEvents":`,
		"mermaid": "sequenceDiagram\n",
	} {
		text := passes("trace export --to " + format + " {trace}")
		require.True(t, strings.HasPrefix(text, begin), format)
		passes("trace export --to " + format + " --out {}/x {trace}")
		require.Equal(t, text, clitest.Read(t, filepath.Join(folder, "x")))
	}
	all := passes("trace show {trace}")
	in0, in1 := passes("trace show --view 0 {trace}"), passes("trace show --view 1 {trace}")
	require.Contains(t, in1, "BecomePrimary")
	require.NotContains(t, in0, "BecomePrimary")
	require.Less(t, len(in0), len(all))
	require.Equal(t, all, passes("trace show --group 0 {trace}"))
	diagram := passes("trace show --view 1 --mermaid - {trace}")
	require.Contains(t, diagram, "StartView view=1")
	require.NotContains(t, diagram, "StartView view=2")
	passes("trace show --html {}/run.html {trace}")
	require.FileExists(t, filepath.Join(folder, "run.html"))
	passes("check --cfg bug-start_hollow --itf {}/x.itf.json")
	itf := clitest.Read(t, filepath.Join(folder, "x.itf.json"))
	require.Contains(t, itf, `"action_taken":"BecomePrimary(`)

	covered := passes("trace gen --cfg ci-111 --cover goals --out {}/goals")
	require.Regexp(t, `(?m)^ +[1-9]\d* +a nack drops an op$`, covered)
	require.Regexp(t, `(?m)^ +[1-9][\d,]* +R12$`, covered)
	require.NotContains(t, covered, "never seen")
	passes("trace replay {}/goals")
	require.Contains(t, passes("trace gen --cfg ci-111 --goal list"), "a nack drops an op\n")
	out, _ := program.Exits(t, cli.StatusPassed, "trace gen --cfg ci-111 --count 2 --goal",
		"a rejoined primary repairs a hollow op", "--out", filepath.Join(folder, "one"))
	require.Regexp(t, `(?m)^ +2 +a rejoined primary repairs a hollow op$`, out)
	covered = passes("trace gen --cfg ci-111 --cover walks --count 1 --out {}/walk")
	require.Contains(t, covered, "never seen: ")
}

// Every command that a check prints is one that this tool takes.
func TestReproduceCommandsAreCommands(t *testing.T) {
	t.Parallel()
	sections, err := verify.Plan(verify.Full(), verify.NoTLC("not in this test"))
	require.NoError(t, err)
	_, text, _ := program.Do(t,
		strings.Fields("sim run --seed 1 --ticks 200 --bug no_nonce --json")...)
	commands := regexp.MustCompile(`"reproduce":"([^"]+)"`).FindStringSubmatch(text)[1:]
	for _, section := range sections {
		for _, job := range section.Jobs {
			commands = append(commands, job.Reproduce)
		}
	}
	for _, line := range commands {
		for part := range strings.SplitSeq(line, " && ") {
			words := strings.Fields(part)
			require.Equal(t, "viewstamp", words[0])
			command, rest, err := rootcmd.New(&cli.Env{}).Find(words[1:])
			require.NoError(t, err, part)
			require.NoError(t, command.ParseFlags(rest), part)
			require.NoError(t, command.ValidateArgs(command.Flags().Args()), part)
			require.NotContains(t, []string{"viewstamp", "trace", "sim", "lin"}, command.Name(), part)
		}
	}
}

// The program itself, for what only a process has: its exit status and its two outputs.
func TestTheProgram(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		arguments string
		status    int
	}{
		{"version", cli.StatusPassed},
		{"check --cfg ci-110 --json", cli.StatusPassed},
		{"check --cfg ci-110 --bug start_hollow --json", cli.StatusFailed},
		{"trace conform nowhere.jsonl --json", cli.StatusUsage},
		{"lin check --timeout 1ns --json testdata/stale_read.jsonl", cli.StatusUndecided},
	} {
		result := spawn.Run(t, spawn.Self(asProgram+"=1", strings.Fields(tc.arguments)...))
		require.Equal(t, tc.status, result.Status, "%s: %s", tc.arguments, result.Stderr)
		if strings.Contains(tc.arguments, "--json") && tc.status != cli.StatusUsage {
			require.True(t, json.Valid([]byte(result.Stdout)), tc.arguments)
			require.Empty(t, result.Stderr, tc.arguments)
		}
		if tc.status == cli.StatusUsage {
			require.Empty(t, result.Stdout)
			require.Equal(t, 1, strings.Count(result.Stderr, "\n"))
		}
	}
}
