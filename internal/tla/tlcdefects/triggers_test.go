package tlcdefects_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/tla/tlcdefects"
)

func TestALostExceptIsFollowedWhereverItsValueGoes(t *testing.T) {
	t.Parallel()
	folder, err := specdir.Read("testdata", nil)
	require.NoError(t, err)
	text, err := tlatest.Tools(t).Export(t.Context(), tlc.Job{Files: folder.Modules, Module: "Flows"})
	require.NoError(t, err)
	tree, err := sany.Read(text)
	require.NoError(t, err)
	config := tlccfg.Parse("CONSTANTS Given <- Patched Shift <- OtherRest")
	run := tlcdefects.Run{Version: "2.18", Tree: tree, Replaced: config.Replaced(tree, "Flows")}
	cases := 0
	for name, id := range tree.Symbols("Flows") {
		isLost := strings.HasPrefix(name, "Lost")
		if isLost || strings.HasPrefix(name, "Kept") {
			trigger := run.Trigger(append(config.Roots(tree, "Flows", "CONSTANT"), tree.Entry(id))...)
			assert.Equal(t, isLost, strings.Contains(trigger, "issues/1145"), name)
			cases++
		}
	}
	assert.Equal(t, 53, cases)
}
