package linearizability_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

func TestTheStepLimitBoundsTheComparisonsOfAModelWithoutAHash(t *testing.T) {
	t.Parallel()
	const steps, writes = 20_000, 16
	comparisons := 0
	model := porcupine.Model{
		Init: func() any { return "" },
		Step: func(state, input, output any) (bool, any) {
			text := fmt.Sprint(state, input)
			return output == nil || output == text, text
		},
		Equal: func(a, b any) bool { comparisons++; return a == b },
	}
	history := []porcupine.Operation{{Input: "", Output: "none", Call: writes, Return: writes + 1}}
	for i := range writes {
		history = append(history, porcupine.Operation{
			ClientId: 1 + i, Input: fmt.Sprint(i), Call: int64(i), Return: math.MaxInt64,
		})
	}
	result := checkWith(t.Context(), t, model, history, lin.CheckOptions{Workers: 1, StepsMax: steps})
	assert.Equal(t, lin.StopSteps, result.Stop)
	assert.Less(t, comparisons, 150*steps)
}
