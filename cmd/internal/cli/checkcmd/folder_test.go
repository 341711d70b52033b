package checkcmd_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	folder := fstest.MapFS{}
	for name, text := range files {
		folder[name] = &fstest.MapFile{Data: []byte(text)}
	}
	require.NoError(t, os.CopyFS(dir, folder))
}

func TestEachCfgOfAFolderGetsItsModuleOrItsOwnRow(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"Gate.tla": "Spec == TRUE", "GateTimer.tla": "EXTENDS Gate",
		"GateTimer.fair.cfg": "SPECIFICATION Spec", "small.cfg": "SPECIFICATION Spec",
	})
	program.Expect(t, "check --list "+dir, cli.StatusPassed, "GateTimer.fair  GateTimer")

	require.NoError(t, os.Remove(filepath.Join(dir, "GateTimer.fair.cfg")))
	writeFiles(t, dir, map[string]string{"large.cfg": "SPECIFICATION Spec"})
	program.Expect(t, "check "+dir, cli.StatusUndecided, "check/large", "check/small",
		"--module: Gate, GateTimer")
	program.Expect(t, "check "+dir+" --cfg small", cli.StatusUsage, "--module: Gate, GateTimer")

	writeFiles(t, dir, map[string]string{
		"Gate_bug.cfg": "\\* expect: violation Gone\nSPECIFICATION Spec",
	})
	program.Expect(t, "check "+dir, cli.StatusUsage, "check/small", "Gate_bug.cfg:1: the cfg expects",
		"1 of 3 cfgs were refused", "(module Gate)")
	program.Expect(t, "check --list "+filepath.Join(dir, "Gate.tla"), cli.StatusPassed,
		"Gate_bug  Gate", "Gate_bug.cfg:1: the cfg expects", "small     ?")
}

func TestAFolderWithoutCfgsStandsForTheFoldersBelowIt(t *testing.T) {
	t.Parallel()
	const cfg = "INIT Init NEXT Next INVARIANT Low"
	counter := func(modulus string) string {
		return "---- MODULE M ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\n" +
			"Next == x' = (x + 1) % " + modulus + "\nLow == x < 2\n===="
	}
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"a/M.tla": counter("2"), "a/M.cfg": cfg, "a/b/M.tla": counter("3"), "a/b/cfg/M.cfg": cfg,
		"a/M.toolbox/Old/M.tla": counter("1"), "a/M.toolbox/Old/M.cfg": cfg, "setup.cfg": "[flake8]",
	})
	program.Expect(t, "check --list "+dir, cli.StatusPassed, "a/M  ", "a/b/M  ", "skipping")
	program.Expect(t, "check --set N=1 "+dir, cli.StatusUsage, filepath.Join(dir, "a", "M.cfg"))
	program.Expect(t, "check --cfg M "+dir, cli.StatusUsage, filepath.Join(dir, "a", "b"))

	status, text := checkFolder(t, dir, "--no-coverage", "--json")
	require.Equal(t, cli.StatusFailed, status, text)
	var got struct {
		Spec   cli.Spec
		Checks []struct{ Name, Status, Reproduce string }
	}
	require.NoError(t, json.NewDecoder(strings.NewReader(text)).Decode(&got))
	require.Len(t, got.Checks, 2)
	assert.Equal(t, "check/a/M passed", got.Checks[0].Name+" "+got.Checks[0].Status)
	assert.Equal(t, "check/a/b/M failed", got.Checks[1].Name+" "+got.Checks[1].Status)
	assert.Contains(t, got.Checks[1].Reproduce, "--spec "+filepath.Join(dir, "a", "b"))
	assert.NotEqual(t, got.Spec.Modules["a/M"], got.Spec.Modules["a/b/M"])
	assert.Equal(t, []string{
		filepath.Join(dir, "a", "M.toolbox", "Old", "M.cfg"), filepath.Join(dir, "setup.cfg"),
	}, got.Spec.SkippedCfgs)
}

func TestTheHashOfAModuleChangesWithEachModuleThatItImports(t *testing.T) {
	t.Parallel()
	hashes := map[string]bool{}
	for _, limits := range [][2]string{{"2", "0"}, {"3", "0"}, {"2", "1"}} {
		dir := t.TempDir()
		writeFiles(t, dir, map[string]string{
			"M.tla": "---- MODULE M ----\nEXTENDS Naturals,\n  Upper\nLOCAL INSTANCE Lower\nVARIABLE x\n" +
				"Init == x = Low\nNext == x' = (x + 1) % High\nSmall == x < 3\n====",
			"Upper.tla": "---- MODULE Upper ----\nHigh == " + limits[0] + "\n====",
			"Lower.tla": "---- MODULE Lower ----\nLow == " + limits[1] + "\n====",
			"M.cfg":     "INIT Init NEXT Next INVARIANT Small",
		})
		status, text := checkFolder(t, dir, "--no-coverage", "--json")
		require.Equal(t, cli.StatusPassed, status, text)
		var got struct{ Spec cli.Spec }
		require.NoError(t, json.NewDecoder(strings.NewReader(text)).Decode(&got))
		hashes[got.Spec.Modules["M"]] = true
	}
	assert.Len(t, hashes, 3)
}

func TestALongCfgLeavesTheNextOneItsTime(t *testing.T) {
	t.Parallel()
	program.Expect(t, "check --cfg ci-110 --time-per-cfg 1s", cli.StatusUsage, "needs --spec")
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "specs", "endless"))))
	program.Expect(t, "check --time-per-cfg -1s "+dir, cli.StatusUsage, "a positive duration")
	writeFiles(t, dir, map[string]string{
		"Short.cfg": "INIT Init NEXT Next CONSTANT Last = 3 INVARIANT Natural CHECK_DEADLOCK FALSE",
	})
	status, text := checkFolder(t, dir, "--time-per-cfg", "15s", "--workers", "1", "--no-coverage")
	require.Equal(t, cli.StatusUndecided, status, text)
	assert.Regexp(t, `(?s)undecided +check/M .*limit of 15s.*passed +check/Short`, text)
}

func TestAnExpectationMayNameAKindOfViolation(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"pump --cfg assert-met":     {cli.StatusPassed, "as expected, an Assert is false", ""},
		"pump --cfg assert-gone":    {cli.StatusFailed, "expected a violation of Assert", ""},
		"pump --cfg temporal":       {cli.StatusPassed, "(module Pump)", ""},
		"pump --cfg temporal-unmet": {cli.StatusFailed, "Low is violated", ""},
	})
}

func TestARootWithoutACheckableFolderNamesThoseWithModules(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, fstest.MapFS{
		"spec/Gate.tla": {}, "model/Gate.cfg": {},
		"Gate.toolbox/Basic/MC.tla": {}, "Gate.toolbox/Basic/MC.cfg": {},
	}))
	program.Expect(t, "check "+dir, cli.StatusUsage, "name one of these", filepath.Join(dir, "spec"),
		filepath.Join(dir, "Gate.toolbox", "Basic"))
}
