package checkcmd_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestEachCfgOfAFolderGetsItsModuleOrItsOwnRow(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write := func(files map[string]string) {
		folder := fstest.MapFS{}
		for name, text := range files {
			folder[name] = &fstest.MapFile{Data: []byte(text)}
		}
		require.NoError(t, os.CopyFS(dir, folder))
	}
	write(map[string]string{
		"Gate.tla": "Spec == TRUE", "GateTimer.tla": "EXTENDS Gate",
		"GateTimer.fair.cfg": "SPECIFICATION Spec", "small.cfg": "SPECIFICATION Spec",
	})
	program.Expect(t, "check --list "+dir, cli.StatusPassed, "GateTimer.fair  GateTimer")

	require.NoError(t, os.Remove(filepath.Join(dir, "GateTimer.fair.cfg")))
	write(map[string]string{"large.cfg": "SPECIFICATION Spec"})
	program.Expect(t, "check "+dir, cli.StatusUndecided, "check/large", "check/small",
		"--module: Gate, GateTimer")
	program.Expect(t, "check "+dir+" --cfg small", cli.StatusUsage, "--module: Gate, GateTimer")

	write(map[string]string{"Gate_bug.cfg": "\\* expect: fail\nSPECIFICATION Spec"})
	program.Expect(t, "check "+dir, cli.StatusUsage, "check/small", "Gate_bug.cfg:1: cannot read",
		"1 of 3 cfgs were refused")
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
