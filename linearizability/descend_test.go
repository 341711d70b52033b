package linearizability

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/viewstamp/viewstamp/internal/judge/histgen"
)

// Porcupine would need 20,000²/8 bytes, which is 50 MB.
func TestALongHistoryIsOrderedInLinearMemory(t *testing.T) {
	t.Parallel()
	h := mustGenerate(t, histgen.Options{
		Seed: 1, Model: Register, Operations: 20_000, Clients: 8, Keys: 1, Plant: histgen.PlantNone,
	})
	for searchAlways, want := range map[bool]Verdict{false: Linearizable, true: Undecided} {
		options := CheckOptions{MemoryMaxBytes: 16 << 20, SearchAlways: searchAlways}
		assert.Equal(t, want, mustCheck(t, h, options).Verdict)
	}
}

func TestTheDescentFindsAnOrderExactlyIfPorcupineDoes(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		model := rapid.SampledFrom(histgen.Models()).Draw(t, "model")
		h, err := histgen.Generate(histgen.Options{
			Seed:         rapid.Uint64().Draw(t, "seed"),
			Model:        model,
			Operations:   24,
			Clients:      4,
			Keys:         1,
			UnknownShare: 0.1,
			Plant: rapid.SampledFrom(append(histgen.PlantsOf(model), histgen.PlantNone)).
				Draw(t, "plant"),
		})
		require.NoError(t, err)
		spec := specifications[model]
		candidates := reduce(spec, partitionsOf(h)[0].operations)
		prepared, empty := moves(spec, candidates)
		s := &searcher{spec: spec, ended: unlimited, stop: StopNone, deepest: empty}
		want := search(unlimited, spec, candidates, limits{porcupineOnly: true}).verdict
		require.Equal(t, want == Linearizable, s.descend(empty, candidates, prepared))
		called := int64(0)
		for _, o := range s.deepest.effective() {
			called = max(called, o.Call)
			require.LessOrEqual(t, called, endOf(o), "the order keeps to real time")
		}
	})
}
