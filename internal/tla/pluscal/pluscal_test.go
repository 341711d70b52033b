package pluscal

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestBothFormsOfAnUnchangedVariableAreOneTranslation(t *testing.T) {
	t.Parallel()
	older := tokensOf(`x' = 1 /\ UNCHANGED votes`)
	assert.Equal(t, older, tokensOf(`x' = 1 /\ votes' = votes`))
	assert.NotEqual(t, older, tokensOf(`x' = 1 /\ votes' = x`))
}
