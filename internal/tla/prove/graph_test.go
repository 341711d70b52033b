package prove

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/model/explore"
)

// invariantStride is the distance between the states in which a test evaluates the invariant.
const invariantStride = 50

// graph explores the translation. It also requires that the invariant, the axioms and the
// properties hold in a sample of the states, and in one state that enables each action.
func (in *cfgInterpreter) graph() spec.GoldenGraph {
	g, ids := explore.NewGraph(), map[string]explore.StateID{}
	type entry struct {
		id    explore.StateID
		state valuation
	}
	var queue []entry
	add := func(state valuation, initial bool) explore.StateID {
		text := in.text(state)
		if _, seen := ids[text]; !seen {
			ids[text] = g.AddState([]byte(text), initial)
			queue = append(queue, entry{ids[text], state})
		}
		return ids[text]
	}
	for _, e := range in.initialStates() {
		add(e.to, true)
	}
	taken := map[string]bool{}
	for i := 0; i < len(queue); i++ {
		sampled := i%invariantStride == 0
		for _, e := range in.successors(queue[i].state) {
			g.AddEdge(queue[i].id, add(e.to, false), in.label(e))
			sampled = sampled || !taken[e.action]
			taken[e.action] = true
		}
		if sampled {
			require.Empty(in.t, in.violated(queue[i].state, defInductive, defAxioms, defSafety),
				in.text(queue[i].state))
		}
	}
	states, edges, perAction := g.Counts()
	return spec.GoldenGraph{States: states, Edges: edges, PerAction: perAction, Digest: g.Digest()}
}

// changedCfgs changes constants of cfgs whose own graphs are too large for the interpreter. A name
// with a plus sign is a variant of a cfg, for actions that no small cfg takes.
var changedCfgs = map[string]map[string]any{
	"core-graph-transfer+seals": {"Seals": true, "MaxView": 1, "MaxRequest": 0},
}

// compareGraph returns TLC's graph of a cfg, and that of a proof's translation.
func compareGraph(t *testing.T, m *Module, name string) (want, got spec.GoldenGraph) {
	t.Helper()
	base, _, _ := strings.Cut(name, "+")
	cfg, err := spec.Lookup(base)
	require.NoError(t, err)
	golden, err := spec.ReadGolden(cfg)
	require.NoError(t, err)
	if changes := changedCfgs[name]; changes != nil {
		for constant, value := range changes {
			changed, err := cfg.Config.Constants.With(constant, value)
			if err != nil { // The cfg leaves that constant at its default.
				added := spec.Constant{Name: constant, Value: value}
				changed = append(slices.Clone(cfg.Config.Constants), added)
			}
			cfg.Config.Constants = changed
		}
		outcome, err := check.Graphs(t.Context(), findTools(t), cfg, check.Options{})
		require.NoError(t, err)
		golden.Graph = outcome.TLC
	}
	in := interpret(t, m, cfg)
	require.NotNil(t, in, "%s is outside Scope", name)
	return golden.Graph, in.graph()
}

// Equal graphs show both directions: the translation allows each step of TLC, and no other. They
// also show that the history variables change no graph, and that the axioms, the invariant and the
// guard of each action can hold together.
func TestTheTranslationHasTheStateGraphsOfTLC(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	for module, c := range map[string]struct{ cfgs, disabled []string }{
		"Core": {
			cfgs: []string{
				"core-graph-solo", "core-graph-read", "core-graph-transfer", "core-graph-born",
				"core-graph-transfer+seals",
			},
			disabled: []string{
				"Abstain", "ConfirmToWiped", "Damage", "LoseBody", "ReceiveProbe", "Wipe",
			},
		},
		"Paper": {cfgs: []string{
			"paper-graph-batch", "paper-graph-nonce", "paper-graph-recovery", "paper-graph-views",
		}},
		"Membership": {cfgs: []string{
			"membership-graph-small", "membership-graph-move", "membership-graph-pair",
			"membership-graph-retarget",
		}},
		"VSR": {
			cfgs:     []string{"ci-110", "ci-solo-222", "ci-early-pair-211"},
			disabled: []string{"PipelineExecute", "StallTruncate"},
		},
	} {
		t.Run(module, func(t *testing.T) {
			t.Parallel()
			m, taken := proofOf(t, module), c.disabled
			for _, name := range c.cfgs {
				t.Run(name, func(t *testing.T) {
					want, got := compareGraph(t, m, name)
					assert.Equal(t, want, got)
					t.Logf("%d states, %d edges", got.States, got.Edges)
					taken = slices.AppendSeq(taken, maps.Keys(got.PerAction))
				})
			}
			assert.Subset(t, taken, newSystem(m, nil).actions, "an action has no edge")
		})
	}
}

func TestAMissingOrExtraStepChangesTheGraph(t *testing.T) {
	t.Parallel()
	const guard = `/\ Follows(r) /\ op > commit[r]`
	for _, other := range []string{guard + ` /\ r = 1`, `/\ Follows(r) /\ op >= commit[r]`} {
		files := edited(t, proofFiles(t, "Paper"), "Paper.tla", guard, other)
		want, got := compareGraph(t, parseFiles(t, files, "PaperProof"), "paper-graph-batch")
		assert.NotEqual(t, want.Digest, got.Digest, other)
	}
}

// Merge has no Go model, which would give the labels of TLC's edges. So only the states are
// counted.
func TestTheTranslationOfMergeHasAsManyStatesAsTLCFinds(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	m, taken := proofOf(t, "Merge"), []string{"LoseRecord"}
	for name, changes := range map[string]map[string]any{
		"merge-graph-n2-torn": nil,
		"merge-graph-n2-rot":  {"MaxRot": 1, "MaxRestart": 1},
		"merge-abstain-graph": {"MaxPower": 0, "Bases": true},
	} {
		cfg, err := spec.Lookup(name)
		require.NoError(t, err)
		for constant, value := range changes {
			cfg.Config.Constants, err = cfg.Config.Constants.With(constant, value)
			require.NoError(t, err)
		}
		got := interpret(t, m, cfg).graph()
		outcome, err := check.TLC(t.Context(), findTools(t), cfg, check.Options{Workers: 1})
		require.NoError(t, err)
		assert.InDelta(t, got.States, outcome.Figures[check.FigureDistinct], 0, name)
		taken = slices.AppendSeq(taken, maps.Keys(got.PerAction))
	}
	assert.Subset(t, taken, newSystem(m, nil).actions, "an action has no edge")
}
