package process

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"math/big"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestACertificateIsJudgedByItsDatesAndUsage(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	issued := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	public, private, _ := ed25519.GenerateKey(nil) // It fails only with a given reader.
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: issued, NotAfter: issued.Add(90 * day),
		DNSNames: []string{"node"}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	der, err := x509.CreateCertificate(nil, template, template, public, private)
	require.NoError(t, err)
	c := Certificate{Host: "node", Config: &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}}}, RootCAs: x509.NewCertPool(),
		MinVersion: tls.VersionTLS13,
	}}
	c.Config.RootCAs.AddCert(c.chain()[0])

	warning, err := c.Verify(issued.Add(75 * day))
	require.NoError(t, err)
	assert.Empty(t, warning)
	warning, err = c.Verify(issued.Add(77 * day))
	require.NoError(t, err)
	assert.Contains(t, warning, "expires at 2030-04-01")
	_, err = c.Verify(issued.Add(91 * day))
	assert.True(t, IsExpired(err))
	c.Config.ClientAuth = tls.RequireAndVerifyClientCert
	_, err = c.Verify(issued.Add(day))
	require.ErrorContains(t, err, "key usage")

	another := &tls.Certificate{}
	c.Config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		return another, nil
	}
	_, err = c.Verify(issued.Add(day))
	require.NoError(t, err, "the node dials with another certificate")
	c.Config.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		return another, nil
	}
	_, err = c.Verify(issued.Add(91 * day))
	require.NoError(t, err, "a callback may have renewed it")
}
