package specdir

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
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
