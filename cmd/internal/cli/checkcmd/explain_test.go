package checkcmd_test

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
)

func TestACounterexampleOfAnOwnSpecIsDrawnInEachForm(t *testing.T) {
	t.Parallel()
	page, diagram := filepath.Join(t.TempDir(), "x.html"), filepath.Join(t.TempDir(), "x.mmd")
	status, text := checkSpec(t, "relay", "--cfg", "Relay", "--workers", "1", "--json", "--html", page,
		"--mermaid", diagram)
	require.Equal(t, cli.StatusFailed, status, text)
	report, _, _ := strings.Cut(text, "\n")
	var found []struct {
		Text        string
		Explanation explain.Explanation
	}
	require.NoError(t, json.Unmarshal(clitest.Checks(t, report)[0].Counterexamples, &found))
	assert.Regexp(t, `5  Accept\(n\d\) with m = \[from .*\(Relay.tla:8; needs \d\)`, found[0].Text)
	e := found[0].Explanation
	assert.Equal(t, []string{"n1", "n2"}, e.Processes)
	assert.Equal(t, "Relay.tla:12", e.Fault.Place)
	assert.Equal(t, "{n1, n2}", e.Steps[4].Values["up"].Text)
	for file, want := range map[string]string{page: `"lanes":["n1","n2"]`, diagram: "p1->>p0"} {
		assert.Contains(t, clitest.Read(t, file), want)
	}
}
