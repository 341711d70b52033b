package verify

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/traces"
)

func TestGeneratedWalksKeepToTheActionsOfTheirCfg(t *testing.T) {
	t.Parallel()
	for name, restarts := range map[string]bool{"ci-110": false, "ci-111": true} {
		seen := false
		cfg := lookup(t, name)
		require.NoError(t, EachWalk(cfg, WalkShape, 1, 10, nil, func(w *traces.Trace) error {
			for _, e := range w.Events {
				seen = seen || e.Action == traces.ActionRestart
			}
			return nil
		}))
		require.Equal(t, restarts, seen, name)
	}
}
