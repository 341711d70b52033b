package node_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// metric returns the value of one series of a process.
func (p *processes) metric(i int, series string) float64 {
	p.t.Helper()
	found := regexp.MustCompile(`\n` + regexp.QuoteMeta(series) + ` (.+)`).
		FindStringSubmatch(p.metrics(i))
	require.NotNil(p.t, found, series)
	value, err := strconv.ParseFloat(found[1], 64)
	require.NoError(p.t, err)
	return value
}

func TestSimultaneousLoginsStayWithinTheMemoryLimit(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 1)
	// The heap must show the hashes in progress, and not the garbage that a high GOGC would allow.
	p.startReady(0, "env", "GOMAXPROCS=32", "GOGC=1")
	var logins sync.WaitGroup
	for i := range 16 { // A wrong password is never remembered, so each login takes a hash.
		logins.Go(func() {
			_, err := client.Open(t.Context(), client.Options{
				Addresses: p.clients, User: fmt.Sprint("user", i), Password: "wrong",
			})
			assert.Error(t, err)
		})
	}
	logins.Wait()
	assert.Less(t, p.metric(0, "go_memstats_heap_sys_bytes"), float64(200<<20))
}

func TestTheSystemdUnitRestartsANodeThatHasCrashed(t *testing.T) {
	t.Parallel()
	p := started(t, 1)
	p.signal(0, syscall.SIGQUIT) // The Go runtime then exits as after a panic.
	status := p.nodes[0].Wait()
	require.NotZero(t, status)
	unit, err := os.ReadFile(deployment + "viewstamp.service")
	require.NoError(t, err)
	assert.Regexp(t, `(?m)^Restart=(on-failure|always)$`, string(unit))
	assert.NotRegexp(t, fmt.Sprintf(`(?m)^(RestartPrevent|Success)ExitStatus=.*\b%d\b`, status),
		string(unit))
}

func TestOtherUsersCannotReadADataDirectory(t *testing.T) {
	t.Parallel()
	p, _ := alone(t, "")
	require.NoError(t, os.Chmod(p.dirs[0], 0o755))
	p.stop(0) // It writes snapshots.
	p.startReady(0)
	p.kill(0) // It leaves the lock file.
	require.NoError(t, fs.WalkDir(os.DirFS(p.dirs[0]), ".",
		func(name string, entry fs.DirEntry, err error) error {
			require.NoError(t, err)
			info, err := entry.Info()
			require.NoError(t, err)
			assert.True(t, name == "." || info.Mode()&0o007 == 0, "%s: %s", name, info.Mode())
			return nil
		}))
	const warning = "other users can read the data directory"
	assert.NotContains(t, p.logOf(0), warning)

	require.NoError(t, os.Chmod(filepath.Join(p.dirs[0], datadir.Log), 0o755)) // As in release 0.2.0.
	p.start(0)
	p.awaitLog(0, warning)
}

func TestAWrongCertificateIsAWarningWithItsCause(t *testing.T) {
	t.Parallel()
	ours, others := newAuthority(t), newAuthority(t)
	p := newProcessesAs(t, 2, layout{more: func(i int) string {
		by := []*authority{ours, others}[i]
		return fmt.Sprintf("[mesh.tls]\ncertificate = %q\nkey = %q\nauthority = %q\n",
			by.path("node.pem"), by.path("node.key"), ours.path("authority.pem"))
	}})
	p.start(0)
	p.start(1)
	p.awaitLog(0, `level=WARN msg="cannot connect to a peer: its certificate`)
	p.awaitLog(1, `level=WARN msg="cannot connect to a peer: it has refused`)
	assert.Regexp(t, `level=WARN msg="cannot connect.*replica=1.*unknown authority`, p.logOf(0))
	assert.Equal(t, 1, strings.Count(p.logOf(0), "cannot connect to a peer"))
}
