package docs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

const generated = "Do not edit this page: `make docs` generates it from the program.\n\n"

// commandTable matches the generated part of the page of commands.
var commandTable = regexp.MustCompile(`(?m)^\| Command \|.*\n(\|.*\n)+`)

const configIntroduction = `# Configuration reference

Every key of a node's configuration file, as ` + "`viewstamp serve --example`" + ` prints it.
` + generated

func TestTheGeneratedReferenceIsCurrent(t *testing.T) {
	t.Parallel()
	reference := map[string]string{
		"cli.md": commandReference(t), "config.md": configurationReference(t),
	}
	for file, want := range reference {
		path := "reference/" + file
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

// subcommand is a command as the shell completion offers it.
type subcommand struct{ name, purpose string }

// subcommands asks the shell completion, so that it does not depend on the layout of the help.
func subcommands(t *testing.T, path ...string) []subcommand {
	t.Helper()
	var found []subcommand
	offered := viewstamp(t, slices.Concat([]string{"__complete"}, path, []string{""})...)
	for line := range strings.Lines(offered) {
		name, purpose, described := strings.Cut(strings.TrimSpace(line), "\t")
		if described && name != "help" && !strings.HasPrefix(name, "-") {
			found = append(found, subcommand{name, purpose})
		}
	}
	return found
}

// commandReference returns the page of commands with a current table.
func commandReference(t *testing.T) string {
	t.Helper()
	var table strings.Builder
	table.WriteString("| Command | Purpose | Subcommands |\n| --- | --- | --- |\n")
	for _, command := range subcommands(t) {
		below := lists.Join(subcommands(t, command.name), ", ", func(s subcommand) string {
			return "`" + s.name + "`"
		})
		fmt.Fprintf(&table, "| `%s` | %s | %s |\n", command.name, command.purpose, below)
	}
	require.Contains(t, table.String(), "`conform`", "the completion lists no subcommands")
	page := read(t, "reference/cli.md")
	require.True(t, commandTable.MatchString(page), "cli.md has no table of commands")
	return commandTable.ReplaceAllLiteralString(page, table.String())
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
