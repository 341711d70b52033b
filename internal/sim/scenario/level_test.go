package scenario

import (
	"io/fs"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/traces/testdata"
)

// twoDisks returns the scenario in which a write survives two lost disks only with seals.
func twoDisks(t *testing.T, cluster string) string {
	t.Helper()
	text, err := fs.ReadFile(testdata.Files(), "recovery/vote_does_not_outlive_two_disks.txt")
	require.NoError(t, err)
	require.Contains(t, string(text), "cluster server\n")
	return strings.Replace(string(text), "cluster server\n", cluster+"\n", 1)
}

func TestAServerHasSealsUnlessItAsksForLevel4(t *testing.T) {
	t.Parallel()
	for cluster, keepsWrite := range map[string]bool{
		"cluster server": true, "cluster server level=5": true, "cluster server seals": true,
		"cluster server level=4": false,
	} {
		result, err := Run("story", twoDisks(t, cluster))
		require.NoError(t, err)
		assert.Equal(t, keepsWrite, result.Passed(), cluster)
		assert.False(t, result.Unsealed, cluster)
	}
}

// Release 0.6.0 wrote the output of level 4 below "cluster server".
func TestAFileWithTheOutputOfLevel4PassesOnlyIfItNamesNoOtherLevel(t *testing.T) {
	t.Parallel()
	recorded, err := Run("story", twoDisks(t, "cluster server level=4"))
	require.NoError(t, err)
	released := strings.Replace(recorded.Output, " level=4", "", 1)

	result, err := Run("story", released)
	require.NoError(t, err)
	assert.True(t, result.Passed())
	assert.True(t, result.Unsealed)

	frames, err := playAtItsLevel(released, 0)
	require.NoError(t, err)
	assert.Contains(t, string(frames[0]), `"command":"cluster server level=4"`)

	result, err = Run("story", strings.Replace(recorded.Output, "level=4", "level=5", 1))
	require.NoError(t, err)
	assert.False(t, result.Passed())
}
