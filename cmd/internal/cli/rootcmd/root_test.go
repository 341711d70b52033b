package rootcmd

import (
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestEveryTopLevelCommandHasAGroup(t *testing.T) {
	t.Parallel()
	for _, command := range New(&cli.Env{}).Commands() {
		assert.True(t, command.GroupID != "" || command.Name() == "version", command.Name())
	}
}

func TestTheExamplesInTheHelpParse(t *testing.T) {
	t.Parallel()
	example := regexp.MustCompile(`(?m)^  viewstamp (.*?)(  .*| [|>#].*)?$`)
	var visit func(command *cobra.Command)
	visit = func(command *cobra.Command) {
		examples := example.FindAllStringSubmatch(command.Long, -1)
		assert.NotEmpty(t, examples, command.CommandPath())
		for _, found := range examples {
			target, rest, err := New(&cli.Env{}).Find(strings.Fields(found[1]))
			require.NoError(t, err, found[0])
			// test runs by itself, although it has the subcommand scenarios.
			assert.False(t, target.HasSubCommands() && target.Name() != "test", found[0])
			assert.NoError(t, target.ParseFlags(rest), found[0])
		}
		for _, below := range command.Commands() {
			if command.HasParent() {
				visit(below)
			}
		}
	}
	root := New(&cli.Env{})
	visit(root)
	for _, name := range strings.Fields("check sim trace dev format serve inspect version") {
		command, _, err := root.Find([]string{name})
		require.NoError(t, err)
		visit(command)
	}
}
