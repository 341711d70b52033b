package cli

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/cmd/viewstamp/verify"
)

func TestOneOfAFigureIsSingular(t *testing.T) {
	t.Parallel()
	figures := verify.Figures{
		"histories": 1, "traces": 2, "committed": 1, "crashes": 1, "view_changes": 1,
	}
	assert.Equal(t, "1 history, 2 traces, 1 committed, 1 crash, 1 view change", Figures(figures))
}
