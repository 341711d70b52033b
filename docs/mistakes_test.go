package docs

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The three pages about the protocol promise a drawn run for each mistake that they name.
func TestEachMistakeOnTheProtocolPagesIsDrawn(t *testing.T) {
	t.Parallel()
	mutant := regexp.MustCompile(`--bug (\w+)`)
	for _, page := range []string{"commit-walk.md", "view-change.md", "recovery.md"} {
		text := read(t, "explain/"+page)
		_, mistakes, found := strings.Cut(text, "\n## Mistakes\n")
		require.True(t, found, "%s has no section Mistakes", page)
		for _, section := range strings.Split(mistakes, "\n### ")[1:] {
			assert.Regexp(t, mutant, section, "%s: a mistake names no mutant", page)
		}
		for _, match := range mutant.FindAllStringSubmatch(text, -1) {
			t.Run(match[1], func(t *testing.T) {
				t.Parallel()
				drawing := filepath.Join(t.TempDir(), "run.html")
				viewstamp(t, "check", "--bug", match[1], "--html", drawing)
				assert.Contains(t, read(t, drawing), " does not hold")
			})
		}
	}
}
