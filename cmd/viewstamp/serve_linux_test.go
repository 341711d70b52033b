package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/node/dev"
)

func TestAServerOutlivesSIGHUPAndShowsInStatus(t *testing.T) {
	t.Parallel()
	free, err := dev.FreeAddresses(3)
	require.NoError(t, err)
	directory, logFile := filepath.Join(t.TempDir(), "data"), write(t, "log", "")
	status, _, _ := do(t, "format", "--cluster", "c", "--replica", "0", "--replicas", "1", directory)
	require.Equal(t, statusPassed, status)
	key := write(t, "key", "secret")
	require.NoError(t, os.Chmod(key, 0o666))
	config := write(t, "node.toml", fmt.Sprintf(
		"data_dir = %q\n[cluster]\nname = \"c\"\nreplica = 0\n"+
			"key_file = %q\n[[replicas]]\nmesh = %q\nclient = %q\n[listen]\nadmin = %q\n[storage]\n"+
			"wal_file = \"2 MiB\"\n", directory, key, free[0], free[1], free[2]))
	server := exec.CommandContext(t.Context(), "/proc/self/exe", "serve", "--config", config,
		"--set", "monitor.pprof=true")
	server.Env = append(os.Environ(), asProgram+"=1")
	server.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	log, err := os.OpenFile(logFile, os.O_WRONLY, 0)
	require.NoError(t, err)
	server.Stderr = log
	require.NoError(t, server.Start())
	require.NoError(t, log.Close())
	logged := func(text string) func() bool {
		return func() bool {
			content, _ := os.ReadFile(logFile)
			return strings.Contains(string(content), text)
		}
	}
	require.Eventually(t, logged("msg=serving"), time.Minute, 10*time.Millisecond)
	assert.Condition(t, logged(`chmod o-rw" file=`+key))
	require.NoError(t, server.Process.Signal(syscall.SIGHUP))
	require.Eventually(t, logged("reloading certificates"), time.Minute, 10*time.Millisecond)

	var table string
	require.Eventually(t, func() bool {
		status, table, _ = do(t, "status", free[2])
		return status == statusPassed
	}, time.Minute, 10*time.Millisecond)
	assert.Regexp(t, `^NODE .* FREE DISK\n0 +\S+ +ready +0/0 +1/1 +1 +\d+ +0 +0 B +\S+ .iB\n$`, table)

	require.NoError(t, server.Process.Signal(syscall.SIGTERM))
	require.NoError(t, server.Wait())
}

func TestStatusNamesWhatKeepsAClusterFromBeingReady(t *testing.T) {
	t.Parallel()
	serving := func(body string) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprint(w, body)
		}))
		t.Cleanup(server.Close)
		return server.Listener.Addr().String()
	}
	nodes := []string{
		serving(`{"replica": 0, "replicas": 3, "ready": true, "peers": [{"replica": 2}],
			"groups": [{"group": 1, "ready": true, "commit_min": 9, "commit_max": 9}]}`),
		serving(`{"replica": 1, "replicas": 3, "storage_full": true, "remaining": {"groups": 1},
			"groups": [{"group": 1, "not_ready": "fetching", "commit_min": 2, "commit_max": 2,
			"place": {"stream": "s\u001b", "topic": "t"}}]}`),
		serving("<html>"),
	}
	status, out, _ := do(t, append([]string{"status", "--timeout", "1m"}, nodes...)...)
	assert.Equal(t, statusFailed, status)
	assert.Regexp(t, `\n1 +\S+ +disk full +0/0 +0/1 +0 +7 `, out)
	for _, line := range []string{
		"node 0: no connection to node 2", "node 1: the write-ahead log or the disk is full",
		`(partition 0 of "t" in "s\x1b")`, nodes[2] + ": HTTP 200 OK, expected a node's status",
		"2 of the cluster's 3 nodes have answered",
	} {
		assert.Contains(t, out, line)
	}
	_, out, _ = do(t, "status", "--json", "--timeout", "1m", nodes[0])
	var report struct{ Problems []string }
	require.NoError(t, json.Unmarshal([]byte(out), &report))
	assert.Len(t, report.Problems, 2)
}
