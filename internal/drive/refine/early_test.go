package refine

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/model/explore"
)

// R23. Only the unreduced search delivers a probe while the primary writes.
func TestAProbeDuringThePrimarysWriteRefinesTheModel(t *testing.T) {
	t.Parallel()
	bounds := Bounds{Replicas: 2, Requests: 1, Crashes: 1, EarlyPrepare: true, Full: true}
	r := mustCheck(t, bounds, explore.Options{})
	assert.Empty(t, r.Story)
	assert.Empty(t, r.Missing)

	bounds.Defects = vsr.DefectAnswerBeforeStore
	r = mustCheck(t, bounds, explore.Options{})
	assert.Contains(t, r.Story, "Recover")
}
