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
	"time"

	"go.uber.org/multierr"
)

// Files names the PEM files of a node, and of the authority that has signed it.
type Files struct{ Certificate, Key, Authority string }

// NewAuthority makes an authority in a folder, and one certificate for some host names and
// addresses.
func NewAuthority(folder string, hosts ...string) (Files, error) {
	return newAuthority(folder, hosts, x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth)
}

// NewServerAuthority is [NewAuthority] with a certificate that peers refuse from a dialer.
func NewServerAuthority(folder string, hosts ...string) (Files, error) {
	return newAuthority(folder, hosts, x509.ExtKeyUsageServerAuth)
}

func newAuthority(folder string, hosts []string, usages ...x509.ExtKeyUsage) (Files, error) {
	authorityPublic, authorityKey, _ := ed25519.GenerateKey(nil) // It fails only with a given reader.
	nodePublic, nodeKey, _ := ed25519.GenerateKey(nil)
	authority := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "authority"}, IsCA: true,
		NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC), BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageCertSign,
	}
	node := &x509.Certificate{
		SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: "node"},
		NotAfter: authority.NotAfter, KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: usages,
	}
	for _, host := range hosts {
		if address := net.ParseIP(host); address != nil {
			node.IPAddresses = append(node.IPAddresses, address)
		} else {
			node.DNSNames = append(node.DNSNames, host)
		}
	}
	var failures []error
	write := func(name, kind string, der []byte, err error) string {
		path, text := filepath.Join(folder, name), pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
		failures = append(failures, err, os.WriteFile(path, text, 0o600))
		return path
	}
	var files Files
	der, err := x509.CreateCertificate(rand.Reader, authority, authority, authorityPublic,
		authorityKey)
	files.Authority = write("authority.pem", "CERTIFICATE", der, err)
	der, err = x509.CreateCertificate(rand.Reader, node, authority, nodePublic, authorityKey)
	files.Certificate = write("node.pem", "CERTIFICATE", der, err)
	der, err = x509.MarshalPKCS8PrivateKey(nodeKey)
	files.Key = write("node.key", "PRIVATE KEY", der, err)
	return files, multierr.Combine(failures...)
}

// Settings returns the broker's settings for these files, each as key=value.
func (f Files) Settings() []string {
	return []string{
		"mesh.tls.certificate=" + f.Certificate, "mesh.tls.key=" + f.Key,
		"mesh.tls.authority=" + f.Authority,
	}
}

// Config returns the library's settings for a node that accepts only peers of the same authority.
func (f Files) Config() (*tls.Config, error) {
	certificate, err := tls.LoadX509KeyPair(f.Certificate, f.Key)
	if err != nil {
		return nil, err
	}
	authority, err := os.ReadFile(f.Authority)
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(authority)
	return &tls.Config{
		Certificates: []tls.Certificate{certificate}, RootCAs: pool, ClientCAs: pool,
		ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS13,
	}, err
}
