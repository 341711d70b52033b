package checkcmd_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestReachDecidesAGoalOnlyWhereAnInvariantWouldBeDecided(t *testing.T) {
	t.Parallel()
	const generated = "Viewstamp"
	passed, failed := cli.StatusPassed, cli.StatusFailed
	open, bad := cli.StatusUndecided, cli.StatusUsage
	expectReports(t, map[string]report{
		"goals --cfg Broken --reach OpenAtTop":  {passed, "OpenAtTop is reached in state 5", generated},
		"goals --cfg Viewed --reach OpenAtTop":  {passed, "OpenAtTop is reached in state 5", ""},
		"goals --cfg Bounded --reach OpenAtTop": {failed, "within the CONSTRAINT Low", generated},
		"goals --cfg Random --reach floor=7":    {open, "uses RandomElement", generated},
		"goals --cfg Faulty --reach floor=7":    {open, "the error occurs in state 2", generated},

		"goals --cfg Lift --reach MovesOpen --reach Down --workers 2": {failed, "in state 3", ""},
		"goals --cfg Lift --reach Cardinality({floor})>-1":            {passed, "in state 1", ""},

		"goals --cfg Lift --reach <>Low":              {bad, "'<>Low': found a temporal", generated},
		"goals --cfg Lift --reach TRUE --reach flor":  {bad, "--reach flor: Unknown operator", ".tla"},
		"goals --cfg Lift --reach Down --reach floor": {bad, "--reach floor: it must be TRUE", generated},
		"goals --cfg Lift --reach Down --simulate":    {bad, "a search of its own", ""},
		"goals --reach Down":                          {bad, "need one cfg", ""},
	})
}

func TestAStepThatAnActionConstraintForbidsReachesNoGoal(t *testing.T) {
	t.Parallel()
	const missed = "within the ACTION_CONSTRAINT"
	passed, failed, bad := cli.StatusPassed, cli.StatusFailed, cli.StatusUsage
	expectReports(t, map[string]report{
		"goals --cfg Shut":                                    {failed, missed, ""},
		"goals --cfg Shut --reach Open":                       {failed, missed, ""},
		`goals --cfg Express --reach door="open"`:             {passed, "is reached in state 5", ""},
		"goals --cfg Express --reach floor=0":                 {passed, "is reached in state 1", ""},
		"goals --cfg Express --reach Undefined":               {bad, "it must be", "Viewstamp"},
		`goals --cfg Narrow --reach ~Low --reach door#"shut"`: {failed, "~Low is reached in state 3", ""},
	})
}

func TestAGoalOfACfgJoinsItsSearch(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"goals --cfg Goals":     {cli.StatusPassed, "3 of 3 checks passed", ""},
		"goals --cfg Missed":    {cli.StatusFailed, "MovesOpen is not reached in any of the 8", ""},
		"goals --cfg Viewed":    {cli.StatusPassed, "only without the SYMMETRY and the VIEW", ""},
		"goals --cfg Early":     {cli.StatusFailed, "not checked: goal OpenAtTop", ""},
		"goals --cfg Misspelt":  {cli.StatusUsage, "did you mean OpenAtTop", ""},
		"goals --cfg Undefined": {cli.StatusUsage, `: \* REACH Undefined: it must be`, "REACH Down"},
		"goals --cfg Remark":    {cli.StatusUsage, "Remark.cfg:4: this comment names MovesOpen", ""},
		"goals --cfg Prose":     {cli.StatusPassed, "Prose.cfg:4: this comment has no effect", ""},

		"goals --cfg Goals --simulate --walks 1": {cli.StatusUndecided, "not checked: goal Open", ""},
	})
}

func TestEvalAndSimulateShowRunsWithoutChangingTheStatus(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"goals --cfg Broken --eval Top-floor":    {cli.StatusFailed, "(Top-floor) = 1", "Viewstamp"},
		`goals --cfg Broken --eval 1\div(floor)`: {cli.StatusFailed, "has no value in some", "tla:2"},
		"goals --cfg Lift --eval Low":            {cli.StatusPassed, "--eval has no run", ""},
		"goals --cfg Lift --eval floor'":         {cli.StatusUsage, "it has a prime", ""},

		"goals --cfg Lift --simulate --walks 1 --eval Low": {
			cli.StatusUndecided, "run with every action:\n              1  initial state", "",
		},
		"goals --cfg Hasty --simulate --walks 1": {cli.StatusUndecided, "every action but Rush", ""},
	})
}

func TestEachGoalHasItsRunInJSONAndOnThePage(t *testing.T) {
	t.Parallel()
	page := filepath.Join(t.TempDir(), "run.html")
	status, text := checkSpec(t, "goals --cfg Lift --json", "--html", page,
		"--reach", `door = "open"`, "--reach", "Down", "--reach", "floor = 7", "--eval", "Low")
	require.Equal(t, cli.StatusFailed, status, text)
	var report struct {
		Checks []struct {
			Goal string
			Run  struct {
				States      int
				Explanation struct {
					Steps []struct{ Values map[string]string }
				}
			}
		}
	}
	require.NoError(t, json.NewDecoder(strings.NewReader(text)).Decode(&report))
	require.Len(t, report.Checks, 3)
	assert.Equal(t, `door = "open"`, report.Checks[0].Goal)
	assert.Equal(t, 3, report.Checks[1].Run.States)
	assert.Equal(t, "TRUE", report.Checks[1].Run.Explanation.Steps[0].Values["Low"])
	drawn, err := os.ReadFile(page)
	require.NoError(t, err)
	assert.Contains(t, string(drawn), "In another run: Down is reached in state 3")
	assert.Contains(t, string(drawn), "floor = 7 is not reached")
	assert.Equal(t, 1, strings.Count(string(drawn), `"isFailure":true`))
	assert.NotContains(t, text+string(drawn), "ViewstampExpression")
}

func TestAnUntakenActionComesWithItsFurthestGuard(t *testing.T) {
	t.Parallel()
	status, text := checkSpec(t, "goals --cfg Hasty")
	assert.Equal(t, cli.StatusPassed, status, text)
	assert.Contains(t, text, "action Rush: never taken; it got furthest where the guard at "+
		"Lift.tla:21 is false: floor > 5; floor is 3")
}

func TestPlusCalIsTranslatedInACopyAndKeepsItsLines(t *testing.T) {
	t.Parallel()
	module := filepath.Join("testdata", "specs", "till", "Till.tla")
	before, err := os.ReadFile(module)
	require.NoError(t, err)
	page := filepath.Join(t.TempDir(), "run.html")
	status, text := checkSpec(t, "till --json", "--html", page)
	require.Equal(t, cli.StatusFailed, status, text)
	drawn, err := os.ReadFile(page)
	require.NoError(t, err)
	for _, place := range []string{"Till.tla:8", "Till.tla:9", "Till.tla:12"} {
		assert.Contains(t, text, `"place":"`+place+`"`)
		assert.Contains(t, string(drawn), place)
	}
	assert.Contains(t, string(drawn), "Look: seen := cash;")
	after, err := os.ReadFile(module)
	require.NoError(t, err)
	assert.Equal(t, before, after)

	for mistake, want := range map[[2]string]string{
		{"seen + 1", "sen + 1"}:     "Till.tla:9: Unknown operator",
		{"end process", "end task"}: "Till.tla:10: the PlusCal algorithm cannot be translated",
	} {
		dir := t.TempDir()
		wrong := strings.Replace(string(before), mistake[0], mistake[1], 1)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "Till.tla"), []byte(wrong), 0o600))
		writeFiles(t, dir, map[string]string{"Till.cfg": "SPECIFICATION Spec"})
		status, text := checkFolder(t, dir)
		assert.Equal(t, cli.StatusUsage, status, text)
		assert.Contains(t, text, want)
	}
}

func TestAnAlgorithmIsTranslatedOnlyIfItIsMeant(t *testing.T) {
	t.Parallel()
	passed, failed := cli.StatusPassed, cli.StatusFailed
	expectReports(t, map[string]report{
		"sketch":                     {passed, "2 states", ""},
		"extended":                   {failed, "Counted is violated", ""},
		"sketch-beside --cfg Both":   {failed, "Counted is violated", ""},
		"sketch-beside --cfg Named":  {failed, "Low is violated", ""},
		"sketch-beside --cfg Twin":   {failed, "Low is violated", ""},
		"sketch-beside --cfg Own":    {failed, "Low is violated", ""},
		"sketch-beside --cfg Bare":   {passed, "4 states", ""},
		"sketch-beside --cfg Silent": {passed, "1 state", ""},
		"two-algorithms":             {cli.StatusUsage, "P.tla:4: found a second PlusCal algorithm", ""},
		"one-algorithm":              {failed, "Small is violated", "second"},
		"spin --cfg Spin":            {cli.StatusUndecided, "add PROPERTY Termination", ""},
		"spin --cfg Spin_ends":       {failed, "Termination is violated", "add PROPERTY"},
	})
}

func TestAnExpressionMayNameAModelValue(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"vote --reach leader=n1 --eval voted[n2]": {cli.StatusPassed, "(voted[n2]) = n1", ""},
		"vote --reach leader=n4":                  {cli.StatusUsage, "Unknown operator: `n4'", ""},

		"vote --simulate --walks 1 --eval voted[n3]": {cli.StatusUndecided, "(voted[n3]) = None", ""},
	})
}
