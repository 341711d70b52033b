package checkcmd_test

import (
	"testing"
)

func TestACfgWithoutAGoModelNeedsTLC(t *testing.T) {
	t.Parallel()
	program.Expect(t, "check --cfg disk-runs --engine go", 2, "module DiskRuns has no Go model")
	if testing.Short() {
		return
	}
	program.Expect(t, "check --cfg disk-runs", 0, "tlc")
	program.Expect(t, "check --cfg levels --workers 1 --resume "+
		"../../../../internal/harness/compat/testdata/dee009b/searches/levels.search", 0, "tlc")
	program.Expect(t, "check --bug no_witness", 0, "BootsAsCoreAssumes", `taken = "zero"`)
}
