package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/vsrtest"
)

// This is all that a Go implementation needs to be tested in process.
func TestReplica(t *testing.T) {
	vsrtest.Test(t, func() vsrtest.Node { return &replica{} }, vsrtest.Options{Seeds: 100})
}

// scope is "" in make test, "ci" in make examples and "full" in make examples-full.
var scope = os.Getenv("VIEWSTAMP_EXAMPLES")

// language returns the nodes of the example in one language.
type language func(t *testing.T, s settings) func() vsrtest.Node

var languages = map[string]language{
	"go": func(_ *testing.T, s settings) func() vsrtest.Node {
		return func() vsrtest.Node { return &replica{settings: s} }
	},
	"python": func(t *testing.T, s settings) func() vsrtest.Node {
		// The interpreter's own path avoids the start-up time of a version manager's wrapper.
		python, err := exec.Command("python3", "-c",
			"import sys; assert sys.version_info >= (3, 10); print(sys.executable, end='')").Output()
		if err != nil {
			t.Skip("python3 3.10 or newer is not installed")
		}
		line := fmt.Sprintf("'%s' -B %s %s", python, filepath.Join("..", "python", "node.py"), s.bug)
		if s.durable {
			line += " --durable"
		}
		return func() vsrtest.Node {
			p, err := vsrtest.Command(t.Context(), line, time.Minute, nil)
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, p.Close()) })
			return p
		}
	},
}

func TestCorrectReplicasPass(t *testing.T) {
	t.Parallel()
	for name, nodes := range languages {
		seeds := map[string]int{"go": 60, "python": 3, "goci": 300, "pythonci": 50}[name+scope]
		if scope == "full" {
			seeds = 1000
		}
		for _, replicas := range []int{3, 5} {
			for _, recovery := range []vsrtest.Recovery{"none", "diskless", "durable"} {
				if name+scope == "python" && replicas > 3 {
					continue
				}
				t.Run(fmt.Sprintf("%s/%d/%s", name, replicas, recovery), func(t *testing.T) {
					t.Parallel()
					vsrtest.Test(t, nodes(t, settings{durable: recovery == vsrtest.Durable}),
						vsrtest.Options{Replicas: replicas, Recovery: recovery, FirstSeed: 1, Seeds: seeds})
				})
			}
		}
	}
}

func TestOtherGroupSizesPass(t *testing.T) {
	t.Parallel()
	for _, replicas := range []int{1, 2, 4, 7} {
		vsrtest.Test(t, languages["go"](t, settings{durable: true}),
			vsrtest.Options{Replicas: replicas, Recovery: vsrtest.Durable, Seeds: 12})
	}
}

func TestPlantedBugsAreFoundAndShrunk(t *testing.T) {
	t.Parallel()
	for name, nodes := range languages {
		for _, bug := range bugs {
			if name == "python" && scope != "full" && (scope == "" || bug != "transfer_truncates") {
				continue
			}
			t.Run(name+"/"+bug, func(t *testing.T) {
				t.Parallel()
				o, class := vsrtest.Options{FirstSeed: 1, Seeds: 1000}, vsrtest.Safety
				switch bug {
				case "counts_duplicate_oks", "counts_old_oks":
					o.Replicas = 5 // With 3 replicas, one PrepareOK is a quorum.
				case "recovering_votes", "recovery_forgets_view", "recovery_without_nonce":
					o.Recovery = vsrtest.Diskless
				case "restart_forgets_vote":
					o.Recovery = vsrtest.Durable
				case "no_recovery_retry":
					o.Recovery, class = vsrtest.Diskless, vsrtest.Liveness
				case "client_table_keeps_dropped", "no_retransmission", "no_heartbeat", "no_cached_reply":
					class = vsrtest.Liveness
				}
				s := settings{o.Recovery == vsrtest.Durable, bug}
				result, err := vsrtest.Run(t.Context(), nodes(t, s), o)
				require.NoError(t, err)
				f := result.Failure()
				require.NotNil(t, f, "not found")
				t.Logf("found: %s, %s, seed %d, %d steps, shrunk from %d", f.Class, f.Rule,
					f.Schedule.Seed, len(f.Schedule.Steps), f.StepsBefore)
				require.Equal(t, class, f.Class, "%v", f)
				require.LessOrEqual(t, len(f.Schedule.Steps), 40, "%v", f)

				again, err := vsrtest.Replay(t.Context(), nodes(t, s), f.Schedule, o)
				require.NoError(t, err)
				require.Equal(t, f.Finding, again.Failure().Finding)

				s.bug = ""
				repaired, err := vsrtest.Replay(t.Context(), languages["go"](t, s), f.Schedule, o)
				require.NoError(t, err)
				require.True(t, repaired.Passed(), "%v", repaired)
			})
		}
	}
}
