package clientcmd_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// typed runs a client command with standard input, and returns its output and status.
func (a *asked) typed(input, line string) (string, int) {
	var out bytes.Buffer
	env := &cli.Env{Stdout: &out, Stderr: &out}
	command := program(env)
	command.SetIn(strings.NewReader(input))
	command.SetArgs(slices.Concat([]string{"client"}, strings.Fields(line), a.flags))
	status := env.Status(command.ExecuteContext(a.t.Context()))
	return out.String(), status
}

// fails requires a refusal in one line, and returns it.
func (a *asked) fails(line string, more ...string) string {
	a.t.Helper()
	status, stdout, stderr := a.do(line, more...)
	require.NotEqual(a.t, cli.StatusPassed, status, line)
	assert.Empty(a.t, stdout, line)
	assert.Equal(a.t, 1, strings.Count(stderr, "\n"), stderr)
	return stderr
}

func (a *asked) as(user, password string) *asked {
	return &asked{t: a.t, flags: []string{
		a.flags[0], a.flags[1], "--user", user, "--password-file",
		clitest.Write(a.t, "password", password),
	}}
}

func TestClientManagesUsers(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("orders")
	out, status := a.typed("", "user create ann")
	assert.Equal(t, cli.StatusUsage, status)
	assert.Contains(t, out, "the new password has 0 bytes")
	out, _ = a.typed("first\n", "user create ann")
	require.Equal(t, "created user ann, id 1\n", out)
	assert.Contains(t, a.ok("user list"), "1   ann   true")

	ann, lines := a.as("ann", "first"), clitest.Write(t, "lines", "one\n")
	assert.Contains(t, ann.fails("send shop orders --partition 0", lines), "not permitted")
	assert.Contains(t, ann.fails("send shop orders", lines), "the permission send")
	a.ok("user grant ann send shop orders")
	ann.ok("send shop orders", lines)
	for line, missing := range map[string]string{
		"poll shop orders --partition 0": "poll", "group list shop orders": "read_topic",
		"topic purge shop orders": "manage_topic", "topic list shop": "read_topics",
		"topic create shop more": "manage_topics", "stream purge shop": "manage_stream",
		"stream list": "read_streams", "stream create more": "manage_streams",
		"user list": "read_users", "user disable ann": "manage_users", "stats": "read_servers",
	} {
		assert.Contains(t, ann.fails(line), "the permission "+missing+"\n", line)
	}
	a.ok("user grant ann read_topic shop orders")
	a.ok("user grant ann poll shop")
	a.ok("user grant ann read_servers")
	ann.ok("send shop orders", lines)
	assert.Equal(t, "STREAM  TOPIC  PERMISSIONS\n*       *      read_servers\n#1      *      poll\n"+
		"#1      #1     read_topic,send\n", a.ok("user permissions ann"))
	a.ok("user revoke ann send shop orders")
	assert.Contains(t, ann.fails("send shop orders", lines), "not permitted")
	assert.Contains(t, a.fails("user grant ann sned shop orders"), "expected manage_topic, poll")
	assert.Contains(t, a.fails("user grant bob send"), `no user "bob"`)
	assert.Contains(t, a.fails("user grant ann send nowhere"), `no stream "nowhere"`)

	assert.Regexp(t, `^vst_\S+\n$`, ann.ok("token create ci --expiry 1h"))
	ann.ok("token create forever")
	assert.Regexp(t, `(?m)^ci +\d{4}-.*\nforever +never$`, ann.ok("token list"))
	assert.Equal(t, "deleted token ci\n", ann.ok("token delete ci"))

	out, _ = a.typed("first\nsecond\n", "user password ann")
	assert.Equal(t, "updated user ann\n", out)
	assert.Contains(t, ann.fails("ping"), "invalid_credentials")
	a.ok("user rename ann anna")
	a.ok("user disable anna")
	assert.Contains(t, a.as("anna", "second").fails("ping"), "user_inactive")
	a.ok("user enable anna")
	a.as("anna", "second").ok("ping")
	a.ok("user delete anna")
	assert.NotContains(t, a.ok("user list"), "anna")
}

func TestClientUpdatesTopicsAndShowsLag(t *testing.T) {
	t.Parallel()
	a := newNode(t)
	a.ok("stream create shop")
	a.ok("topic create shop old --option", "max_topic_size=100 MiB", "--option", "segment_size=8 MiB")
	a.ok("topic update shop old --option", "message_expiry=2 days")
	a.ok("topic update shop old --name orders")
	a.ok("topic update shop orders --add-partitions 3")
	a.ok("topic update shop orders --delete-partitions 2")
	a.fails("topic update shop orders --delete-partitions 3")
	a.fails("topic update shop orders --delete-partitions 1 --add-partitions 1")
	a.fails("topic update shop orders --delete-partitions 1 --name other")
	assert.Contains(t, a.ok("topic list shop --json"), "message_expiry=172800000000")

	a.ok("group create shop orders billing")
	a.ok("send shop orders --partition 0", clitest.Write(t, "lines", "a\nb\nc\n"))
	a.ok("group join shop orders billing --limit 1")
	assert.Equal(t, "CONSUMER  PARTITION  OFFSET  LAG\nbilling   0          0       2\n"+
		"billing   1          none    0\n", a.ok("lag shop orders"))
	assert.Contains(t, a.ok("lag shop orders --consumer c --json"), `"stored":null,"lag":3`)
	assert.Equal(t, "purged topic orders\n", a.ok("topic purge shop orders"))
	assert.Contains(t, a.ok("lag shop orders"), "billing   0          0       0")
	assert.Empty(t, a.ok("poll shop orders"))
	a.ok("stream purge shop")

	for option, want := range map[string]string{
		"max_topic_size=100 KiB": "max_topic_size is 102400 bytes, expected unlimited or at least 1 MiB",
		"durabilty=persisted":    `unknown option "durabilty", did you mean durability`,
		"keep_unred=true":        "did you mean keep_unread",
		"keep_unread=maybe":      `"keep_unread=maybe", expected true or false`,
		"durability=always":      `"durability=always", expected replicated or persisted`,
		"segment_size=1000":      "expected a size of 1 MiB to 1 GiB",
		"message_expiry=soon":    `"message_expiry=soon", expected unlimited, a number`,
	} {
		assert.Contains(t, a.fails("topic create shop new --option", option), want)
	}
	assert.Contains(t,
		a.fails("topic create shop new --option keep_unread=true --option segment_size=1"),
		"expected a size of 1 MiB", "a valid option is not blamed")
	assert.Contains(t, a.fails("topic update shop orders --option durability=persisted"),
		"option durability is fixed")
	assert.Contains(t, a.fails("topic update shop orders --option max_topic_size=1MiB"), "is 8388608")
}

func TestPollSaysWhenItsReplyWasFull(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("orders")
	for range 5 {
		a.ok("send shop orders", clitest.Write(t, "line", strings.Repeat("x", 1200<<10)))
	}
	status, stdout, stderr := a.do("poll shop orders --count 100")
	require.Equal(t, cli.StatusPassed, status)
	require.Equal(t, 3, strings.Count(stdout, "\n"))
	assert.Contains(t, stderr, "--partition 0 --from 3")
	assert.Equal(t, 2, strings.Count(a.ok("poll shop orders --partition 0 --from 3"), "\n"))
	a.ok("poll shop orders --count 1") // No notice: the count was the limit.
}

func TestClientEscapesTextAndTellsNamesFromIDs(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("orders")
	const hostile, escaped = "a\x1b[2J\n9\u009b\u202eé", `a\x1b[2J\n9\u009b\u202eé`
	assert.Equal(t, "created stream "+escaped+", id 2\n", a.ok("stream create", hostile))
	a.ok("stream create", "b\tc")
	listed := a.ok("stream list")
	assert.Contains(t, listed, escaped)
	assert.Contains(t, listed, `b\tc`)
	assert.Equal(t, 4, strings.Count(listed, "\n"))

	c, err := client.Open(t.Context(), client.Options{
		Addresses: a.flags[1:2], User: "root", Password: "secret",
	})
	require.NoError(t, err)
	defer c.Close()
	var b batch.Builder
	require.NoError(t, b.Append(batch.Message{Payload: []byte(hostile + "\tx")}))
	_, err = c.Send(t.Context(), client.Partition{Stream: protocol.ID(1), Topic: protocol.ID(1)},
		b.Bytes(), false)
	require.NoError(t, err)
	assert.Equal(t, "0/0  "+escaped+"\tx\n", a.ok("poll #1 #1"))
	assert.Equal(t, "0/0  "+escaped+"\tx\n", a.ok("tail shop orders"))
	assert.Equal(t, "0/0  "+hostile+"\tx\n", a.ok("poll shop orders --raw"))

	a.ok("stream create #1")
	a.ok("topic create shop #1")
	assert.Contains(t, a.fails("stream delete #1"), "also the name of a stream; add --by name")
	assert.Contains(t, a.fails("topic purge shop #1"), "also the name of a topic")
	assert.Contains(t, a.ok("topic list #1 --by id"), "orders")
	a.ok("stream delete #1 --by name")
	assert.Contains(t, a.ok("topic list #1"), "orders")
}

func TestClientPresentsItsCertificate(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var presented atomic.Bool
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.TLS = &tls.Config{
		ClientAuth:       tls.RequireAnyClientCert,
		VerifyConnection: func(tls.ConnectionState) error { presented.Store(true); stop(); return nil },
	}
	server.StartTLS()
	defer server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	file := func(kind string, der []byte) string {
		return clitest.Write(t, "pem", string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})))
	}
	certificate := file("CERTIFICATE", server.Certificate().Raw)
	arguments := []string{
		"client", "ping", "--address", server.Listener.Addr().String(), "--tls-authority", certificate,
		"--tls-certificate", certificate,
	}
	status, _, stderr := program.Do(t, arguments...)
	assert.Equal(t, cli.StatusUsage, status)
	assert.Contains(t, stderr, "--tls-key")
	program.Run(ctx, append(arguments, "--tls-key", file("PRIVATE KEY", key)), io.Discard, io.Discard)
	assert.True(t, presented.Load())
}
