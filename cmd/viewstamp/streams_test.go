package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/spec"
)

// pipeToStdin makes text the standard input of the process, through a real pipe.
func pipeToStdin(t *testing.T, text string) {
	t.Helper()
	r, w, err := os.Pipe()
	require.NoError(t, err)
	stdin := os.Stdin
	os.Stdin = r
	t.Cleanup(func() { os.Stdin, _ = stdin, r.Close() })
	go func() {
		_, _ = w.WriteString(text) // The reader's result shows a failure.
		_ = w.Close()
	}()
}

// No t.Parallel: standard input belongs to the process.
func TestCommandsReadPipes(t *testing.T) {
	pipeToStdin(t, clitest.Read(t, "../../traces/iggysim/testdata/primary_crash.log"))
	trace, _ := program.Exits(t, cli.StatusPassed, "trace import --from iggy.sim - --out -")
	pipeToStdin(t, "\ufeff"+strings.ReplaceAll(trace, "\n", "\r\n\r\n"))
	program.Exits(t, cli.StatusPassed, "trace conform -")

	pipeToStdin(t, "")
	_, stderr := program.Exits(t, cli.StatusUsage, "trace import --from iggy.sim -")
	require.Contains(t, stderr, "no line of iggy.sim")

	search, _ := program.Exits(t, cli.StatusUndecided, "check --cfg ci-110 --memory 1KiB --save -")
	pipeToStdin(t, search)
	program.Exits(t, cli.StatusPassed, "check --cfg ci-110 --resume -")
}

func TestADashWritesToStdoutWhatAFileWouldHold(t *testing.T) {
	t.Parallel()
	trace := clitest.Write(t, "trace.jsonl", header+event)
	for _, line := range []string{
		"check --bug narrow_repair --itf", "check --bug narrow_repair --tla",
		"check --bug narrow_repair --mermaid", "check --bug narrow_repair --trace",
		"sim run --ticks 20 --trace", "sim run --ticks 20 --history",
		"sim nodes --seeds 1 --ticks 20 --trace",
		"trace export --to itf " + trace + " --out", "trace show " + trace + " --html",
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "Counterexample") // --tla names its module so.
			program.Exits(t, cli.StatusPassed, line, file)
			want := clitest.Read(t, file)
			stdout, _ := program.Exits(t, cli.StatusPassed, line, "-")
			require.NotEmpty(t, stdout)
			require.Equal(t, want, stdout)
			require.NoFileExists(t, "-")
		})
	}
}

func TestNamesAndUnitsAreSpelledFreely(t *testing.T) {
	t.Parallel()
	for _, line := range []string{
		"check --cfg CI-110 --engine Go --memory 2g --time 1day",
		"check --bug Narrow-Repair",
		"sim nodes --seeds 7 --ticks 20 --only KILL --season Storm",
	} {
		program.Exits(t, cli.StatusPassed, line)
	}
	for _, line := range []string{
		"check --cfg nope", "check --bug nope", "check --cfg ci-110 --bug nope", "nope",
		"check --nope", "sim nodes --seeds 1 --defect nope", "sim nodes --seeds 1 --only nope",
	} {
		_, stderr := program.Exits(t, cli.StatusUsage, line)
		require.Regexp(t, `did you mean \S+, \S+ or \S+\?`, stderr)
		require.Less(t, len(stderr), 250, stderr)
	}
}

// No t.Parallel: the working directory belongs to the process.
func TestCheckNamesItsSpecAndWarnsOfAnother(t *testing.T) {
	t.Chdir("../..")
	_, stdout, stderr := program.Do(t, "check", "--cfg", "ci-110")
	require.Regexp(t, `(?m)^spec: embedded in viewstamp \S+, module VSR sha256 \w{12}$`, stdout)
	require.Empty(t, stderr, "the checkout holds the embedded spec")

	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("spec", 0o700))
	crlf := bytes.ReplaceAll(spec.Files()["VSR.tla"], []byte("\n"), []byte("\r\n"))
	require.NoError(t, os.WriteFile("spec/VSR.tla", crlf, 0o600))
	require.NoError(t, os.WriteFile("spec/Core.tla", []byte("broken"), 0o600))
	_, stdout, stderr = program.Do(t, "check", "--cfg", "ci-110", "--json")
	require.Contains(t, stderr, `warning: "spec/Core.tla" differs`)
	var report struct{ Spec cli.Spec }
	require.NoError(t, json.Unmarshal([]byte(stdout), &report))
	require.Equal(t, cli.Spec{
		Source: "embedded", Modules: map[string]string{"VSR": spec.SHA256("VSR")},
		Differs: []string{"spec/Core.tla"},
	}, report.Spec)
}
