package check_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/spec"
)

func TestACfgWithoutAGoModelNeedsTLC(t *testing.T) {
	t.Parallel()
	program.Expect(t, "check --cfg disk-runs --engine go", 2, "module DiskRuns has no Go model")
	if testing.Short() {
		return
	}
	program.Expect(t, "check --cfg disk-runs", 0, "tlc")
	program.Expect(t, "check --bug no_witness", 0, "BootsAsCoreAssumes", `taken = "zero"`)
}

// The flag --bug runs each mutant of a name, and all with one engine.
func TestAMutantWithoutAGoModelSharesItsNameWithNoneThatHasOne(t *testing.T) {
	t.Parallel()
	manifest, err := spec.Read()
	require.NoError(t, err)
	needsTLC := map[string]bool{}
	for _, cfg := range manifest.Select(func(c spec.Cfg) bool { return !c.IsClean() }) {
		needs := cfg.Tier == spec.TierNever
		if other, known := needsTLC[cfg.Mutant]; known {
			assert.Equal(t, other, needs, cfg.Name)
		}
		needsTLC[cfg.Mutant] = needs
	}
	assert.True(t, needsTLC["no_witness"])
}
