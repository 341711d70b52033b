package main

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/rootcmd"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
)

// The examples of each command's help run in order, in a directory of their own. Each must pass
// without a warning, unless it switches a defect on, and then it must fail.

// onlyParsed matches the examples that do not run, by what they need.
var onlyParsed = regexp.MustCompile(strings.Join([]string{
	// A user's own files or program.
	`\.tla\b|\.edn\b|--exec |--spec |--config |--from iggy|store/latest|my-folder|\.states\.jsonl`,
	`node\d\.jsonl|report merge| /\w`,
	// A network, other nodes or fixed ports.
	`^viewstamp (spec fetch|status|dev|play|member (add|address|remove|replace))\b`,
	// Minutes, or a signal to end.
	`^viewstamp (bench|verify|prove|sim progress$)|--seeds 1\.\.\d{3}|--cfg all`,
	`--follow|group join`,
}, "|"))

// preparations are the scripts that make what the examples of a command take as given. The first
// entry whose name begins the command's path applies.
var preparations = [][2]string{
	{"trace show", recordRun},
	{"trace export", recordRun},
	{"trace merge", recordRun},
	{"lin check", "viewstamp sim run --ticks 300 --history h.jsonl"},
	{"sim scenario", `printf 'cluster\nrequest\nsettle\n----\n' > mine.txt`},
	{"client group", fillShop},
	{"client ", fillShop + `
		viewstamp client group create shop orders packers
		viewstamp client offset shop orders --consumer billing --partition 0 --store 0
		echo key,value > orders.csv`},
	{"backup restore", takeBackup},
	{"backup verify", takeBackup},
}

const (
	takeBackup = "viewstamp backup create monday.backup"
	recordRun  = "viewstamp sim run --seed 7 --trace run.jsonl"
	fillShop   = `viewstamp client stream create shop
		viewstamp client topic create shop orders
		seq 100 > lines.txt
		viewstamp client send shop orders lines.txt`
)

// examplesOf returns the examples in a command's help.
func examplesOf(command *cobra.Command) (examples []string) {
	_, rest, _ := strings.Cut(command.Long, "\nExamples:\n")
	block, _, _ := strings.Cut(rest, "\n\n")
	for line := range strings.Lines(block) {
		examples = append(examples, strings.TrimSpace(line))
	}
	return examples
}

// parseExample checks the command, the flags and the arguments of each call in a shell line.
func parseExample(example string) error {
	for call := range strings.SplitSeq(example, " | ") {
		words := regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`).FindAllString(call, -1)
		if words[0] != "viewstamp" {
			continue
		}
		if end := slices.IndexFunc(words, regexp.MustCompile(`^[#<>]`).MatchString); end >= 0 {
			words = words[:end]
		}
		command, rest, err := rootcmd.New(&cli.Env{}).Find(words[1:])
		if err == nil {
			err = command.ParseFlags(rest)
		}
		if err == nil && command.HasSubCommands() && command.Flags().NArg() > 0 {
			err = cli.None(command, command.Flags().Args())
		}
		if err == nil {
			err = command.ValidateArgs(command.Flags().Args())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// newShell returns a function that runs a script in a directory, in which viewstamp is this test's
// binary. If needsNode is set, the clients in a script reach a cluster of one node.
func newShell(t *testing.T, needsNode bool) func(script string) spawn.Result {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	// The default address may be that of a real cluster. A client refuses this one without dialing.
	directory, address := t.TempDir(), "none"
	if needsNode {
		address = clitest.StartNode(t, filepath.Join(t.TempDir(), "data"), io.Discard)[1]
	}
	variables := []string{
		asProgram + "=1", "SELF=" + self, "VIEWSTAMP_ADDRESS=" + address, "VIEWSTAMP_PASSWORD=secret",
	}
	return func(script string) spawn.Result {
		command := spawn.Command("bash", "-eo", "pipefail", "-c",
			`viewstamp() { "$SELF" "$@"; }`+"\n"+script)
		command.Dir, command.Env = directory, append(command.Env, variables...)
		return spawn.Run(t, command)
	}
}

func runExamples(t *testing.T, path string, examples []string) {
	t.Helper()
	needsNode := regexp.MustCompile(`viewstamp (client|backup|member|level)\b`).MatchString
	run := newShell(t, slices.ContainsFunc(examples, needsNode))
	applies := func(p [2]string) bool { return strings.HasPrefix(path, p[0]) }
	if i := slices.IndexFunc(preparations, applies); i >= 0 {
		result := run(preparations[i][1])
		require.Zero(t, result.Status, result.Stderr)
	}
	for _, example := range examples {
		result, want := run(example), cli.StatusPassed
		// The example of sim shrink writes its failing run to small.txt.
		if strings.Contains(example, "--defect") || strings.Contains(example, "small.txt") {
			want = cli.StatusFailed
		}
		if strings.Contains(example, "--engine both") && strings.Contains(result.Stdout, "skipped") {
			t.Logf("skipped without TLC: %s", example)
			continue
		}
		assert.Equal(t, want, result.Status, "%s\n%s%s", example, result.Stdout, result.Stderr)
		assert.NotContains(t, result.Stderr, "warning", example)
	}
}

func TestTheExamplesOfTheHelpWork(t *testing.T) {
	t.Parallel()
	commands, ran, parsed := []*cobra.Command{rootcmd.New(&cli.Env{})}, 0, 0
	for i := 0; i < len(commands); i++ {
		commands = append(commands, commands[i].Commands()...)
		examples := examplesOf(commands[i])
		for _, example := range examples {
			parsed++
			assert.NoError(t, parseExample(example), example)
		}
		if examples = slices.DeleteFunc(examples, onlyParsed.MatchString); len(examples) == 0 {
			continue
		}
		ran += len(examples)
		path := strings.TrimPrefix(commands[i].CommandPath(), "viewstamp ")
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			runExamples(t, path, examples)
		})
	}
	t.Logf("%d of %d examples run", ran, parsed)
	assert.Greater(t, ran, parsed/3)
}

func TestAWrongExampleIsNotParsed(t *testing.T) {
	t.Parallel()
	for _, example := range []string{
		"viewstamp nope", "viewstamp trace nope", "viewstamp check Raft.tla --nope",
		"viewstamp trace fault --kind disk > log", "echo | viewstamp sim run --seed x",
	} {
		assert.Error(t, parseExample(example), example)
	}
}
