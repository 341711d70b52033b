package meshtest

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"time"

	"go.uber.org/multierr"
)

// Sign makes a certificate for some IP addresses. It is valid from a day before its end, or from a
// minute ago if that is earlier. Without addresses it is an authority, and without an issuer a
// root. Its chain has the intermediate authorities.
func Sign(issuer *tls.Certificate, end time.Time, addresses ...string) *tls.Certificate {
	_, key, _ := ed25519.GenerateKey(nil) // It fails only with a given reader.
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: rand.Text()}, BasicConstraintsValid: true,
		IsCA: len(addresses) == 0,
	}
	for _, address := range addresses {
		template.IPAddresses = append(template.IPAddresses, net.ParseIP(address))
	}
	return Renew(&tls.Certificate{Leaf: template, PrivateKey: key}, issuer, end)
}

// Renew is [Sign] for the name and the key of a certificate that exists.
func Renew(old, issuer *tls.Certificate, end time.Time) *tls.Certificate {
	template, key := *old.Leaf, old.PrivateKey.(ed25519.PrivateKey)
	template.SerialNumber, template.NotAfter = nil, end
	template.NotBefore = time.Now().Add(min(time.Until(end)-24*time.Hour, -time.Minute))
	if issuer == nil {
		issuer = &tls.Certificate{Leaf: &template, PrivateKey: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, &template, issuer.Leaf, key.Public(),
		issuer.PrivateKey)
	signed := &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
	if err == nil {
		signed.Leaf, err = x509.ParseCertificate(der)
	}
	if err != nil {
		panic(fmt.Sprint("sign a certificate: ", err))
	}
	if issuer.Leaf.Issuer.CommonName != issuer.Leaf.Subject.CommonName {
		signed.Certificate = append(signed.Certificate, issuer.Certificate...)
	}
	return signed
}

// Trusting returns the pool of some authorities.
func Trusting(roots ...*tls.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, root := range roots {
		pool.AddCert(root.Leaf)
	}
	return pool
}

// Save writes a chain to the PEM file NAME.crt, and its key to NAME.key.
func Save(name string, c *tls.Certificate) error {
	var chain []byte
	for _, der := range c.Certificate {
		chain = append(chain, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	key, err := x509.MarshalPKCS8PrivateKey(c.PrivateKey)
	key = pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
	return multierr.Combine(err, os.WriteFile(name+".crt", chain, 0o600),
		os.WriteFile(name+".key", key, 0o600))
}
