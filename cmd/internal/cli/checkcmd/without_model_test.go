package checkcmd_test

import (
	"testing"
)

func TestACfgWithoutAGoModelNeedsTLC(t *testing.T) {
	t.Parallel()
	program.Expect(t, "check --cfg disk-runs --engine go", 2, "module DiskRuns has no Go model")
	for _, search := range []string{
		"--cfg reads", "--cfg reads --workers 1", "--bug no_witness", "testdata/specs/goals/Lift.cfg",
	} {
		program.Expect(t, "check --save x "+search, 2, "only TLC can check this spec; remove --save")
	}
	program.Expect(t, "check --cfg ci-110 --engine tlc --workers 1 --save x", 2, "with --engine go")
	if testing.Short() {
		return
	}
	program.Expect(t, "check --cfg disk-runs", 0, "tlc")
	program.Expect(t, "check --cfg levels --workers 1 --resume "+
		"../../../../internal/harness/compat/testdata/dee009b/searches/levels.search", 0, "tlc")
	program.Expect(t, "check --bug no_witness", 0, "BootsAsCoreAssumes", `taken = "zero"`)
}
