package checkcmd_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestCountingActionsNeverCostsTheVerdict(t *testing.T) {
	t.Parallel()
	for name, reason := range map[string]string{
		"recursive": "TLC crashed while it counted them",
		"layers":    "TLC reached no first state soon; either the counting or a constant",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			status, text := checkSpec(t, name, "--time", "3m")
			assert.Equal(t, cli.StatusPassed, status, text)
			assert.Contains(t, text, "the actions were not counted, because "+reason)
		})
	}
}

func TestAnActionThatTLCDoesNotCountIsNotCalledUntaken(t *testing.T) {
	t.Parallel()
	status, text := checkSpec(t, "two-instances")
	assert.Equal(t, cli.StatusPassed, status, text)
	assert.Contains(t, text, "action Req!Put: never taken")
	assert.Contains(t, text, "TLC counts only one action of each INSTANCE")
	assert.NotContains(t, text, "Rep!Take")
}

func TestASlowAssumptionLeavesTheActionsCounted(t *testing.T) {
	t.Parallel()
	status, text := checkSpec(t, "slow-assume")
	assert.Equal(t, cli.StatusPassed, status, text)
	assert.Contains(t, text, "action Commit: never taken")
}
