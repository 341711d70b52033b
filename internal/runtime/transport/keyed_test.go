package transport_test

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
)

// tap is a listener that keeps all bytes which its connections receive.
type tap struct {
	net.Listener
	// isRemote makes each dialer seem to be on another machine.
	isRemote bool
	// edit, unless it is nil, changes the hello of each dialer on its way.
	edit func(hello []byte)

	mu   sync.Mutex
	seen bytes.Buffer
}

func (l *tap) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.seen.Write(p)
}

func (l *tap) hasSeen(text []byte) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return bytes.Contains(l.seen.Bytes(), text)
}

func (l *tap) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &tapped{Conn: conn, tap: l}, nil
}

type tapped struct {
	net.Conn
	tap      *tap
	hasHello bool
}

func (c *tapped) Read(p []byte) (int, error) {
	n, err := io.TeeReader(c.Conn, c.tap).Read(p)
	if !c.hasHello && c.tap.edit != nil && n == 64 {
		c.tap.edit(p)
	}
	c.hasHello = true
	return n, err
}

func (c *tapped) RemoteAddr() net.Addr {
	if c.tap.isRemote {
		return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 1}
	}
	return c.Conn.RemoteAddr()
}

// isReadable sends a message from one peer to the other, and reports whether the tap could read it.
func isReadable(t *testing.T, peers []*peer, at *tap) bool {
	t.Helper()
	body := []byte("the salary list")
	peers[0].await(t, 1)
	require.True(t, peers[0].Send(1, wire.Encode(&wire.Request{
		Client: wire.ClientID{Lo: 1}, Session: 1, Number: 1, Operation: 240, Body: body,
	})))
	require.Equal(t, body, peers[1].next(t).m.(*wire.Request).Body)
	return at.hasSeen(body)
}

// Between two local TCP forwarders, both ends see loopback and the bytes cross a network.
func TestTheKeyEncryptsAlsoOnLoopback(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"secret", ""} {
		at := &tap{}
		peers := openPeers(t, 2, func(i int, c *transport.MeshConfig) {
			c.Key = []byte(key)
			if i == 1 {
				at.Listener, c.Listener = c.Listener, at
			}
		})
		assert.Equal(t, key == "", isReadable(t, peers, at))
		peers[1].await(t, 0)
		assert.Equal(t, key == "", peers[0].Unencrypted(1))
		assert.False(t, peers[0].Encrypted(1), "it is not the TLS of certificates")
	}
}

func TestOnlyANodeThatAuthenticatesTakesAPeerFromAnotherMachine(t *testing.T) {
	t.Parallel()
	certificate, pool := selfSigned(t)
	withTLS := func(auth tls.ClientAuthType, authorities *x509.CertPool) *tls.Config {
		return &tls.Config{
			Certificates: []tls.Certificate{certificate}, RootCAs: pool, ClientAuth: auth,
			ClientCAs: authorities,
		}
	}
	for name, c := range map[string]struct {
		key   string
		tls   *tls.Config
		takes bool
	}{
		"nothing":                {},
		"TLS for the listener":   {tls: withTLS(tls.NoClientCert, nil)},
		"any certificate":        {tls: withTLS(tls.RequireAnyClientCert, pool)},
		"an optional check":      {tls: withTLS(tls.VerifyClientCertIfGiven, pool)},
		"a key":                  {key: "secret", takes: true},
		"a verified certificate": {tls: withTLS(tls.RequireAndVerifyClientCert, pool), takes: true},
	} {
		sole := openPeers(t, 1, func(_ int, mesh *transport.MeshConfig) {
			mesh.Listener = &tap{Listener: mesh.Listener, isRemote: true}
			mesh.Key, mesh.ServerTLS, mesh.ClientTLS = []byte(c.key), c.tls, c.tls
		})[0]
		_, err := transport.FetchListing(t.Context(),
			transport.MeshConfig{Key: []byte(c.key), ClientTLS: c.tls}, sole.address, func() {})
		if c.takes {
			require.NoError(t, err, name)
		} else {
			require.ErrorContains(t, err, "only on loopback: give all nodes a key", name)
		}
	}
}

func TestPeersEncryptInEachStepOfAChangeOfTheKey(t *testing.T) {
	t.Parallel()
	for _, keys := range [][2][2]string{
		{{"old", "new"}, {"old", ""}},
		{{"new", "old"}, {"old", "new"}},
		{{"old", "new"}, {"new", "old"}},
		{{"new", ""}, {"new", "old"}},
	} {
		at := &tap{isRemote: true}
		peers := openPeers(t, 2, func(i int, c *transport.MeshConfig) {
			c.Key, c.AcceptedKey = []byte(keys[i][0]), []byte(keys[i][1])
			if i == 1 {
				at.Listener, c.Listener = c.Listener, at
			}
		})
		assert.False(t, isReadable(t, peers, at), keys)
	}
}

func TestAPeerWithCertificatesEncryptsToOneWithTheKeyAlone(t *testing.T) {
	t.Parallel()
	certificate, pool := selfSigned(t)
	at := &tap{isRemote: true}
	peers := openPeers(t, 2, func(i int, c *transport.MeshConfig) {
		if i == 1 {
			at.Listener, c.Listener = c.Listener, at
			return
		}
		c.ServerTLS = &tls.Config{Certificates: []tls.Certificate{certificate}, RootCAs: pool}
		c.ClientTLS, c.AllowsPlaintext = c.ServerTLS, func() bool { return true }
	})
	assert.False(t, isReadable(t, peers, at))
	peers[1].await(t, 0)
	assert.False(t, peers[0].Encrypted(1), "so the node goes on allowing peers without certificates")
}

func TestAChangedHelloCannotForcePlaintext(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func([]byte){
		"an earlier revision": func(hello []byte) { hello[31] = 3 },
		"another privacy":     func(hello []byte) { hello[32] ^= 1 },
	} {
		peers := openPeers(t, 2, func(i int, c *transport.MeshConfig) {
			if i == 1 {
				c.Listener = &tap{Listener: c.Listener, isRemote: true, edit: edit}
			}
		})
		eventually(t, func() bool { return peers[0].Stats().HandshakesFailed > 1 }, name)
		assert.Zero(t, peers[0].Stats().Dialed, name)
	}
}

func TestAPeerWithATooOldHandshakeIsRefused(t *testing.T) {
	t.Parallel()
	peers := openPeers(t, 2, func(_ int, c *transport.MeshConfig) {
		c.Listener = &tap{Listener: c.Listener, edit: func(hello []byte) { hello[31] = 2 }}
	})
	_, err := transport.FetchListing(t.Context(), transport.MeshConfig{Cluster: cluster},
		peers[1].address, func() {})
	require.ErrorContains(t, err, "stop all nodes to upgrade them")
}
