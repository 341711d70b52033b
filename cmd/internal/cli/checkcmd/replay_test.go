package checkcmd_test

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/checkcmd"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
)

// runCheck runs "check", where @ stands for the folder of the specs.
func runCheck(t *testing.T, line string) (status int, text string) {
	t.Helper()
	words := strings.Fields("check " + strings.ReplaceAll(line, "@", "testdata/specs/"))
	status, stdout, stderr := program.Do(t, words...)
	return status, stdout + stderr
}

func TestASavedRunFailsOnlyWhileTheSpecAllowsIt(t *testing.T) {
	t.Parallel()
	tlatest.Tools(t)
	dir := t.TempDir()
	itf := filepath.Join(dir, "run.json")
	status, text := runCheck(t, "@roles/Roles.tla --replay @roles/roles.txt --itf "+itf)
	assert.Equal(t, cli.StatusFailed, status, text)
	assert.Contains(t, text, `Expire("a") > Resign("a")`)
	assert.Contains(t, text, "false in Inv")

	module, err := os.ReadFile("testdata/specs/roles/Roles.tla")
	require.NoError(t, err)
	module = bytes.Replace(module, []byte("== busy[n]"), []byte("== ~busy[n]"), 1)
	repaired := filepath.Join(dir, "Roles.tla")
	require.NoError(t, os.WriteFile(repaired, module, 0o644))
	status, text = runCheck(t, repaired+" @roles/Roles.cfg --json --replay "+itf)
	assert.Equal(t, cli.StatusUndecided, status, text)
	assert.Contains(t, text, "state 2, Expire: the guard at Roles.tla:8 is false: ~busy[n]")
	assert.Contains(t, text, `"refusal":{"step":{"state":2`)
}

func TestTheModuleThatTLCLeavesBesideASpecIsReplayed(t *testing.T) {
	t.Parallel()
	tlatest.Tools(t)
	status, text := runCheck(t, "@starve -config Small.cfg --set Client=a,b,c "+
		"--replay @starve/Starve_TTrace_1799065640.tla")
	assert.Equal(t, cli.StatusFailed, status, text)
	assert.Contains(t, text, "Live is violated in state 6")
	assert.Contains(t, text, "back to state 4")
	assert.Contains(t, text, "false in Live > Served")
	assert.Contains(t, text, "is disabled in state 5")
	assert.Contains(t, text, `TLC ran with Client = {"a", "b"}, and this replay with {"a", "b", "c"}`)
}

func TestASearchExplainsLivenessInTheWordsOfTheSpec(t *testing.T) {
	t.Parallel()
	tlatest.Tools(t)
	status, text := runCheck(t, "@toolbox/MC.tla --workers 1")
	assert.Equal(t, cli.StatusFailed, status, text)
	for _, want := range []string{
		"prop_1293897152974431000 (Termination) is violated", "false in Termination (Pair.tla:",
		"with self = 2", "Worker(2)  (Pair.tla:6; possible in state 2)", "no fairness covers it",
	} {
		assert.Contains(t, text, want)
	}
	assert.Equal(t, 1, strings.Count(text, "(Termination) is violated"), text)
}

func TestASpecWithOnlyAssertionsIsToldThatTheyWereChecked(t *testing.T) {
	t.Parallel()
	tlatest.Tools(t)
	status, text := runCheck(t, "@asserts/Sum.tla")
	assert.Equal(t, cli.StatusUndecided, status, text)
	assert.Contains(t, text, "TLC checked only the assertions that it reached and deadlock")
}

func TestASpecThatCannotBeMeantIsRefusedWithTheRemedy(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"Missing.tla":                      "expected a .tla file",
		"ci-111":                           "a built-in cfg needs --cfg",
		"@roles --spec @loop":              "expected one spec",
		"@roles/Roles.tla tlc.out":         "needs --replay",
		"@roles/Roles.cfg --cfg Other":     "both name a cfg",
		"@roles/Roles.tla --module Other":  "name two modules",
		"@roles/Roles.tla --all":           "the cfgs of a folder",
		"@roles --replay @roles/Roles.cfg": "found no counterexample",
	} {
		status, text := runCheck(t, line)
		assert.Equal(t, cli.StatusUsage, status, line)
		assert.Contains(t, text, want)
	}
}

func TestTheHelpHasEachFlagOnce(t *testing.T) {
	t.Parallel()
	_, text := runCheck(t, "--help")
	checkcmd.Command(&cli.Env{}).Flags().VisitAll(func(flag *pflag.Flag) {
		line := regexp.MustCompile(`(?m)^ {6}--` + flag.Name + `[ \[]`)
		assert.Len(t, line.FindAllString(text, -1), 1, flag.Name)
	})
}
