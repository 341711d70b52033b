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
)

func TestAReplacementThatAnInstanceHidesIsNoPass(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"instanced": {cli.StatusUndecided, "write Limit <- [Count] Large", ""},
	})
}

func TestAPropertyThatForbidsTheFirstStateIsNamed(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"late-start": {cli.StatusFailed, "Refines is violated in state 1", "Init is violated"},
	})
}

func TestEachUndecidedVerdictHasItsReasonOnItsPage(t *testing.T) {
	t.Parallel()
	for _, line := range []string{
		"always-in-spec --cfg Fails", "always-in-spec --cfg Holds --reach x=1",
		"lock --cfg Nothing --simulate --walks 5",
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "page.html")
			status, text := checkSpec(t, line, "--json", "--html", file)
			require.Equal(t, cli.StatusUndecided, status, text)
			report, _, _ := strings.Cut(text, "\n")
			reason, err := json.Marshal(clitest.Checks(t, report)[0].Reason)
			require.NoError(t, err)
			page := clitest.Read(t, file)
			assert.Contains(t, page, `"undecided":`+string(reason))
			assert.NotContains(t, page, ` does not hold"`)
		})
	}
}

func TestAFurtherSearchEndsAtItsBoundOfStates(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"two-limits":              {cli.StatusFailed, "not decided: High (--keep-going searches on)", ""},
		"two-limits --keep-going": {cli.StatusFailed, "these hold: High", "not decided"},
	})
}

func TestAMissedGoalWritesNoPage(t *testing.T) {
	t.Parallel()
	_, text := checkSpec(t, "instanced --reach n=7 --html", filepath.Join(t.TempDir(), "page.html"))
	assert.Contains(t, text, "no goal was reached, so no file was written")
}

func TestTheDeadlockOfARandomSpecMayBeFalse(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"dice": {cli.StatusFailed, "note: Dice.tla:6 uses RandomElement", "--no-deadlock"},
	})
}

func TestAFurtherSearchSeesTheLocalDefinitionsThatItsCfgNames(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"local-limit --cfg Imported":  {cli.StatusFailed, "Medium is also violated", "these hold"},
		"local-limit --cfg Commented": {cli.StatusFailed, "Medium is also violated", "these hold"},
	})
}
