package replicate_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
	"github.com/viewstamp/viewstamp/replicate"
)

// withListeners returns a formatted cluster whose configurations have the listeners for their first
// starts, so that a test can wrap them.
func withListeners(t *testing.T, size int) *cluster[*counter] {
	t.Helper()
	c := formatted[*counter](t, size)
	for i := range c.configs {
		c.configs[i] = c.listening(i)
	}
	return c
}

// ticketedTLS returns settings with which each node accepts the others, whatever their addresses.
// The session cache makes the listener send a ticket while the dialer sends its first bytes.
func ticketedTLS() *tls.Config {
	end := time.Now().Add(time.Hour) //nolint:forbidigo // Real nodes judge certificates by the clock.
	root := meshtest.Sign(nil, end)
	return &tls.Config{
		Certificates: []tls.Certificate{*meshtest.Sign(root, end, "127.0.0.1")}, ServerName: "127.0.0.1",
		RootCAs: meshtest.Trusting(root), ClientCAs: meshtest.Trusting(root),
		ClientAuth: tls.RequireAndVerifyClientCert, ClientSessionCache: tls.NewLRUClientSessionCache(1),
	}
}

// wrapping is a listener that wraps each connection.
type wrapping struct {
	net.Listener
	wrap func(net.Conn) net.Conn
}

func (l wrapping) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.wrap(conn), nil
}

func wrapConnections(config *replicate.Config, accepted, dialed func(net.Conn) net.Conn) {
	dial := config.Dial
	config.Listener = wrapping{config.Listener, accepted}
	config.Dial = func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return nil, err
		}
		return dialed(conn), nil
	}
}

// oddConn cannot be compared with ==, has no address, and panics at a second Close.
type oddConn struct {
	net.Conn
	closed []chan struct{}
}

func newOddConn(conn net.Conn) net.Conn {
	return oddConn{conn, []chan struct{}{make(chan struct{})}}
}

func (oddConn) RemoteAddr() net.Addr { return nil }
func (c oddConn) Close() error       { close(c.closed[0]); return c.Conn.Close() }

// tapped copies what is written to a connection.
type tapped struct {
	net.Conn
	copies *syncedBuffer
}

func (c tapped) Write(p []byte) (int, error) {
	_, _ = c.copies.Write(p)
	return c.Conn.Write(p)
}

// The test also fails if a goroutine outlives the nodes.
func TestThreeNodesRunOnPipesWithAFakeClock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := withListeners(t, 3)
		c.openAll(newCounter)
		assert.Equal(t, "1", c.submit(1, ""))

		lost := c.await(0, ready).Primary
		require.NoError(t, c.nodes[lost].Close())
		require.NoError(t, os.RemoveAll(c.configs[lost].Dir))
		other, peers := (lost+1)%3, c.configs[0].Peers
		assert.Equal(t, "2", c.submit(other, ""))

		require.NoError(t, replicate.Join(c.ctx, c.configs[lost], peers[lost], peers[other]))
		c.open(lost, newCounter)
		assert.Equal(t, 2, countAt(c, lost))
	})
}

func TestNodesEncryptOverConnectionsOfAnyType(t *testing.T) {
	t.Parallel()
	var own, nodes *tls.Config // Each run makes them, because their validity follows its clock.
	ownTLS := func(config *replicate.Config) {
		wrapConnections(config, func(conn net.Conn) net.Conn { return tls.Server(conn, own) },
			func(conn net.Conn) net.Conn { return tls.Client(conn, own) })
	}
	certificates := func(config *replicate.Config) { config.Key, config.TLS = nil, nodes }
	for name, change := range map[string]func(*replicate.Config){
		"odd":               func(c *replicate.Config) { wrapConnections(c, newOddConn, newOddConn) },
		"certificates":      certificates,
		"the program's TLS": ownTLS,
		"both kinds of TLS": func(c *replicate.Config) { ownTLS(c); certificates(c) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				own, nodes = ticketedTLS(), ticketedTLS()
				// On a bare pipe, package tls can deadlock when it resumes a session.
				own.ClientSessionCache = nil
				c := withListeners(t, 2)
				var written syncedBuffer
				tap := func(conn net.Conn) net.Conn { return tapped{conn, &written} }
				for i := range c.configs {
					wrapConnections(&c.configs[i], tap, tap)
					change(&c.configs[i])
				}
				c.openAll(newCounter)
				c.submit(0, "a secret command")
				c.submit(1, string(bytes.Repeat([]byte("large"), 100_000)))
				assert.Equal(t, 2, countAt(c, 0))
				assert.NotEmpty(t, written.String())
				assert.NotContains(t, written.String(), "a secret command")
			})
		})
	}
}

// Each end of a pipe writes while the other does, so the reason could be lost in a timeout.
func TestARefusalOnAPipeHasItsReason(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := withListeners(t, 2)
		c.configs[0].TLS = ticketedTLS()
		wrapConnections(&c.configs[0], newOddConn, newOddConn) // The refusal logs the address.
		c.open(0, newCounter)
		joining := c.configs[1]
		require.NoError(t, joining.Listener.Close())
		joining.Dir, joining.TLS = t.TempDir(), ticketedTLS()
		joining.TLS.RootCAs = c.configs[0].TLS.RootCAs
		ctx, cancel := context.WithTimeout(c.ctx, time.Second+time.Millisecond)
		defer cancel()
		require.Error(t, replicate.Join(ctx, joining, joining.Peers[1], joining.Peers[0]))
		assert.Contains(t, c.log.String(), "remote error: tls")
	})
}

func TestNodesOnPipesTurnTLSOnOneAtATimeOnlyIfTheyHaveAKey(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := withListeners(t, 2)
		c.openAll(newCounter)
		c.submit(0, "")
		require.NoError(t, c.nodes[0].Close())
		c.configs[0].TLS = ticketedTLS()
		c.open(0, newCounter)
		assert.Equal(t, "2", c.submit(0, ""))
	})
}

// The listener is on loopback, but a proxy could forward anyone's connections to it.
func TestANodeWithItsOwnListenerAndNoKeyTakesOnlyTLSOnSockets(t *testing.T) {
	t.Parallel()
	c := startedOnSockets(t, 1, newCounter)
	require.NoError(t, c.nodes[0].Close())
	c.configs[0].TLS, c.configs[0].Listener = ticketedTLS(), must(net.Listen("tcp", "127.0.0.1:0"))
	c.open(0, newCounter)
	require.NoError(t, c.nodes[0].Close())
	assert.NotContains(t, c.log.String(), "talks to peers without it")
}

// unclosable is a listener whose Close does nothing, as that of some multiplexers does.
type unclosable struct{ net.Listener }

func (unclosable) Close() error { return nil }

func TestCloseWaitsForNeitherAnAcceptNorADialThatItCannotEnd(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := withListeners(t, 2)
		listener, hung := c.configs[0].Listener, make(chan struct{})
		defer func() { _ = listener.Close() }()
		defer close(hung)
		c.configs[0].Listener = unclosable{listener}
		c.configs[0].Dial = func(context.Context, string) (net.Conn, error) {
			<-hung
			return nil, nil //nolint:nilnil // The node must survive this mistake too.
		}
		c.open(0, newCounter)
		synctest.Wait()
		require.NoError(t, c.nodes[0].Close())

		c.configs[0].Dial = c.pipes.dialerOf(0)
		c.openAll(newCounter) // The first node's Accept is still pending.
		assert.Equal(t, "1", c.submit(0, ""))
	})
}

// counted is a listener that counts the calls of its Close.
type counted struct {
	net.Listener
	closes atomic.Int32
}

func (l *counted) Close() error { l.closes.Add(1); return l.Listener.Close() }

func TestEachFailedOpenClosesTheListenerOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := withListeners(t, 1)
		valid := func() (*counter, error) { return newCounter(), nil }
		fails := func(cause string, newMachine func() (*counter, error), change func(*replicate.Config)) {
			config, listener := c.configs[0], &counted{Listener: newInbox()}
			config.Listener = listener
			change(&config)
			_, err := replicate.OpenFunc(config, newMachine)
			require.ErrorContains(t, err, cause)
			assert.EqualValues(t, 1, listener.closes.Load(), cause)
		}
		for cause, change := range map[string]func(*replicate.Config){
			"Config.Dir is empty": func(c *replicate.Config) { c.Dir = "" },
			"not formatted":       func(c *replicate.Config) { c.Dir = filepath.Join(c.Dir, "missing") },
			"Config.Key is empty": func(c *replicate.Config) { c.Key = nil },
			"are both set":        func(c *replicate.Config) { c.Listen = "127.0.0.1:1" },
			"Config.FeatureLevel": func(c *replicate.Config) { c.FeatureLevel = -1 },
			"has no port":         func(c *replicate.Config) { c.Peers = []string{"127.0.0.1:0"} },
		} {
			fails(cause, valid, change)
		}
		fails("newMachine is nil", nil, func(*replicate.Config) {})
		fails("no database", func() (*counter, error) { return nil, errors.New("no database") },
			func(*replicate.Config) {})
	})
}

func TestOwnConnectionsRequireAuthenticationEvenOnLoopback(t *testing.T) {
	t.Parallel()
	c := formattedWith[*counter](t, []string{"127.0.0.1:1"})
	unverified := ticketedTLS()
	unverified.ClientAuth = tls.NoClientCert
	for _, change := range []func(*replicate.Config){
		func(c *replicate.Config) { c.Listener = newInbox() },
		func(c *replicate.Config) { c.Dial = new(network).dialerOf(0) },
		func(c *replicate.Config) { c.Listener, c.TLS = newInbox(), unverified },
	} {
		config := c.configs[0]
		change(&config)
		const cause = "Config.Key is empty, expected a secret, or a Config.TLS that verifies"
		require.ErrorContains(t, replicate.Join(c.ctx, config, config.Peers[0], "127.0.0.1:1"), cause)
		_, err := replicate.Open(config, newCounter)
		require.ErrorContains(t, err, cause)
	}
}

func TestAFirstNodeIsListedAtTheAddressOfItsOwnListener(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := withListeners(t, 1)
		c.configs[0].Peers, c.configs[0].Listener = []string{":0"}, located{newInbox()}
		c.open(0, newCounter)
		assert.Equal(t, "192.0.2.1:7000", c.self(0).Address)
	})
}

// located is a listener in memory that claims a TCP address.
type located struct{ net.Listener }

func (located) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 7000} }

func TestWithADialerAFirstNodeAtAWildcardTakesAnyPeer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 1)
		const first = "0.0.0.0:7000"
		c.configs[0].Peers, c.at[0] = []string{first}, first
		c.open(0, newCounter)
		c.reserve()
		second, added := c.at[1], make(chan error, 1)
		go func() { added <- c.nodes[0].AddMember(c.ctx, second) }()
		require.NoError(t, replicate.Join(c.ctx, c.configs[1], second, first))
		c.open(1, newCounter)
		require.NoError(t, <-added)
		assert.Equal(t, "1", c.submit(1, ""))
		c.closeAll()
	})
}

func TestANodeKeepsItsListenerWhileItHealsFromAnOldCopy(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := withListeners(t, 3)
		c.openAll(newCounter)
		c.submit(0, "")
		require.NoError(t, c.nodes[1].Close())
		require.NoError(t, replicate.DeclareCopy(c.configs[1]))
		listener := &counted{Listener: c.listening(1).Listener}
		c.configs[1].Listener = listener
		c.open(1, newCounter)
		c.awaitLog(1, "the old copy is repaired")
		c.await(1, ready)
		assert.Equal(t, "2", c.submit(1, ""))
		assert.Zero(t, listener.closes.Load())
		require.NoError(t, c.nodes[1].Close())
		assert.EqualValues(t, 1, listener.closes.Load())
	})
}

// A program may pass all addresses that it knows. Its own listener accepts only after Open.
func TestJoinDoesNotWaitForTheNodesOwnListener(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := withListeners(t, 2)
		c.open(0, newCounter)
		joining := c.configs[1]
		joining.Dir = t.TempDir()
		defer func() { _ = joining.Listener.Close() }()
		ctx, cancel := context.WithTimeout(c.ctx, time.Second)
		defer cancel()
		require.NoError(t, replicate.Join(ctx, joining, joining.Peers[1], joining.Peers...))
		assert.NoError(t, ctx.Err())
	})
}
