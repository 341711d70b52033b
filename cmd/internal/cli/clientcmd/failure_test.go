package clientcmd_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/impl/client/clienttest"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// sendFrom starts "client send shop orders". The result waits for its output and status.
func (a *asked) sendFrom(ctx context.Context, input io.Reader) (wait func() (string, int)) {
	var out bytes.Buffer
	env, ended := &cli.Env{Stdout: &out, Stderr: &out}, make(chan int, 1)
	command := program(env)
	command.SetIn(input)
	command.SetArgs(append([]string{"client", "send", "shop", "orders"}, a.flags...))
	go func() { ended <- env.Status(command.ExecuteContext(ctx)) }()
	return func() (string, int) {
		select {
		case status := <-ended:
			return out.String(), status
		case <-time.After(time.Minute):
			require.FailNow(a.t, "send does not end")
			return "", 0
		}
	}
}

func TestSendEndsAtTheFirstFailedBatchOrASignal(t *testing.T) {
	t.Parallel()
	a := newAsked(t).withTopic("orders")
	refusal := clienttest.Fault{Code: protocol.CodeSend, Status: protocol.StatusUnauthorized}
	a.cluster.Inject(refusal)
	a.fails("send shop orders", clitest.Write(t, "lines", strings.Repeat("x\n", 5000)))
	assert.Empty(t, a.ok("poll shop orders"), "batches were sent after the failed one")

	for _, want := range []string{"not permitted", "canceled"} {
		input, typing := io.Pipe() // It stays open.
		defer func() { _ = typing.Close() }()
		ctx, signal := context.WithCancel(t.Context())
		defer signal()
		if want == "canceled" {
			refusal.Status = protocol.StatusDiskFull
			a.cluster.Inject(slices.Repeat([]clienttest.Fault{refusal}, 1000)...)
		} else {
			a.cluster.Inject(refusal)
		}
		wait := a.sendFrom(ctx, input)
		_, err := io.WriteString(typing, "x\n")
		require.NoError(t, err)
		if want == "canceled" {
			signal()
		}
		out, status := wait()
		assert.NotZero(t, status)
		assert.Contains(t, out, want)
	}
}

// Status 1 says that nothing was done, so a script could send the whole file again.
func TestASendThatFailsAfterSomeMessagesSaysSo(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("orders")
	status, stdout, stderr := a.do("send shop orders",
		clitest.Write(t, "lines", "one\ntwo\n"+strings.Repeat("x", 20<<20)))
	assert.Equal(t, cli.StatusUndecided, status)
	assert.Contains(t, stdout, "2 messages")
	assert.Regexp(t, "only a part was sent \\(2 messages\\).*too large.*clients.request_max", stderr)
}

func TestAProducersBatchesFitIntoTheSmallestWALFile(t *testing.T) {
	t.Parallel()
	a := newNodeIn(t, filepath.Join(t.TempDir(), "data"), io.Discard, `wal_file = "1 MiB"`)
	a.withTopic("orders")
	lines := strings.Repeat(strings.Repeat("x", 2000)+"\n", 5000)
	assert.Contains(t, a.ok("send shop orders", clitest.Write(t, "lines", lines)), "5000 messages")
}

// onWrite calls a function for each write.
type onWrite func([]byte)

func (f onWrite) Write(b []byte) (int, error) { f(b); return len(b), nil }

func TestTailEndsWithItsToken(t *testing.T) {
	a := newNode(t).withTopic("orders")
	a.ok("send shop orders", clitest.Write(t, "lines", "one\n"))
	t.Setenv("VIEWSTAMP_TOKEN", strings.TrimSpace(a.ok("token create t")))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var stderr bytes.Buffer
	status := program.Run(ctx, append(strings.Fields("client tail shop orders --follow"), a.flags...),
		onWrite(func([]byte) {
			t.Setenv("VIEWSTAMP_TOKEN", "")
			a.ok("token delete t")
		}), &stderr)
	assert.Equal(t, 1, status)
	assert.Contains(t, stderr.String(), "the token has expired")
}

func TestConnectionFailuresHaveACauseAndAHint(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	server.StartTLS()
	t.Cleanup(server.Close)
	secure := "--address " + server.Listener.Addr().String()
	authority := clitest.Write(t, "pem", string(pem.EncodeToMemory(&pem.Block{
		Type: "CERTIFICATE", Bytes: server.Certificate().Raw,
	})))
	leaderless := newAsked(t)
	leaderless.cluster.Inject(slices.Repeat([]clienttest.Fault{
		{Code: protocol.CodeLogin, Status: protocol.StatusNotAccepted},
	}, 1000)...)
	for flags, want := range map[string]string{
		secure:                                   "may need --tls",
		secure + " --tls":                        "--tls-authority",
		secure + " --tls-authority " + authority: "--tls-certificate",
		"--tls --address " + newNode(t).flags[1]: "omit the --tls flags",
		strings.Join(leaderless.flags, " "):      "quorum",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			assert.Contains(t, (&asked{t: t}).fails("ping --timeout 3s "+flags), want)
		})
	}
}

// A node of a halted cluster answers pings, and closes a connection whose login takes too long.
func TestALoginThatIsCutOffIsNotBlamedOnTLS(t *testing.T) {
	t.Parallel()
	a := newAsked(t)
	a.cluster.Inject(slices.Repeat([]clienttest.Fault{
		{Code: protocol.CodeLogin, Status: protocol.StatusNotAccepted, Lose: true},
	}, 1000)...)
	said := a.fails("ping --timeout 1s")
	assert.Contains(t, said, "quorum")
	assert.NotContains(t, said, "--tls")
}

func TestAdministrationSaysWhatHappened(t *testing.T) {
	t.Parallel()
	logged, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	t.Cleanup(func() { _ = logged.Close() })
	a := newNodeIn(t, filepath.Join(t.TempDir(), "data"), logged)
	a.withTopic("orders")
	a.typed("first\n", "user create ann")
	assert.NotContains(t, a.ok("user list"), "1970")
	assert.Contains(t, a.ok("user revoke ann send"), "unchanged")
	assert.Contains(t, a.ok("user grant ann send shop orders"), "updated")
	assert.Contains(t, a.fails("user grant ann read_topic"), "needs STREAM and TOPIC")
	assert.Contains(t, a.fails("topic create shop t --partitions 99999"), "at most 1000 in a topic")
	assert.NotContains(t, a.fails("topic update shop orders --option durabilty=1"), "durability")
	a.ok("user disable ann")
	text := clitest.Read(t, logged.Name())
	assert.Contains(t, text, `permissions="stream 1 topic 1: send"`)
	assert.Contains(t, text, "user=ann active=false")
}
