package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnArchiveGetsCompletionsAndAPageForEachCommand(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	require.NoError(t, write(folder))
	for file, want := range map[string]string{
		"completions/viewstamp.bash":    "__start_viewstamp",
		"completions/_viewstamp":        "#compdef viewstamp",
		"man1/viewstamp.1":              "viewstamp-check(1)",
		"man1/viewstamp-trace-export.1": "\n  mermaid   sequence diagram\n",
	} {
		text, err := os.ReadFile(filepath.Join(folder, file))
		require.NoError(t, err)
		require.Contains(t, string(text), want)
	}
}
