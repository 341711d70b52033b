package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/util/ports"
)

func TestAServerOutlivesSIGHUPAndShowsInStatus(t *testing.T) {
	t.Parallel()
	free, err := ports.Free(3)
	require.NoError(t, err)
	directory := filepath.Join(t.TempDir(), "data")
	program.Exits(t, cli.StatusPassed, "format --cluster c --replica 0 --replicas 1", directory)
	key := clitest.Write(t, "key", "secret")
	require.NoError(t, os.Chmod(key, 0o666))
	config := clitest.Write(t, "node.toml", fmt.Sprintf(
		"data_dir = %q\n[cluster]\nname = \"c\"\nreplica = 0\n"+
			"key_file = %q\n[[replicas]]\nmesh = %q\nclient = %q\n[listen]\nadmin = %q\n[storage]\n"+
			"wal_file = \"2 MiB\"\n", directory, key, free[0], free[1], free[2]))
	server := spawn.New(t, "the server")
	server.Start(spawn.Self(asProgram+"=1", "serve", "--config", config,
		"--set", "monitor.pprof=true"))
	server.AwaitLog("msg=serving")
	assert.Contains(t, server.Log(), `chmod o-rw" file=`+key)
	server.Signal(syscall.SIGHUP)
	server.AwaitLog("reloading certificates")

	var table string
	spawn.Eventually(t, "the node is ready, and has its feature level", func() bool {
		status, stdout, _ := program.Do(t, "status", free[2])
		table = stdout
		return status == cli.StatusPassed && !strings.Contains(stdout, "feature level 7 waits")
	})
	assert.Regexp(t, `^NODE .* RELEASE\n0 +\S+ +ready +0/0 +1/1 +1 +\d+ +0 +0 B +\S+ .iB +after .*\n`+
		`\nvoters: 1 intact\nnext step: nothing\n$`,
		table)

	server.Stop()
}
