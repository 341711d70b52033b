package tlc

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAJobNeedsOnlyTheModulesThatItMayImport(t *testing.T) {
	t.Parallel()
	job := Job{Module: "Root", ClassPath: []string{"specs"}, Files: map[string][]byte{
		"Root.tla":      []byte("EXTENDS FiniteSets,(* a comment *)Base_2\nI ≜ INSTANCE\tInner"),
		"Base_2.tla":    []byte("LOCAL INSTANCE Deep"),
		"Inner.tla":     []byte("EXTENDS Base_2 \\* Root instantiates it."),
		"Deep.tla":      nil,
		"Sequences.tla": []byte("EXTENDS Helper"),
		"Helper.tla":    nil,
		"Base.tla":      []byte("EXTENDS Root"),
	}}
	tools := &Tools{Jar: "tlc.jar"}
	assert.Equal(t,
		[]string{"Base_2.tla", "Deep.tla", "Helper.tla", "Inner.tla", "Root.tla", "Sequences.tla"},
		slices.Sorted(maps.Keys(tools.NeededFiles(job))))

	job.ClassPath = append(job.ClassPath, "library.jar")
	assert.Equal(t, job.Files, tools.NeededFiles(job), "a module of the jar may import any of them")
}
