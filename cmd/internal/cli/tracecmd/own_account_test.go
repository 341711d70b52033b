package tracecmd_test

import (
	"html"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// Whatever the JSON report lists as not checked must be in the text and on the page too.
func TestEachFormOfOutputHasTheWholeAccount(t *testing.T) {
	t.Parallel()
	needJava(t)
	const store = "testdata/logs/store/"
	conform := func(more ...string) string {
		line := "trace conform --collect Key --spec " + store + " --map " + store + "service.toml"
		stdout, _ := program.Exits(t, cli.StatusPassed, line, more...)
		return stdout
	}
	text := clitest.Read(t, store+"service.log")
	each := []string{"--each"}
	for range 2 {
		each = append(each, clitest.Write(t, "run.log", text))
	}
	log, page := each[1], filepath.Join(t.TempDir(), "run.html")
	outputs := map[string]string{
		"one run": conform("--html", page, log), "several runs": conform(each...),
	}
	outputs["page"] = html.UnescapeString(clitest.Read(t, page))

	supplied := clitest.Checks(t, conform("--json", log))[0].Supplied
	unchecked := lists.Filter(supplied, func(p *account.Part) bool { return p.Reason != "" })
	require.GreaterOrEqual(t, len(unchecked), 4)
	for form, output := range outputs {
		for _, part := range unchecked {
			isShown := strings.Contains(output, part.Name) && strings.Contains(output, part.Reason)
			assert.True(t, isShown, "%s lacks %v", form, *part)
		}
	}
}
