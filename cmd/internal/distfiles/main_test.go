package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnArchiveGetsCompletionsLicencesAndAPageForEachCommand(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	require.NoError(t, write(folder))
	for file, want := range map[string]string{
		"completions/viewstamp.bash":    "__start_viewstamp",
		"completions/_viewstamp":        "#compdef viewstamp",
		"man1/viewstamp.1":              "viewstamp-check(1)",
		"man1/viewstamp-trace-export.1": "\n  mermaid   sequence diagram\n",

		"licenses/go/LICENSE":                                   "The Go Authors",
		"licenses/github.com/spf13/cobra/LICENSE.txt":           "Apache License",
		"licenses/github.com/inconshreveable/mousetrap/LICENSE": "Apache License", // Only on Windows.
	} {
		text, err := os.ReadFile(filepath.Join(folder, file))
		require.NoError(t, err)
		require.Contains(t, string(text), want)
	}
}
