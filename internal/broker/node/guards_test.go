package node_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

func (p *processes) awaitLog(i int, text string) {
	p.t.Helper()
	p.eventually("the log has "+text, func() bool { return strings.Contains(p.logOf(i), text) })
}

func (p *processes) metrics(i int) string {
	_, body := p.get(i, "/metrics")
	return body
}

// alone starts a cluster of one process with more configuration, and creates a topic in stream s.
func alone(t *testing.T, more string) (*processes, *client.Client) {
	t.Helper()
	p := newProcessesAs(t, 1, layout{more: func(int) string { return more }})
	p.startAll()
	c := connect(t, client.Options{Addresses: p.clients, User: "root", Password: rootPassword})
	createInS(t, c, 1)
	return p, c
}

var inS = client.Partition{Stream: protocol.Named("s"), Topic: protocol.Named(topicName)}

// createInS creates the stream and the topic of inS.
func createInS(t testing.TB, c *client.Client, partitions uint32, options ...protocol.Option) {
	t.Helper()
	_, err := c.CreateStream(t.Context(), "s")
	require.NoError(t, err)
	_, err = c.CreateTopic(t.Context(), inS.Stream, topicName, partitions, options...)
	require.NoError(t, err)
}

func connect(t *testing.T, options client.Options) *client.Client {
	t.Helper()
	c, err := client.Open(t.Context(), options)
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

func sendBytes(t *testing.T, c *client.Client, size int) error {
	t.Helper()
	var b batch.Builder
	require.NoError(t, b.Append(batch.Message{Payload: make([]byte, size)}))
	_, err := c.Send(t.Context(), inS, b.Bytes(), false)
	return err
}

func TestAConnectionWithoutALoginGetsLittleMemoryAndTime(t *testing.T) {
	t.Parallel()
	p, c := alone(t, "[clients]\nlogin_timeout = \"2s\"\n")
	dial := func() net.Conn {
		conn, err := net.Dial("tcp", p.clients[0])
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		require.NoError(t, conn.SetDeadline(time.Now().Add(patience)))
		return conn
	}
	const memory = "viewstamp_client_memory_bytes"
	before := p.metric(0, memory) // A login that the client has repeated may still wait.
	silent := dial()
	header := wire.Encode(&wire.Request{
		Client: wire.ClientID{Lo: 1}, Operation: wire.OperationRegister,
	})[:wire.HeaderBytes]
	binary.LittleEndian.PutUint32(header[48:], 16<<20)
	for range 32 {
		_, err := dial().Write(append(header, make([]byte, 1<<10)...))
		require.NoError(t, err)
	}
	p.eventually("all are refused", func() bool {
		return strings.Contains(p.metrics(0), `viewstamp_client_requests_unread_total{reason="size"} 32`)
	})
	p.eventually("their memory is free", func() bool { return p.metric(0, memory) <= before })
	_, err := silent.Read(make([]byte, 1))
	require.ErrorIs(t, err, io.EOF)
	require.NoError(t, sendBytes(t, c, 1<<20))
}

func TestAnOversizedMessageIsToldSo(t *testing.T) {
	t.Parallel()
	_, c := alone(t, "[clients]\nrequest_max = \"1 MiB\"\n")
	require.NoError(t, sendBytes(t, c, 1))
	err := sendBytes(t, c, 20<<20)
	require.ErrorIs(t, err, client.StatusError(protocol.StatusMessagesTooLarge))
	require.ErrorContains(t, err, "too large")
	require.NoError(t, sendBytes(t, c, 2))
	polled, err := c.Poll(t.Context(), inS, protocol.Consumer{},
		client.PollFrom{Strategy: protocol.FromFirst}, 10, false, client.Linearizable)
	require.NoError(t, err)
	assert.Len(t, polled.Messages, 2)
}

func TestASessionEndsWithItsToken(t *testing.T) {
	t.Parallel()
	p, root := alone(t, "")
	login := func(name string, expiry time.Duration) (*client.Client, error) {
		secret, err := root.CreateToken(t.Context(),
			protocol.CreateToken{Name: name, Expiry: uint64(expiry.Microseconds())})
		require.NoError(t, err)
		c, err := client.Open(t.Context(), client.Options{Addresses: p.clients, Token: secret})
		if err != nil {
			return nil, err
		}
		t.Cleanup(c.Close)
		return c, sendBytes(t, c, 1)
	}
	revoked, err := login("revoked", 0)
	require.NoError(t, err)
	require.NoError(t, root.DeleteToken(t.Context(), "revoked"))
	err = sendBytes(t, revoked, 1)
	require.ErrorContains(t, err, "invalid_token")
	require.NotErrorIs(t, err, client.ErrUnknown)

	var expiring *client.Client
	for life := 250 * time.Millisecond; err != nil; life *= 2 { // A slow machine needs a longer one.
		require.Less(t, life, patience)
		expiring, err = login(life.String(), life)
	}
	p.eventually("the session ends", func() bool {
		err = sendBytes(t, expiring, 1)
		return err != nil
	})
	require.ErrorContains(t, err, "invalid_token")
}

func TestFailedLoginsAreThrottledApartFromOthers(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	p, root := alone(t, "")
	_, err := root.CreateUser(t.Context(),
		protocol.CreateUser{Name: "ann", Password: "right", Status: protocol.UserActive})
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	var mistaken sync.WaitGroup
	defer mistaken.Wait()
	defer stop()
	for range 16 {
		mistaken.Go(func() {
			for ctx.Err() == nil {
				_, _ = client.Open(ctx, client.Options{Addresses: p.clients, User: "root", Password: "old"})
			}
		})
	}
	p.awaitLog(0, "login throttled")
	connect(t, client.Options{Addresses: p.clients, User: "ann", Password: "right"})
	connect(t, client.Options{Addresses: p.clients, User: "root", Password: rootPassword})
	require.NoError(t, sendBytes(t, root, 1))
	assert.NotRegexp(t, "login throttled.*user=ann", p.logOf(0))
}

// lockedLog collects what a node in this process logs.
type lockedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lockedLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *lockedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func TestReloadReplacesCertificatesAndWarnsOfOpenSecrets(t *testing.T) {
	t.Parallel()
	old, renewed := newAuthority(t), newAuthority(t)
	p := newProcessesAs(t, 1, layout{more: func(int) string {
		return fmt.Sprintf("[clients.tls]\ncertificate = %q\nkey = %q\nauthority = %q\n",
			old.path("node.pem"), old.path("node.key"), old.path("authority.pem"))
	}})
	require.NoError(t, os.Chmod(p.configs[0], 0o644))
	config, err := node.LoadConfig(p.configs[0], nil, nil)
	require.NoError(t, err)
	var log lockedLog
	n, err := node.Start(config, slog.New(slog.NewTextHandler(&log, nil)))
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	defer func() { stop(); assert.NoError(t, n.Run(ctx)) }()
	assert.Contains(t, log.String(), `holds a secret; run chmod o-rw" file=`+p.configs[0])
	assert.NotContains(t, log.String(), "node.key")

	options := func(a *authority) client.Options {
		pair, err := tls.LoadX509KeyPair(a.path("node.pem"), a.path("node.key"))
		require.NoError(t, err)
		roots := x509.NewCertPool()
		roots.AddCert(a.certificate)
		return client.Options{
			Addresses: p.clients, User: "root", Password: rootPassword,
			TLS: &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{pair}},
		}
	}
	before, after := options(old), options(renewed)
	open := connect(t, before)

	require.NoError(t, os.Rename(renewed.path("node.pem"), old.path("node.pem")))
	n.Reload()
	assert.Contains(t, log.String(), "the previous ones stay in use")
	connect(t, before)

	for _, name := range []string{"node.key", "authority.pem"} {
		require.NoError(t, os.Rename(renewed.path(name), old.path(name)))
	}
	require.NoError(t, os.Chmod(old.path("node.key"), 0o666))
	n.Reload()
	assert.Contains(t, log.String(), "file="+old.path("node.key"))
	connect(t, after)
	require.NoError(t, open.Ping(t.Context()))
	_, err = tls.Dial("tcp", p.clients[0], before.TLS)
	require.ErrorContains(t, err, "certificate")
	assert.Contains(t, p.metrics(0), `expiry_timestamp_seconds{section="clients"}`)
}

func TestLostAndFoundIsIgnored(t *testing.T) {
	t.Parallel()
	directory := t.TempDir()
	orphan := filepath.Join(directory, "lost+found", "#12")
	require.NoError(t, os.Mkdir(filepath.Dir(orphan), 0o700))
	require.NoError(t, os.WriteFile(orphan, nil, 0o600))
	p := newProcessesAs(t, 1, layout{directory: func(int) string { return directory }})
	p.startAll()
	assert.FileExists(t, orphan)
}
