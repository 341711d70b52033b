package check

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/spec"
)

func TestOnlyTheReleasedIdentityOfTheSameCfgIsAccepted(t *testing.T) {
	t.Parallel()
	manifest, err := spec.Read()
	require.NoError(t, err)
	cfg := manifest.Select(func(c spec.Cfg) bool { return c.Name == "ci-111" })[0]
	released := strings.Replace(identity(cfg, ""), spec.MeaningSHA256("VSR"),
		releasedHashes["VSR"][0], 1)
	accepted := func(from, to string) bool {
		require.Contains(t, released, from)
		return isReleasedIdentity(strings.Replace(released, from, to, 1), cfg, "")
	}
	assert.True(t, accepted("", ""))
	assert.True(t, accepted("MergeAgain = FALSE ", ""), "a constant that came later")
	assert.False(t, accepted("MaxCrash = 1", "MaxCrash = 2"))
	assert.False(t, accepted("ci-111", "ci-110"))
	assert.False(t, accepted(releasedHashes["VSR"][0], releasedHashes["Reads"][0]))
	assert.False(t, isReleasedIdentity(released, cfg, "no_nonce"))
	assert.False(t, isReleasedIdentity("anything else", cfg, ""))
}
