package node

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/internal/runtime/process"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/util/input"
)

// Certificates expire, and replacing them should not need a restart. This file loads the TLS files,
// and reloads them while the node runs. It also warns of secrets that other users can read.

// certificates holds the TLS settings of the mesh or of clients. Each handshake takes the newest.
type certificates struct {
	section string
	files   TLSConfig
	// host is the name or address at which peers reach the node. It is empty for clients.
	host    string
	current atomic.Pointer[tls.Config]
	// expires is the earliest end of validity in the chain and the authority file, as Unix time.
	expires atomic.Int64
}

// loaded is the content of the TLS files at one time.
type loaded struct {
	config *tls.Config
	// expires is as in [certificates].
	expires int64
}

func (c *certificates) use(l loaded) {
	c.expires.Store(l.expires)
	c.current.Store(l.config)
}

func (c *certificates) verify(config *tls.Config) (warning string, err error) {
	return process.Certificate{Config: config, Host: c.host}.Verify(time.Now())
}

// open reads the files, and returns a server's configuration, or nil if TLS is off.
func (c *certificates) open(section string, files TLSConfig) (*tls.Config, error) {
	c.section, c.files = section, files
	if files.Certificate == "" {
		return nil, nil
	}
	first, err := c.read()
	if err != nil {
		return nil, err
	}
	c.use(first)
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		ClientAuth: first.config.ClientAuth, ClientCAs: first.config.ClientCAs,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
			return c.current.Load(), nil
		},
	}, nil
}

// read reads the PEM files. With an authority, both ends must show a certificate
// that it has signed.
func (c *certificates) read() (loaded, error) {
	certificate, err := tls.LoadX509KeyPair(c.files.Certificate, c.files.Key)
	if err != nil {
		return loaded{}, fmt.Errorf("%s: read tls.certificate and tls.key: %w", c.section, err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{certificate}, MinVersion: tls.VersionTLS13}
	all := slices.Clone(certificate.Certificate)
	if c.files.Authority != "" {
		text, err := os.ReadFile(c.files.Authority)
		if err != nil {
			return loaded{}, fmt.Errorf("%s: read tls.authority: %w", c.section, err)
		}
		pool := x509.NewCertPool()
		if !pool.AppendCertsFromPEM(text) {
			return loaded{}, fmt.Errorf("%s: read tls.authority %s: no certificate, expected PEM",
				c.section, c.files.Authority)
		}
		config.RootCAs, config.ClientCAs, config.ClientAuth = pool, pool, tls.RequireAndVerifyClientCert
		for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
			all = append(all, block.Bytes)
		}
	}
	return loaded{config, earliestExpiry(all)}, nil
}

// readAcceptable reads the files, and refuses them if they would fail where those in use work.
func (n *Node) readAcceptable(ctx context.Context, c *certificates) (loaded, error) {
	next, err := c.read()
	if err != nil {
		return next, err
	}
	present := c.current.Load()
	isSame := next.config.RootCAs.Equal(present.RootCAs) && slices.EqualFunc(
		next.config.Certificates[0].Certificate, present.Certificates[0].Certificate, bytes.Equal)
	if isSame {
		return next, nil
	}
	// A node whose peers trust other authorities than itself never passes its own test.
	_, err = c.verify(next.config)
	if _, before := c.verify(present); before != nil && !process.IsExpired(err) {
		err = nil
	}
	if err == nil && c == &n.meshTLS {
		err = n.process.TryCertificate(ctx, next.config, present)
	}
	if err != nil {
		return next, fmt.Errorf("%s.tls: %w", c.section, err)
	}
	return next, nil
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
// stay. If the files of the mesh or of clients cannot be read, or peers would refuse them, the
// previous ones remain in effect.
func (n *Node) Reload() {
	n.log.Info("reloading certificates")
	n.warnOfSecrets()
	ctx := n.process.Context()
	defer n.checkRestart(ctx)
	n.restart.mu.Lock()
	defer n.restart.mu.Unlock()
	for _, c := range []*certificates{&n.meshTLS, &n.clientTLS} {
		if c.files.Certificate == "" {
			continue
		}
		if next, err := n.readAcceptable(ctx, c); err != nil {
			n.log.Error("certificates were not reloaded; the previous ones stay in use", "reason", err)
		} else {
			c.use(next)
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
