package replicatetest

import (
	"math"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/replicate"
)

// textModel appends its input to a text, and returns the text.
var textModel = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		text := state.(string) + input.(string)
		return output == nil || output == text, text
	},
}

// unknownAppends returns a history in which the append of each letter has an unknown outcome. The
// log has them in reverse order. A last operation returns the text read.
func unknownAppends(letters, read string) (history []*operation) {
	const end = 1000
	for i, letter := range letters {
		history = append(history, &operation{
			Operation: porcupine.Operation{
				ClientId: i, Input: string(letter), Call: int64(i), Return: math.MaxInt64,
			},
			err:   replicate.ErrUnknown,
			calls: []*call{{applied: true, changedAt: int64(end - 1 - i)}},
		})
	}
	last := porcupine.Operation{Input: "", Output: read, Call: end, Return: end + 1}
	return append(history, &operation{Operation: last})
}

func TestTheLogDecidesAHistoryWithManyUnknownOutcomes(t *testing.T) {
	t.Parallel()
	history := unknownAppends("abcdefghijklmnop", "ponmlkjihgfedcba")
	assert.Empty(t, checkHistory(textModel, history, &counts{}))
}

func TestAPartitionThatLeavesOutAResultFailsTheTest(t *testing.T) {
	t.Parallel()
	model := textModel
	model.Partition = func([]porcupine.Operation) [][]porcupine.Operation { return nil }
	assert.Contains(t, checkHistory(model, unknownAppends("a", "a"), &counts{}),
		"has left out 1 operation that did not time out")
}

func TestAnUnknownOutcomeNeedNotTakeEffect(t *testing.T) {
	t.Parallel()
	model := textModel
	model.Step = func(state, _, output any) (bool, any) { return output == "", state }
	assert.Empty(t, checkHistory(model, unknownAppends("a", ""), &counts{}))
}

func TestAnUnknownOutcomeNeedNotFollowTheLog(t *testing.T) {
	t.Parallel()
	assert.Empty(t, checkHistory(textModel, unknownAppends("abc", "ac"), &counts{}))
	assert.Contains(t, checkHistory(textModel, unknownAppends("abc", "aa"), &counts{}),
		"The history is not linearizable")
}
