package libraries

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Repaired returns a module that has only the repaired definitions of one of CommunityModules.
func Repaired(module string) []byte {
	text := "---- MODULE " + module + " ----\nEXTENDS Naturals, Sequences\n"
	for _, definition := range repairs[module] {
		left, _, _ := strings.Cut(definition, " == ")
		text += left + " ==\n  FALSE\n"
	}
	for _, domain := range domains[module] {
		text += domain[0] + " ==\n  0\n"
	}
	return repair(module, []byte(text+"====\n"))
}

func TestEachRepairAppliesToTheFetchedText(t *testing.T) {
	t.Parallel()
	dir, err := Dir()
	require.NoError(t, err)
	for module, definitions := range repairs {
		text, err := Read(dir, module)
		require.NoError(t, err)
		if text == nil {
			t.Skip("SKIPPED: the libraries have not been fetched")
		}
		assert.Equal(t, len(definitions), bytes.Count(text, []byte("LOCAL Unrepaired")), module)
	}
	for module, limited := range domains {
		text, err := Read(dir, module)
		require.NoError(t, err)
		assert.Equal(t, len(limited), bytes.Count(text, []byte("CHOOSE none")), module)
	}
}
