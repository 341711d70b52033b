package servercmd_test

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/broker/inspect"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint/checkpointtest"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
	"github.com/viewstamp/viewstamp/replicate"
)

var update = flag.Bool("update", false, "rewrite the expected output; read the diff")

// golden compares with a file of testdata.
func golden(t *testing.T, name, got string) {
	t.Helper()
	name = filepath.Join("testdata", name)
	if *update {
		require.NoError(t, os.WriteFile(name, []byte(got), 0o600))
	}
	assert.Equal(t, clitest.Read(t, name), got)
}

func TestInspectExplainsADataDirectory(t *testing.T) {
	t.Parallel()
	directory := t.TempDir()
	disk, err := storage.OpenDirectory(directory)
	require.NoError(t, err)
	require.NoError(t, checkpointtest.Fill(disk))
	require.NoError(t, disk.Close())

	stdout, stderr := program.Exits(t, cli.StatusPassed, "inspect", directory)
	assert.Empty(t, stderr)
	golden(t, "inspect.txt", strings.ReplaceAll(stdout, directory, "DIR"))

	stdout, _ = program.Exits(t, cli.StatusPassed, "inspect --json", directory)
	golden(t, "inspect.json", strings.ReplaceAll(stdout, directory, "DIR"))
	decoder := json.NewDecoder(strings.NewReader(stdout))
	var r inspect.Report
	require.NoError(t, decoder.Decode(&r))
	assert.Len(t, r.Groups, 2)
	assert.False(t, decoder.More(), "one object and nothing else")

	for _, name := range []string{"1", "2"} {
		at := filepath.Join(directory, "groups/000000000000000"+name,
			"snapshots/00000000000000000008.snapshot")
		require.NoError(t, os.Truncate(at, 40))
	}
	stdout, _ = program.Exits(t, cli.StatusFailed, "inspect", directory)
	golden(t, "inspect_refused.txt", strings.ReplaceAll(stdout, directory, "DIR"))
	assert.Equal(t, 2, strings.Count(stdout, "REFUSED"))
}

func TestInspectNamesADirectoryOfTheLibrary(t *testing.T) {
	t.Parallel()
	config := replicate.Config{Dir: t.TempDir(), Cluster: "c", Peers: []string{"127.0.0.1:0"}}
	require.NoError(t, replicate.Format(config, replicate.NewCluster))
	disk, err := storage.OpenDirectory(config.Dir)
	require.NoError(t, err)
	require.NoError(t, statefile.Store{Disk: disk}.MarkMachine())
	require.NoError(t, disk.Close())

	stdout, _ := program.Exits(t, cli.StatusPassed, "inspect", config.Dir)
	assert.Contains(t, stdout, "a node of package replicate at feature level 5")
	assert.Contains(t, stdout, "not checked: the machine's own files")
}

func TestInspectRefusesInOneLine(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		line string
		want int
	}{
		"no such directory": {"inspect none", cli.StatusFailed},
		"a file":            {"inspect inspect.go", cli.StatusFailed},
		"a foreign one":     {"inspect testdata", cli.StatusFailed},
		"nothing named":     {"inspect", cli.StatusUsage},
		"no cluster":        {"inspect --cluster ? testdata", cli.StatusUsage},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			stdout, stderr := program.Exits(t, tc.want, tc.line)
			assert.Empty(t, stdout)
			assert.Equal(t, 1, strings.Count(stderr, "\n"), stderr)
		})
	}
}
