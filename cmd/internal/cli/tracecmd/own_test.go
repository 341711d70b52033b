package tracecmd_test

import (
	"testing"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
)

// None of these command lines gets as far as starting Java.
func TestWrongUsageWithAnOwnSpecNamesTheRemedy(t *testing.T) {
	t.Parallel()
	log := " " + clitest.Write(t, "n1.jsonl", "Timeout\n")
	const spec = " --spec ../../../../examples/election"
	for line, want := range map[string]string{
		"conform --skew 1s" + log:                 "--skew needs --spec DIR",
		"conform --engine tlc" + spec + log:       "cannot be combined with --spec",
		"conform --set Max=3" + spec + log:        "expected Node or MaxTerm",
		"conform --cfg Other" + spec + log:        "expected Election",
		"conform --spec ." + log:                  "found no .tla file",
		"replay --exec true" + log:                "--exec needs --spec DIR",
		"replay" + spec + log:                     "--spec needs --exec COMMAND",
		"gen" + spec:                              "expected --out FOLDER",
		"gen --out unused --cover mutants" + spec: "expected edges or walks",
	} {
		program.Expect(t, "trace "+line, cli.StatusUsage, want)
	}
}
