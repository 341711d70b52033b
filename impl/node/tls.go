package node

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/internal/input"
)

// certificates holds the TLS settings of the mesh or of clients. Each handshake takes the newest.
type certificates struct {
	section string
	files   TLSConfig
	current atomic.Pointer[tls.Config]
}

// open reads the files, and returns a server's configuration, or nil if TLS is off.
func (c *certificates) open(section string, files TLSConfig) (*tls.Config, error) {
	if c.section, c.files = section, files; files.Certificate == "" {
		return nil, nil
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			return c.current.Load(), nil
		},
	}, c.load()
}

// load reads the PEM files, or changes nothing. With an authority, both ends must show a
// certificate that it has signed.
func (c *certificates) load() error {
	certificate, err := tls.LoadX509KeyPair(c.files.Certificate, c.files.Key)
	if err != nil {
		return fmt.Errorf("%s: read tls.certificate and tls.key: %w", c.section, err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{certificate}, MinVersion: tls.VersionTLS13}
	if c.files.Authority != "" {
		pem, err := os.ReadFile(c.files.Authority)
		if err != nil {
			return fmt.Errorf("%s: read tls.authority: %w", c.section, err)
		}
		pool := x509.NewCertPool()
		if !pool.AppendCertsFromPEM(pem) {
			return fmt.Errorf("%s: read tls.authority %s: no certificate, expected PEM", c.section,
				c.files.Authority)
		}
		config.RootCAs, config.ClientCAs, config.ClientAuth = pool, pool, tls.RequireAndVerifyClientCert
	}
	c.current.Store(config)
	return nil
}

// Reload reads the TLS files again and logs the result. New connections use them, and open ones
// stay. If the files of the mesh or of clients cannot be used, the previous ones remain in effect.
func (n *Node) Reload() {
	n.log.Info("reloading certificates")
	n.warnOfSecrets()
	for _, c := range []*certificates{&n.meshTLS, &n.clientTLS} {
		if c.files.Certificate == "" {
			continue
		}
		if err := c.load(); err != nil {
			n.log.Error("certificates were not reloaded; the previous ones stay in use", "reason", err)
		} else {
			n.log.Info("certificates reloaded", "section", c.section)
		}
	}
}

// warnOfSecrets logs each file with a secret that is open to all users of the machine.
func (n *Node) warnOfSecrets() {
	c := &n.config
	for _, file := range []string{
		c.secretsFile, c.Cluster.KeyFile, c.Users.RootPasswordFile, c.Mesh.TLS.Key, c.Clients.TLS.Key,
	} {
		if input.Exposed(file) {
			n.log.Warn("other users can access a file that holds a secret; run chmod o-rw", "file", file)
		}
	}
}
