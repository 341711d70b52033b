package linearizability

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/histgen"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// sizeOf is what a search bears of the model.
func sizeOf(model Model) int {
	if model == Partition {
		return 2_000
	}
	return 40
}

func TestGeneratedWorldsAreLinearizableAndTheirMutantsAreFound(t *testing.T) {
	t.Parallel()
	seeds := longtest.Size[uint64](3, 1)
	for _, model := range shaped() {
		for _, plant := range append([]histgen.Plant{histgen.PlantNone}, histgen.PlantsOf(model)...) {
			for seed := range seeds {
				t.Run(fmt.Sprintf("%s %s %d", model, plant, seed), func(t *testing.T) {
					t.Parallel()
					h := mustGenerate(t, histgen.Options{
						Seed: seed, Model: model, Operations: sizeOf(model), Clients: 4, Keys: 2,
						UnknownShare: 0.02, Plant: plant,
					})
					report := mustCheck(t, h, CheckOptions{Workers: 1, StepsMax: 200_000, ShrinkStepsMax: 20_000})
					if plant == histgen.PlantNone {
						require.Equal(t, Linearizable, report.Verdict, report.Summary())
						return
					}
					require.Equal(t, Violation, report.Verdict, report.Summary())
					spec := specifications[model]
					if w := report.Witness; plant != histgen.PlantBackRead && len(w.Operations) < 30 {
						assert.Equal(t, Violation, plainVerdict(spec, w.pointers()))
					}
				})
			}
		}
	}
}
