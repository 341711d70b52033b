package meshtest

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Files names the PEM files of a node at 127.0.0.1, and of the authority that has signed it.
type Files struct{ Certificate, Key, Authority string }

// NewAuthority makes an authority, and a certificate that serves all nodes on loopback.
func NewAuthority(tb testing.TB) Files {
	tb.Helper()
	dir := tb.TempDir()
	write := func(name, kind string, der []byte, err error) string {
		require.NoError(tb, err)
		path := filepath.Join(dir, name)
		text := pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
		require.NoError(tb, os.WriteFile(path, text, 0o600))
		return path
	}
	authorityPublic, authorityKey, err := ed25519.GenerateKey(nil)
	require.NoError(tb, err)
	nodePublic, nodeKey, err := ed25519.GenerateKey(nil)
	require.NoError(tb, err)
	authority := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "authority"}, IsCA: true,
		NotAfter: time.Now().Add(24 * time.Hour), BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageCertSign,
	}
	node := &x509.Certificate{
		SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: "node"},
		NotAfter: authority.NotAfter, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	var files Files
	der, err := x509.CreateCertificate(rand.Reader, authority, authority, authorityPublic, authorityKey)
	files.Authority = write("authority.pem", "CERTIFICATE", der, err)
	der, err = x509.CreateCertificate(rand.Reader, node, authority, nodePublic, authorityKey)
	files.Certificate = write("node.pem", "CERTIFICATE", der, err)
	der, err = x509.MarshalPKCS8PrivateKey(nodeKey)
	files.Key = write("node.key", "PRIVATE KEY", der, err)
	return files
}

// Config returns the settings of a node that accepts only peers of the same authority.
func (f Files) Config(tb testing.TB) *tls.Config {
	tb.Helper()
	certificate, err := tls.LoadX509KeyPair(f.Certificate, f.Key)
	require.NoError(tb, err)
	authority, err := os.ReadFile(f.Authority)
	require.NoError(tb, err)
	pool := x509.NewCertPool()
	require.True(tb, pool.AppendCertsFromPEM(authority))
	return &tls.Config{
		Certificates: []tls.Certificate{certificate}, RootCAs: pool, ClientCAs: pool,
		ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS13,
	}
}
