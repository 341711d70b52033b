package verify

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/spec"
)

func TestOnlyTheFullSetHasTheLargeCfgsOfFrozenModules(t *testing.T) {
	t.Parallel()
	manifest, err := spec.Read()
	require.NoError(t, err)
	inDefault, searched, omitted := Default().Clean, map[string]bool{}, map[string]bool{}
	for _, cfg := range manifest.Select(Full().Clean) {
		if inDefault(cfg) {
			searched[cfg.Module] = true
		} else {
			omitted[cfg.Module] = true
		}
	}
	assert.True(t, omitted["VSR"])
	for module := range omitted {
		assert.Contains(t, frozenModules, module)
	}
	for _, cfg := range manifest.Select(Default().CleanTLC) {
		searched[cfg.Module] = true
	}
	for _, module := range frozenModules {
		assert.True(t, searched[module], "the default set has no cfg of %s", module)
	}
}
