package mutants

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// The core has no switch for these defects. 'viewstamp test' must find them through the node
// protocol, as it would in another implementation.
func TestTheNodeTesterCatchesTheMutantsOfUntrustedLogs(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it builds the core seven times")
	}
	// The value is the number of replicas that the mutant needs to do harm.
	wanted := map[string]string{
		"vsr_untrusted_makes_quorum": "3", "vsr_boots_trusting": "3", "vsr_nacks_in_doubt": "3",
		"vsr_doubt_ends_with_adoption": "3", "vsr_doubt_is_volatile": "3", "vsr_untrusted_nacks": "5",
	}
	root, patches := tree(t)
	runner := runnerOf(t, root)
	for _, p := range patches {
		replicas, ok := wanted[p.Name]
		if !ok {
			continue
		}
		delete(wanted, p.Name)
		// Only the report of a broken rule has the expected text.
		p.Expect, p.Catch = "a message that no step delivers", Catch{
			Package: "./vsrtest", Test: "TestTheCorePassesEveryMode/" + replicas + "_durable",
		}
		verdict := runner.Try(t.Context(), p)
		assert.Equal(t, Caught, verdict.Outcome, "%s: %s", p.Name, verdict.Reason)
	}
	assert.Empty(t, wanted)
}
