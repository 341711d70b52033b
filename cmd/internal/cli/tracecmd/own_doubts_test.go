package tracecmd_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestLogsPassOnlyInTheirOwnOrderAndWithAllTheirSteps(t *testing.T) {
	t.Parallel()
	needJava(t)
	passed, undecided := cli.StatusPassed, cli.StatusUndecided
	overlap := files{
		"a.log": `+a,"@timestamp":1 -a,"@timestamp":5`, "b.log": `+b,"@timestamp":3 -b,"@timestamp":7`,
	}
	upwards := files{"n.log.1": "+a", "n.log.2": "-a", "n.log": "+a"}
	for name, c := range map[string]struct {
		files files
		// arguments has a % for the folder.
		arguments string
		verdict
	}{
		"against their stamps": {overlap, "%", verdict{undecided, "add --skew"}},
		"without their stamps": {overlap, "% --order file", verdict{passed, "4 events"}},
		"a restart beside another node": {
			files{"a.log": `+a,"clock":1 -a,"clock":2 +a,"clock":1 -a,"clock":2`, "b.log": `+b,"clock":3`},
			"%",
			verdict{passed, "only the order of the file fits"},
		},
		"parts that count up":  {upwards, "%", verdict{undecided, "name them in their true order"}},
		"parts in their order": {upwards, "%/n.log.1 %/n.log.2 %/n.log", verdict{passed, "assumed:"}},
		"parts in a bad order": {upwards, "%/n.log %/n.log.1 %/n.log.2", verdict{undecided, "rotation"}},
		"another file's step":  {files{"a.log": "+a", "b.json": "+b"}, "%", verdict{undecided, "b.json"}},
		"a run with the steps of another": {
			files{"1.log": "+a -a", "2.json": "+a +a -a"}, "--each %", verdict{undecided, "2.json"},
		},
		"parts by their stamps": {
			files{"n.log.1": `+a,"@timestamp":1`, "n.log.2": `-a,"@timestamp":2`},
			"%",
			verdict{passed, "2 events"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := lockLogs(t, c.files)
			arguments := strings.ReplaceAll(filepath.FromSlash(c.arguments), "%", dir)
			c.expect(t, "conform --spec @mutex", strings.Fields(arguments)...)
		})
	}
}

func TestAPassNeedsTheWholeSpec(t *testing.T) {
	t.Parallel()
	needJava(t)
	passed, undecided := cli.StatusPassed, cli.StatusUndecided
	const collect, defined = "@quorum @quorum/stranger.log --collect Node ", "@quorum --cfg Defined "
	expectVerdicts(t, map[string]verdict{
		collect + "--cfg Counts":        {undecided, "--set Node="},
		collect + "--cfg CountsNoNodes": {passed, "not checked: size of Node"},
		defined + "@quorum/n2.log":      {undecided, "TLC cannot evaluate it"},
		// The search also tries a vote of n2, but the behaviour that it finds has none.
		defined + "@quorum/someone.log": {passed, "1 event"},

		defined + "--each @quorum/n2.log @quorum/someone.log": {undecided, "1 of 2 checks passed"},

		"../checkcmd/testdata/specs/shift/Shift.cfg @doubt/shift.jsonl": {undecided, "issues/1145"},

		"@doubt @doubt/run.jsonl": {cli.StatusFailed, "would fit if it had other arguments"},
	})
}
