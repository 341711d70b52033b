package pemfile

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"os"

	"github.com/viewstamp/viewstamp/internal/util/input"
)

// bytesMax bounds a file. A bundle of all public authorities has about 250 KiB.
const bytesMax = 4 << 20

func read(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // It was only read.
	text, err := io.ReadAll(io.LimitReader(input.Decode(file), bytesMax+1))
	if err == nil && len(text) > bytesMax {
		err = fmt.Errorf("%s has more than 4 MiB, expected a PEM file", path)
	}
	return text, err
}

// KeyPair reads a certificate with its chain, and its key. One file may hold both.
func KeyPair(certificateFile, keyFile string) (tls.Certificate, error) {
	chain, err := read(certificateFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key := chain
	if keyFile != certificateFile { // A pipe can be read only once.
		if key, err = read(keyFile); err != nil {
			return tls.Certificate{}, err
		}
	}
	return tls.X509KeyPair(chain, key)
}

// Authorities reads the certificates of a file, and also returns them as a pool. It ignores blocks
// that are not certificates, as package x509 does, but requires one that is.
func Authorities(path string) (*x509.CertPool, []*x509.Certificate, error) {
	text, err := read(path)
	if err != nil {
		return nil, nil, err
	}
	var all []*x509.Certificate
	pool := x509.NewCertPool()
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil {
			pool.AddCert(certificate)
			all = append(all, certificate)
		}
	}
	if len(all) == 0 {
		return nil, nil, fmt.Errorf("%s has no certificate, expected PEM", path)
	}
	return pool, all, nil
}
