package verify

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/prove"
	"github.com/viewstamp/viewstamp/spec"
)

// CI runs make verify and make prove-liveness.
func TestCIChecksEachProof(t *testing.T) {
	t.Parallel()
	makefile, err := os.ReadFile("../../../Makefile")
	require.NoError(t, err)
	recipe := regexp.MustCompile(`\nprove-liveness:.*\n.* --confirm \d+ (.*)`).FindSubmatch(makefile)
	require.NotNil(t, recipe)
	checked := slices.Concat(safetyProofs, strings.Fields(string(recipe[1])))
	assert.ElementsMatch(t, prove.Proved(spec.Files()), checked)
}
