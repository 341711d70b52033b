package node_test

import (
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/broker/node"
)

// stamps describes each file and folder below a directory.
func stamps(t *testing.T, directory string) (all []string) {
	t.Helper()
	require.NoError(t, filepath.Walk(directory, func(path string, info fs.FileInfo, err error) error {
		if err == nil {
			all = append(all, fmt.Sprint(path, info.Size(), info.ModTime()))
		}
		return err
	}))
	return all
}

func TestPreflightAgreesWithAStartAndChangesNothing(t *testing.T) {
	t.Parallel()
	c := newCertified(t)
	missing := filepath.Join(t.TempDir(), "missing", "file")
	load := func(settings ...string) node.Config {
		config, err := node.LoadConfig(c.configs[0], nil, append([]string{"cluster.key="}, settings...))
		require.NoError(t, err)
		return config
	}
	notes := filepath.Join(t.TempDir(), "notes.txt")
	require.NoError(t, os.WriteFile(notes, []byte("This is no trace.\n"), 0o600))
	mistakes := map[string][]string{
		"viewstamp format":         {"data_dir=" + t.TempDir()},
		"cluster.name":             {"cluster.name=other"},
		"cluster.key_file":         {"cluster.key_file=" + missing},
		"users.root_password_file": {"users.root_password=", "users.root_password_file=" + missing},
		"remove the keys of":       {"clients.tls.certificate=" + missing},
		"more than 4 MiB":          {"clients.tls.authority=/dev/zero"},
		"trace.file":               {"trace.file=" + missing},
		"create /proc/trace":       {"trace.file=/proc/trace"},
		"not a regular file":       {"trace.file=" + os.DevNull},
		"a password of 256 bytes":  {"users.root_password=" + strings.Repeat("p", 256)},
		"notes.txt":                {"trace.file=" + notes},
		"listen.client":            {"listen.client=192.0.2.1:7101"},
		"listen.admin":             {"listen.admin=" + c.clients[0]},
	}
	agrees := func() {
		for cause, settings := range mistakes {
			_, err := node.Preflight(t.Context(), load(settings...))
			require.ErrorContains(t, err, cause)
		}
		warnings, err := node.Preflight(t.Context(), load())
		require.NoError(t, err)
		assert.Empty(t, warnings)
	}
	c.serve()
	c.ready(0)
	agrees()
	c.stop()

	other, err := net.Listen("tcp", loopback+":0")
	require.NoError(t, err)
	defer func() { _ = other.Close() }()
	mistakes["already in use"] = []string{"listen.admin=" + other.Addr().String()}
	before := stamps(t, c.dirs[0])
	agrees()
	assert.Equal(t, before, stamps(t, c.dirs[0]))
	for cause, settings := range mistakes {
		_, err := node.Start(load(settings...), slog.New(slog.DiscardHandler))
		require.ErrorContains(t, err, cause)
	}

	c.issue(c.root, -time.Hour, loopback)
	warnings, err := node.Preflight(t.Context(), load())
	require.NoError(t, err, "a node with an expired certificate starts")
	assert.Contains(t, fmt.Sprint(warnings), "has expired")

	joining := load("data_dir="+missing, "cluster.address="+c.meshes[0], "cluster.join="+c.admins[0])
	warnings, err = node.Preflight(t.Context(), joining)
	require.NoError(t, err)
	assert.Contains(t, fmt.Sprint(warnings), "would wait until it is a member")
	assert.NoDirExists(t, filepath.Dir(missing))
}

func TestPreflightWarnsOfAKeyThatAPeerRefuses(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 2)
	p.serveHere(1)
	for key, count := range map[string]int{"secret": 0, "other": 1} {
		config, err := node.LoadConfig(p.configs[0], nil, []string{"cluster.key=" + key})
		require.NoError(t, err)
		warnings, err := node.Preflight(t.Context(), config)
		require.NoError(t, err)
		assert.Len(t, warnings, count, key)
	}
}
