package docs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const cliIntroduction = `# Command reference

The help text of every command. Subcommands also accept the flags of their parent.
Do not edit this page: ` + "`make docs`" + ` generates it from the program.

`

const configIntroduction = `# Configuration reference

Every key of a node's configuration file, as ` + "`viewstamp serve --example`" + ` prints it.
Do not edit this page: ` + "`make docs`" + ` generates it from the program.

`

func TestTheGeneratedReferenceIsCurrent(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]string{
		"reference/cli.md":    commandReference(t),
		"reference/config.md": configurationReference(t),
	} {
		if *update {
			require.NoError(t, os.WriteFile(path, []byte(want), 0o600))
		}
		current := read(t, path) == want
		assert.True(t, current, "docs/%s is stale: run make docs", path)
	}
}

func viewstamp(t *testing.T, arguments ...string) string {
	t.Helper()
	program := exec.CommandContext(t.Context(), filepath.Join(binDir, "viewstamp"), arguments...)
	program.Env = environment(t)
	output, err := program.Output()
	require.NoError(t, err, "viewstamp %v", arguments)
	return string(output)
}

// commandReference walks the tree of commands through the shell completion, so that it does not
// depend on how the program builds or lays out its help.
func commandReference(t *testing.T) string {
	t.Helper()
	var index, sections strings.Builder
	index.WriteString("| Command | Purpose |\n| --- | --- |\n")
	var visit func(path []string)
	visit = func(path []string) {
		help := viewstamp(t, slices.Concat(path, []string{"--help"})...)
		help, _, _ = strings.Cut(help, "\nGlobal Flags:\n")
		name := strings.TrimSpace("viewstamp " + strings.Join(path, " "))
		fmt.Fprintf(&sections, "\n## %s\n\n```text\n%s\n```\n", name, strings.TrimSpace(help))
		offered := viewstamp(t, slices.Concat([]string{"__complete"}, path, []string{""})...)
		for line := range strings.Lines(offered) {
			child, purpose, described := strings.Cut(strings.TrimSpace(line), "\t")
			if !described || child == "help" || strings.HasPrefix(child, "-") {
				continue
			}
			below := slices.Concat(path, []string{child})
			fmt.Fprintf(&index, "| [`%s`](#viewstamp-%s) | %s |\n", strings.Join(below, " "),
				strings.Join(below, "-"), strings.ReplaceAll(purpose, "|", `\|`))
			visit(below)
		}
	}
	visit(nil)
	require.Contains(t, index.String(), "`trace conform`", "the completion lists no subcommands")
	return cliIntroduction + index.String() + sections.String()
}

// configurationReference gives each TOML table of the example configuration a heading.
func configurationReference(t *testing.T) string {
	t.Helper()
	tables := strings.Split(viewstamp(t, "serve", "--example"), "\n\n[")
	page := configIntroduction + "```toml\n" + tables[0]
	for _, table := range tables[1:] {
		if strings.HasPrefix(table, "[") { // An element of [[replicas]] stays with its comment.
			page += "\n\n[" + table
			continue
		}
		name, _, _ := strings.Cut(table, "]")
		page += "\n```\n\n## " + name + "\n\n```toml\n[" + table
	}
	return strings.TrimSpace(page) + "\n```\n"
}
