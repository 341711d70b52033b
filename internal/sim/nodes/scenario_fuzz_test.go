package nodes_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim/nodes"
)

func FuzzParseScenario(f *testing.F) {
	f.Add("# Two kills.\nnodes seed=5 ticks=300 replicas=3 season=storm\n100 kill p0\n200 kill p2\n")
	f.Add("nodes seed=1 groups=2 clients=3 eras=2 only=kill writes\n7 kill prepare p0>p1 @3\r\n")
	f.Add("nodes faults=none workload=x defect=y")
	f.Fuzz(func(t *testing.T, text string) {
		options, err := nodes.ParseScenario("name", text)
		if err != nil {
			require.Regexp(t, `^name:[^\n]*$`, err.Error(), "an error is one line with its place")
			return
		}
		require.NoError(t, options.Validate())
	})
}
