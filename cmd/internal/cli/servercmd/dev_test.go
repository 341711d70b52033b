package servercmd

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clientcmd"
	"github.com/viewstamp/viewstamp/internal/broker/dev"
)

// What 'viewstamp dev' prints can be copied: the program is called as it was called itself, and
// every command that it names exists.
func TestWhatDevPrintsCanBeCalled(t *testing.T) {
	t.Parallel()
	var out, none bytes.Buffer
	prints := &tool{&cli.Env{Stdout: &out, Stderr: &none}}
	root := &cobra.Command{Use: "viewstamp"}
	root.AddCommand(append(Commands(prints.Env), clientcmd.Command(prints.Env))...)
	prints.explain(&dev.Cluster{
		PIDs: []int{7}, ClientAddresses: []string{"127.0.0.1:1"}, Dirs: []string{"d"},
		MetricsAddresses: []string{"127.0.0.1:2"}, Configs: []string{"d/node.toml"},
	})
	called := 0
	for line := range strings.Lines(out.String()) {
		_, arguments, found := strings.Cut(line, os.Args[0]+" ")
		if !found {
			assert.NotContains(t, line, "  viewstamp ")
			continue
		}
		called++
		arguments, _, _ = strings.Cut(arguments, "#")
		command, rest, err := root.Find(strings.Fields(arguments))
		require.NoError(t, err, line)
		require.NotNil(t, command.RunE, line)
		assert.NoError(t, command.ValidateArgs(slices.DeleteFunc(rest, func(arg string) bool {
			return strings.HasPrefix(arg, "--") || command.Name() == "serve"
		})), line)
	}
	assert.Equal(t, 6, called)
}
