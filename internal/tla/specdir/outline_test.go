package specdir

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/spec"
)

func TestTheFilesOfAModuleHaveEachFormOfImport(t *testing.T) {
	t.Parallel()
	f := &Folder{Modules: map[string][]byte{
		"Root.tla":   []byte("EXTENDS Naturals,\n  Limits\nLOCAL INSTANCE Ops\n\\* INSTANCE Unused\n"),
		"Limits.tla": []byte("D == INSTANCE Deep\n"),
		"Ops.tla":    []byte("EXTENDS Deep\n"),
		"Deep.tla":   []byte("One == 1\n"),
		"Unused.tla": []byte("Two == 2\n"),
	}}
	assert.Equal(t, []string{"Deep.tla", "Limits.tla", "Ops.tla", "Root.tla"},
		slices.Sorted(maps.Keys(f.FilesOf("Root"))))
}

// Package spec reads imports by simpler patterns, which must suffice for the embedded modules.
func TestAnEmbeddedModuleHasTheSameHashInAFolder(t *testing.T) {
	t.Parallel()
	f := &Folder{Modules: spec.Files()}
	require.NotEmpty(t, spec.Modules())
	for _, module := range spec.Modules() {
		assert.Equal(t, spec.SHA256(module), spec.SHA256Of(f.FilesOf(module)), module)
	}
}
