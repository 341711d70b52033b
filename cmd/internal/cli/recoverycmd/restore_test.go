package recoverycmd_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli/clientcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/recoverycmd"
)

var program = clitest.WithGroup(recoverycmd.Commands, clientcmd.Command)

func TestRestoreNamesItsBackupAndLeavesNothingAfterAFailure(t *testing.T) {
	t.Parallel()
	flags, home := clitest.StartNode(t, filepath.Join(t.TempDir(), "data"), io.Discard), t.TempDir()
	for _, line := range [][]string{
		{"stream", "create", "shop"},
		{"topic", "create", "shop", "orders"},
		{"send", "shop", "orders", clitest.Write(t, "lines", "a message\n")},
	} {
		status, _, stderr := program.Do(t, slices.Concat([]string{"client"}, line, flags)...)
		require.Zero(t, status, stderr)
	}
	at := func(name string) string { return filepath.Join(home, name) }
	restore := func(from string, directories ...string) (int, string) {
		status, stdout, stderr := program.Do(t, append([]string{
			"backup", "restore", "--cluster", "tuesday", "--from", at(from),
		}, directories...)...)
		return status, stdout + stderr
	}
	names := map[string]bool{}
	for _, name := range []string{"a", "b"} {
		status, _, stderr := program.Do(t, append([]string{"backup", "create", at(name)}, flags...)...)
		require.Zero(t, status, stderr)
		for _, node := range []string{"0", "1"} {
			_, out := restore(name, at(name+node), "--replica", node, "--replicas", "3")
			names[regexp.MustCompile(`cluster.name = "tuesday.*"`).FindString(out)] = true
		}
	}
	assert.Len(t, names, 2, "one cluster name for each backup")

	content, err := os.ReadFile(at("a"))
	require.NoError(t, err)
	content[bytes.Index(content, []byte("a message"))] ^= 1
	require.NoError(t, os.WriteFile(at("corrupt"), content, 0o600))
	require.NoError(t, os.MkdirAll(at("disk/lost+found"), 0o700))
	for _, failing := range [][]string{
		{"corrupt", at("new")},
		{"corrupt", at("disk")},
		{"a", at("new"), at("new"), at("new")},
		{"a", at("new"), at("new/inner")},
		{"a", at("new"), at("disk"), at("b/below a file")},
	} {
		status, out := restore(failing[0], failing[1:]...)
		assert.NotZero(t, status, failing)
		assert.NotContains(t, out, "is replica")
		assert.NoDirExists(t, at("new"), failing)
		left, _ := filepath.Glob(at("disk/*"))
		assert.Equal(t, []string{at("disk/lost+found")}, left, failing)
	}
}
