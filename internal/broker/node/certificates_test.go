package node_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
)

const loopback, month = "127.0.0.1", 30 * 24 * time.Hour

// certified is a cluster of one node in this process, whose clients have TLS.
type certified struct {
	*processes
	node *node.Node
	stop func()
	root *tls.Certificate
	// name is that of the files NAME.crt and NAME.key.
	name string
}

func newCertified(t *testing.T) *certified {
	t.Helper()
	c := &certified{
		root: meshtest.Sign(nil, time.Now().Add(12*month)), name: filepath.Join(t.TempDir(), "node"),
	}
	c.processes = newProcessesAs(t, 1, layout{more: func(int) string {
		return fmt.Sprintf("[clients.tls]\ncertificate = %q\nkey = %q\n", c.name+".crt", c.name+".key")
	}})
	c.issue(c.root, month, loopback)
	return c
}

func (c *certified) issue(issuer *tls.Certificate, life time.Duration, host string) {
	require.NoError(c.t, meshtest.Save(c.name, meshtest.Sign(issuer, time.Now().Add(life), host)))
}

// serveHere runs a node in this process, so that a test can reload it.
func (p *processes) serveHere(i int, settings ...string) (n *node.Node, stop func()) {
	config, err := node.LoadConfig(p.configs[i], nil, settings)
	require.NoError(p.t, err)
	n, err = node.Start(config, slog.New(slog.DiscardHandler))
	require.NoError(p.t, err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() { assert.NoError(p.t, n.Run(ctx)); close(ended) }()
	stop = func() { cancel(); <-ended }
	p.t.Cleanup(stop)
	return n, stop
}

// serve starts the node without a key, so that it does not listen for peers first.
func (c *certified) serve(settings ...string) {
	c.node, c.stop = c.serveHere(0, append(settings, "cluster.key=")...)
}

func (c *certified) options() client.Options {
	return client.Options{
		Addresses: c.clients, User: "root", Password: rootPassword,
		TLS: &tls.Config{RootCAs: meshtest.Trusting(c.root)},
	}
}

func (c *certified) problems() string {
	s := c.status(0)
	return strings.Join(s.Problems(), "\n")
}

func TestAnExpiredCertificateForClientsFailsBothProbesUntilAReload(t *testing.T) {
	t.Parallel()
	c := newCertified(t)
	c.issue(c.root, 3*time.Second, loopback)
	for start := range 2 { // It expires while the node runs, and has expired at the second start.
		c.serve()
		assert.True(t, start == 0 || c.status(0).ClientsLockedOut, "the first probe knows it")
		c.eventually("the probes fail", func() bool {
			s := c.status(0)
			return s.ClientsLockedOut && s.Groups[0].Ready
		})
		for _, path := range []string{"/readyz", "/readyz?check=serving"} {
			code, body := c.get(0, path)
			assert.Equal(t, http.StatusServiceUnavailable, code)
			assert.Contains(t, body, "no client can connect")
		}
		c.stop()
	}
	c.serve("clients.tls.off=true")
	c.ready(0)
	assert.Contains(t, c.problems(), "has expired")
	c.stop()

	c.serve()
	c.issue(c.root, month, loopback)
	c.node.Reload()
	c.ready(0)
	connect(t, c.options())
	assert.Empty(t, c.problems())
}

func TestAnExpiredIntermediateFailsStatusAndReplacesNoValidChain(t *testing.T) {
	t.Parallel()
	c := newCertified(t)
	c.serve()
	assert.Zero(t, c.metric(0, "viewstamp_restart_problems"))
	expired := meshtest.Sign(c.root, time.Now().Add(-time.Hour))
	c.issue(expired, month, loopback)
	c.node.Reload()
	connect(t, c.options())
	assert.Contains(t, c.problems(), "unusable files: clients.tls: the certificate of the authority")
	assert.Positive(t, c.metric(0, "viewstamp_restart_problems"))

	c.stop()
	c.serve()
	c.ready(0) // Clients may have a renewed copy of that authority.
	assert.Contains(t, c.problems(), expired.Leaf.Subject.CommonName)
}

func TestAMissingHostAndANearExpiryGetWarningsAndMetrics(t *testing.T) {
	t.Parallel()
	const lacks = "viewstamp_certificate_lacks_host"
	const soon = `viewstamp_certificate_expires_soon{section="clients"}`
	c := newCertified(t)
	c.issue(c.root, 7*24*time.Hour, loopback)
	c.serve()
	c.ready(0)
	assert.Zero(t, c.metric(0, lacks)+c.metric(0, soon))
	assert.Empty(t, c.status(0).Warnings)
	c.issue(c.root, time.Hour, "127.0.0.9")
	c.node.Reload()
	assert.Positive(t, c.metric(0, lacks))
	assert.Positive(t, c.metric(0, soon))
	assert.Len(t, c.status(0).Warnings, 2)
	assert.Empty(t, c.problems())
}

func TestANodeServesBothKindsOfClientsOnlyIfAsked(t *testing.T) {
	t.Parallel()
	const open = "viewstamp_client_plaintext_connections"
	c := newCertified(t)
	c.serve("clients.tls.off=true")
	connect(t, c.options())
	assert.Zero(t, c.metric(0, open))
	plain := c.options()
	plain.TLS = nil
	old := connect(t, plain)
	assert.Positive(t, c.metric(0, open))
	assert.Contains(t, c.status(0).Warnings[0], "also serves clients without TLS")
	old.Close()
	c.eventually("the move is done", func() bool { return c.metric(0, open) == 0 })
	assert.Positive(t, c.metric(0, "viewstamp_client_plaintext_accepted_total"))

	c.stop()
	c.serve()
	connect(t, c.options())
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	_, err := client.Open(ctx, plain)
	require.Error(t, err)
}

func TestSendsAndPollsSayWhyNoConnectionWasMade(t *testing.T) {
	t.Parallel()
	c := newCertified(t)
	c.serve()
	app := connect(t, c.options())
	createInS(t, app, 1)
	require.NoError(t, sendBytes(t, app, 1))
	c.stop()
	c.issue(meshtest.Sign(nil, time.Now().Add(month)), month, loopback)
	c.serve()

	var b batch.Builder
	require.NoError(t, b.Append(batch.Message{Payload: []byte("next")}))
	var err error
	for name, call := range map[string]func(context.Context) error{
		"send": func(ctx context.Context) error {
			_, err := app.Send(ctx, inS, b.Bytes(), false)
			return err
		},
		"poll": func(ctx context.Context) error {
			_, err := app.NewConsumer(inS, client.ConsumerOptions{}).Poll(ctx)
			return err
		},
	} {
		c.eventually(name+" names the certificate", func() bool {
			ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
			defer cancel()
			err = call(ctx)
			return err == nil || strings.Contains(err.Error(), "unknown authority")
		})
		require.ErrorIs(t, err, context.DeadlineExceeded, name)
	}
}

func TestStatusNoticesAKeyThatThePeersWouldRefuse(t *testing.T) {
	t.Parallel()
	p, file := newProcesses(t, 2), filepath.Join(t.TempDir(), "key")
	require.NoError(t, os.WriteFile(file, []byte("secret"), 0o600))
	n, _ := p.serveHere(0, "cluster.key=", "cluster.key_file="+file, "cluster.accepted_key=secret")
	p.serveHere(1, "cluster.accepted_key=next")
	p.ready(0)
	for key, problem := range map[string]string{
		"secret\n": "", "next": "", "other": "the file of a key has changed", " ": "is empty",
	} {
		require.NoError(t, os.WriteFile(file, []byte(key), 0o600))
		n.Reload()
		found := strings.Join(p.status(0).RestartProblems, "")
		assert.Equal(t, problem == "", found == "", found)
		assert.Contains(t, found, problem)
	}
}

func TestStatusNamesLinksWithoutTLSAndTheMembersThatALevelAwaits(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 3)
	for i := range 2 {
		p.serveHere(i, "cluster.key=")
	}
	p.ready(0)
	p.eventually("the level waits for node 2 alone", func() bool {
		wait := p.status(0).LevelWait
		return wait != nil && assert.ObjectsAreEqual([]int{2}, wait.Nodes)
	})
	peers := p.status(0).Peers
	assert.Equal(t, []bool{true, false}, []bool{peers[0].Unencrypted, peers[1].Unencrypted})
	assert.True(t, peers[0].Loopback)
	p.serveHere(2, "cluster.key=")
	p.eventually("the level is enabled", func() bool { return p.status(0).LevelWait == nil })
}
