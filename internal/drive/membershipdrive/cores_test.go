package membershipdrive

import (
	"flag"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

var seeds = flag.Uint64("seeds", 0, "how many schedules each plan gets in the test of the cores")

func TestTheCoresTakeOnlyStepsOfTheModel(t *testing.T) {
	t.Parallel()
	count := *seeds
	switch {
	case count > 0:
	case testing.Short():
		count = 3
	default:
		count = 200
	}
	counts := map[string]int{}
	for _, plan := range []string{
		"0-1", "2-012", "01-012", "012-123", "012-2", "012-234", "012-0123", "01234-234", "01-12-02",
	} {
		t.Run(plan, func(t *testing.T) {
			for seed := range count {
				require.NoError(t, run(setup{plan: plan, seed: seed}, counts))
				counts["run"]++
			}
		})
	}
	t.Run("coverage", func(t *testing.T) {
		t.Log(counts)
		assert.Positive(t, counts["Retire"])
		if testing.Short() {
			return
		}
		for _, name := range []string{
			"Request", "NoOp", "Change", "Commit", "Timeout", "Join", "JoinLate", "StartView", "Adopt",
			"Enter", "Tell", "Recover", "Rejoin", "crash", "lost disk", "abstention", "state transfer",
			"read",
		} {
			assert.Positive(t, counts[name], name)
		}
		assert.Greater(t, counts["run compared to its end"], counts["run"]/2)
	})
}

func TestTheModelRefusesStepsOfBrokenCores(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	for name, c := range map[string]struct {
		setup
		want string
	}{
		"a view starts without its bodies": {
			setup{plan: "012-234", defects: vsr.DefectStartHollow}, "leads without all bodies",
		},
		"a wiped node adopts any view": {
			setup{plan: "012-123", defects: vsr.DefectWipedAnyView}, "no action takes node",
		},
		"a backup acknowledges over a hole": {
			setup{plan: "2-012", acknowledgesOverHoles: true}, "which the model cannot",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var err error
			for ; err == nil && c.seed < 2000; c.seed++ {
				err = run(c.setup, map[string]int{})
			}
			require.ErrorContains(t, err, c.want)
		})
	}
}
