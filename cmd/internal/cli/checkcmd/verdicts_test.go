package checkcmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
)

// report is a status, a text that the output has, and one that it lacks unless it is empty.
type report struct {
	status     int
	has, lacks string
}

func expectReports(t *testing.T, reports map[string]report) {
	t.Helper()
	for line, want := range reports {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			if os.Getenv(tlc.EnvTools) != "" {
				t.Skip("these are the results of the pinned TLC")
			}
			status, text := checkSpec(t, line, "--no-coverage")
			require.Equal(t, want.status, status, text)
			assert.Contains(t, text, want.has)
			if want.lacks != "" {
				assert.NotContains(t, text, want.lacks)
			}
		})
	}
}

func TestAFalseSymmetryOrViewHidesNoViolation(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"leader --cfg Symmetric": {cli.StatusFailed, "without the SYMMETRY", ""},
		"leader --cfg Typed":     {cli.StatusPassed, "2 states", "assumed:"},
		"count --cfg Hidden":     {cli.StatusFailed, "AtMostThree is violated in state 8", ""},
		"count --cfg Asserts":    {cli.StatusFailed, "too many", ""},
		"count --cfg Local":      {cli.StatusPassed, "its bound of 20000 states", ""},
		"count --cfg Overflow":   {cli.StatusPassed, "a limit of TLC", ""},
		"ticks --cfg few":        {cli.StatusPassed, "assumed: VIEW", "second search"},
		"history --cfg Typed":    {cli.StatusPassed, "assumed: VIEW", "second search"},
		"history --cfg Brief":    {cli.StatusFailed, "without the VIEW", ""},
		"history --cfg Nests":    {cli.StatusPassed, "because its states keep growing", ""},
		"history --cfg History":  {cli.StatusPassed, "because its states keep growing", ""},
	})
}

func TestAViolationThatADefectOfTLCCanCauseIsUndecided(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"finish --cfg CorrectFinish":   {cli.StatusUndecided, "2  Finish(a)", ""},
		"finish --cfg Promised":        {cli.StatusUndecided, "excludes TLC's run", ""},
		"finish --cfg Both":            {cli.StatusFailed, "AllFinish is violated", ""},
		"shift --cfg Shift":            {cli.StatusUndecided, "issues/1145", ""},
		"shift --cfg Shift --simulate": {cli.StatusUndecided, "issues/1145", ""},
		"shift --cfg Asserts":          {cli.StatusUndecided, "this error may be false", ""},
		"shift --cfg Beside":           {cli.StatusFailed, "violation of Shifts may be false", ""},
	})
}

func TestNoReasonOfAFailureIsFalse(t *testing.T) {
	t.Parallel()
	const weak, unfair = "its fairness is weak: WF_vars(Bake)", "no fairness covers it"
	expectReports(t, map[string]report{
		"premise --cfg Oven":    {cli.StatusFailed, weak, unfair},
		"premise --cfg Negated": {cli.StatusFailed, weak, unfair},
		"premise --cfg Spelt":   {cli.StatusFailed, "may cover them", unfair},
		"outsider":              {cli.StatusFailed, "copy.rev = 0", "not in its set"},
		"stable --cfg Seal":     {cli.StatusFailed, "in state 4, false", "never taken"},
		"stable --cfg Negated":  {cli.StatusFailed, "false in NeverOpens", "never taken"},

		"textkeys --replay testdata/specs/textkeys/run.json": {cli.StatusFailed, "Low is violated", ""},
	})
}

func TestTheReportOfAFolderListsTheCfgsThatItLeavesOut(t *testing.T) {
	t.Parallel()
	large := filepath.Join("testdata", "specs", "door", "nightly", "large.cfg")
	expectReports(t, map[string]report{
		"door":        {cli.StatusPassed, "not checked: " + large, ""},
		"door --json": {cli.StatusPassed, `"skipped_cfgs":["` + large, ""},
	})
}

func TestACfgFileIsNotCheckedOnOtherModulesThanItsOwn(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "mine")
	program.Expect(t, "spec export "+dir, cli.StatusPassed)
	write := func(name, text string) string {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
		return filepath.Join(dir, name)
	}
	line := "check --cfg " + filepath.Join(dir, "cfg", "VSR", "ci-110.cfg")
	normal := string(spec.Files()["Normal.tla"])
	write("Normal.tla", strings.ReplaceAll(normal, "\n", " \\* A remark.\r\n"))
	program.Expect(t, line, cli.StatusPassed, "2,321 states")

	write("Mine.tla", "---- MODULE Mine ----\nEXTENDS VSR\n====\n")
	mine := write("Mine.cfg", string(spec.Files()["cfg/ci-110.cfg"]))
	program.Expect(t, "check --cfg "+mine, cli.StatusUsage, "Mine.tla; add --spec "+dir)

	write("Normal.tla", strings.Replace(normal, ">= ReplicationQuorum", ">= 1", 1))
	program.Expect(t, line, cli.StatusUsage, "Normal.tla; add --spec "+dir)
}
