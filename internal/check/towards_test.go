package check

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/model/explore"
)

func seeded(seed uint64) explore.Random {
	return rand.New(rand.NewPCG(seed, 1)) //nolint:forbidigo // Seeded.
}

func TestWalksOfEachModuleReachItsGoals(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	for _, tc := range []struct{ cfg, goal string }{
		{"sessions-evict", "SessionEvicted"},
		{"sessions-evict", "BornAgain"},
	} {
		cfg := lookup(t, tc.cfg)
		way, err := Towards(t.Context(), cfg, tc.goal, 1, 300, seeded)
		require.NoError(t, err)
		assert.Positive(t, way.Steps)
		var text, again bytes.Buffer
		require.NoError(t, way.Write(&text, FormatITF))
		var trace struct {
			States []map[string]any `json:"states"`
		}
		require.NoError(t, json.Unmarshal(text.Bytes(), &trace))
		assert.Len(t, trace.States, way.Steps+1)
		same, err := Towards(t.Context(), cfg, tc.goal, max(way.Seed, 1), 300, seeded)
		require.NoError(t, err)
		require.NoError(t, same.Write(&again, FormatITF))
		assert.Equal(t, text.String(), again.String())
	}
}

func TestAGoalThatIsNoneIsRefused(t *testing.T) {
	t.Parallel()
	_, err := Towards(t.Context(), lookup(t, "ci-110"), "fly", 1, 10, seeded)
	require.ErrorContains(t, err, `no such goal of cfg ci-110`)
}

func TestEachModuleWithGoalsNamesThem(t *testing.T) {
	t.Parallel()
	modules := map[string]int{}
	for _, cfg := range manifest(t).Select(spec.Cfg.IsClean) {
		names, err := GoalNames(cfg)
		if err == nil {
			modules[cfg.Module] = max(modules[cfg.Module], len(names))
		}
	}
	for _, module := range []string{"VSR", "Sessions", "Retention"} {
		assert.Positive(t, modules[module], module)
	}
}
