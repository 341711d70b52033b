package tracecmd_test

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
)

func TestEachUndecidedVerdictHasItsReasonOnItsPage(t *testing.T) {
	t.Parallel()
	needJava(t)
	for name, logs := range map[string]files{
		"the times forbid what the files allow": {
			"a.log": `+a,"@timestamp":1 -a,"@timestamp":5`, "b.log": `+b,"@timestamp":3 -b,"@timestamp":7`,
		},
		"each step fits, but a file is unread": {"a.log": "+a", "b.json": "+b"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "page.html")
			report, _ := program.Exits(t, cli.StatusUndecided,
				"trace conform --json --spec testdata/logs/mutex", "--html", file, lockLogs(t, logs))
			reason, err := json.Marshal(clitest.Checks(t, report)[0].Reason)
			require.NoError(t, err)
			page := clitest.Read(t, file)
			assert.Contains(t, page, `"undecided":`+string(reason))
			assert.NotContains(t, page, "The spec does not allow this step")
		})
	}
}

func TestABrokenPropertyComesWithItsFormulaAndValues(t *testing.T) {
	t.Parallel()
	needJava(t)
	file := filepath.Join(t.TempDir(), "page.html")
	text, _ := program.Exits(t, cli.StatusFailed,
		"trace conform --module Epoch --cfg Action --spec testdata/logs/properties",
		"testdata/logs/properties/wraps.jsonl", "--html", file)
	assert.Regexp(t, `false in NeverGoes\w* \(\w+\.tla:\d+\): .*\n *epoch' = 0`, text)
	assert.Contains(t, clitest.Read(t, file), "false in NeverGoes")
}
