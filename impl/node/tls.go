package node

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/internal/input"
)

// Certificates expire, and replacing them should not need a restart. This file loads the TLS files,
// and reloads them while the node runs. It also warns of secrets that other users can read.

// certificates holds the TLS settings of the mesh or of clients. Each handshake takes the newest.
type certificates struct {
	section string
	files   TLSConfig
	current atomic.Pointer[tls.Config]
	// expires is the earliest end of validity in the chain and the authority file, as Unix time.
	expires atomic.Int64
}

// open reads the files, and returns a server's configuration, or nil if TLS is off.
func (c *certificates) open(section string, files TLSConfig) (*tls.Config, error) {
	c.section, c.files = section, files
	if files.Certificate == "" {
		return nil, nil
	}
	if err := c.load(); err != nil {
		return nil, err
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13, ClientAuth: c.current.Load().ClientAuth,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			return c.current.Load(), nil
		},
	}, nil
}

// load reads the PEM files, or changes nothing. With an authority, both ends must show a
// certificate that it has signed.
func (c *certificates) load() error {
	certificate, err := tls.LoadX509KeyPair(c.files.Certificate, c.files.Key)
	if err != nil {
		return fmt.Errorf("%s: read tls.certificate and tls.key: %w", c.section, err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{certificate}, MinVersion: tls.VersionTLS13}
	all := slices.Clone(certificate.Certificate)
	if c.files.Authority != "" {
		text, err := os.ReadFile(c.files.Authority)
		if err != nil {
			return fmt.Errorf("%s: read tls.authority: %w", c.section, err)
		}
		pool := x509.NewCertPool()
		if !pool.AppendCertsFromPEM(text) {
			return fmt.Errorf("%s: read tls.authority %s: no certificate, expected PEM", c.section,
				c.files.Authority)
		}
		config.RootCAs, config.ClientCAs, config.ClientAuth = pool, pool, tls.RequireAndVerifyClientCert
		for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
			all = append(all, block.Bytes)
		}
	}
	c.expires.Store(earliestExpiry(all))
	c.current.Store(config)
	return nil
}

// earliestExpiry ignores blocks that are not certificates, as the TLS library does.
func earliestExpiry(blocks [][]byte) int64 {
	earliest := int64(math.MaxInt64)
	for _, block := range blocks {
		if certificate, err := x509.ParseCertificate(block); err == nil {
			earliest = min(earliest, certificate.NotAfter.Unix())
		}
	}
	return earliest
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
		c.secretsFile, c.Cluster.KeyFile, c.Cluster.AcceptedKeyFile, c.Users.RootPasswordFile,
		c.Mesh.TLS.Key, c.Clients.TLS.Key,
	} {
		if input.Exposed(file) {
			n.log.Warn("other users can access a file that holds a secret; run chmod o-rw", "file", file)
		}
	}
}

// warnOfOpenDirectory warns if all users can read the WAL, as in directories of earlier releases.
func (n *Node) warnOfOpenDirectory() {
	c := &n.config
	if isOpen(c.DataDir) && isOpen(filepath.Join(c.DataDir, datadir.Log)) {
		n.log.Warn("other users can read the data directory, which holds password hashes; run "+
			"chmod o-rwx", "data_dir", c.DataDir)
	}
}

// isOpen reports whether every user of the machine may enter a directory.
func isOpen(directory string) bool {
	info, err := os.Stat(directory)
	return err == nil && info.Mode()&0o001 != 0
}
