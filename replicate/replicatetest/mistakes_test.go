package replicatetest_test

import (
	"flag"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

var seeds = flag.Int("seeds", 0, "how many seeds the correct store runs, if not the default")

// sample returns the number of seeds for a correct machine: one with -short.
func sample(long int) int {
	if testing.Short() {
		return max(1, *seeds)
	}
	return max(long, *seeds)
}

func TestTheCorrectStorePasses(t *testing.T) {
	t.Parallel()
	test := storeTest("")
	test.Seeds = sample(100)
	replicatetest.Run(t, test)
}

func TestTheCorrectFreezerPasses(t *testing.T) {
	t.Parallel()
	test := freezerTest("")
	test.Seeds = sample(3)
	replicatetest.Run(t, test)
}

// With -short each mistake must be found once. Otherwise the test logs how many seeds find it.
func TestEachMistakeIsFoundAndNamed(t *testing.T) {
	t.Parallel()
	const seeds = 40
	for _, tc := range []struct {
		mistake  string
		controls replicatetest.Controls
		freezes  bool
		// named is a regular expression that every failure must match.
		named string
		// known is the first seed that fails, at which the short test begins its search.
		known uint64
	}{
		{mistake: "clock", named: "probably reads the clock"},
		{mistake: "coarse clock", named: "probably reads the clock"},
		{mistake: "map order", named: "Apply is not deterministic"},
		{mistake: "omitted field", named: "restored from a snapshot differs"},
		{mistake: "read changes state", named: "A read changed the state"},
		{mistake: "gob", named: "Snapshot writes different bytes for the same state"},
		{mistake: "single read", named: "Restore failed: unexpected end of JSON input"},
		{mistake: "panic", named: `replicatetest_test\.\(\*store\)\.Apply`},
		{mistake: "freeze without a copy", freezes: true, named: "the state as of Freeze"},
		{mistake: "local read", named: "used ReadLocal"},
		{mistake: "unknown is retried", named: "the log has it twice"},
		{mistake: "unknown is failure", named: "reported ErrNotApplied, but the log has its command"},
		{
			// The model refuses the first boot that is recorded, which may be a Create or a Restart.
			mistake:  "lost disk is new",
			named:    "has taken part in the group before|has lost its disk, and boots as if it had not",
			controls: replicatetest.Controls{LostDiskIsNew: true, Validated: true},
		},
		{
			mistake: "lost disk is new", named: "a defect of viewstamp", known: 15,
			controls: replicatetest.Controls{LostDiskIsNew: true},
		},
		{
			mistake: "local read", controls: replicatetest.Controls{LocalIsOrdered: true},
			named: "but an earlier call had seen",
		},
	} {
		t.Run(tc.mistake, func(t *testing.T) {
			t.Parallel()
			test := storeTest(tc.mistake)
			if tc.freezes {
				test = freezerTest(tc.mistake)
			}
			var failures []string
			first := longtest.Size(0, tc.known)
			for seed := first; seed < seeds && (!testing.Short() || failures == nil); seed++ {
				if failure := replicatetest.Seed(t, test, seed, tc.controls).Failure; failure != "" {
					assert.Regexp(t, tc.named, failure, "seed %d", seed)
					failures = append(failures, failure)
				}
			}
			require.NotEmpty(t, failures)
			t.Logf("failing seeds: %d; the first:\n%s", len(failures), strings.TrimSpace(failures[0]))
		})
	}
}
