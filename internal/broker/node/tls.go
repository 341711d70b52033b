package node

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/internal/runtime/process"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/util/pemfile"
)

// Certificates expire, and replacing them should not need a restart. This file loads the TLS files,
// and reloads them while the node runs. It also warns of secrets that other users can read.

// certificates holds the TLS settings of one port: for the connections between nodes (the mesh), or
// for clients. Each handshake uses the most recently loaded files.
type certificates struct {
	// section is "mesh" or "clients", the table of the configuration file that names the TLS files.
	section string
	files   TLSConfig
	// host is the name or address at which peers reach the node. It is empty on the port for clients.
	host string
	// current has the content of the files that is in use. It is nil without TLS.
	current atomic.Pointer[process.Certificate]
}

func (c *certificates) config() *tls.Config {
	if current := c.current.Load(); current != nil {
		return current.Config
	}
	return nil
}

// open reads the files, and returns a server's configuration, or nil if TLS is off.
func (c *certificates) open(section string, files TLSConfig) (*tls.Config, error) {
	c.section, c.files = section, files
	if files.Certificate == "" {
		return nil, nil
	}
	first, err := c.read()
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w; correct the path, or remove the keys of %s.tls to do without a "+
			"certificate", err, section)
	}
	if err != nil {
		return nil, err
	}
	c.current.Store(first)
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		ClientAuth: first.Config.ClientAuth, ClientCAs: first.Config.ClientCAs,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return c.config(), nil },
	}, nil
}

// read reads the PEM files. If they include a certificate authority, the returned settings require
// the other end to show a certificate that this authority has signed.
func (c *certificates) read() (*process.Certificate, error) {
	pair, err := pemfile.KeyPair(c.files.Certificate, c.files.Key)
	if err != nil {
		return nil, fmt.Errorf("%s: read tls.certificate and tls.key: %w", c.section, err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS13}
	read := &process.Certificate{Config: config, Host: c.host}
	if c.files.Authority != "" {
		config.RootCAs, read.Authorities, err = pemfile.Authorities(c.files.Authority)
		if err != nil {
			return nil, fmt.Errorf("%s: read tls.authority: %w", c.section, err)
		}
		config.ClientCAs, config.ClientAuth = config.RootCAs, tls.RequireAndVerifyClientCert
	}
	return read, nil
}

// readAcceptable reads a port's TLS files again. It returns an error if they cannot be read, or if
// connections that work with the files in use would fail with the new ones.
func (n *Node) readAcceptable(ctx context.Context, c *certificates) (*process.Certificate, error) {
	next, err := c.read()
	if err != nil {
		return nil, err
	}
	present := c.current.Load()
	isSame := next.Config.RootCAs.Equal(present.Config.RootCAs) &&
		slices.EqualFunc(next.Config.Certificates[0].Certificate,
			present.Config.Certificates[0].Certificate, bytes.Equal)
	if isSame {
		return next, nil
	}
	// Judge verifies the certificate against this node's own authorities. The peers may trust other
	// authorities, so a certificate can fail that test and still work. The new certificate is
	// therefore refused for a fault in only two cases. Its fault is worse than that of the present
	// certificate. Or its dates are not valid, so that every peer would refuse it.
	now := time.Now()
	if j := next.Judge(now); j.Fault > present.Judge(now).Fault || j.Fault == process.FaultOwnDates {
		err = j.Err
	} else if c == &n.meshTLS {
		err = n.process.TryCertificate(ctx, next.Config, present.Config)
	}
	if err != nil {
		return nil, fmt.Errorf("%s.tls: %w", c.section, err)
	}
	return next, nil
}

// Reload reads the TLS files again and logs the result. New connections use the new files, and open
// connections are not affected. A port keeps its previous files if its new ones cannot be read, or
// if the other end would refuse them.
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
			c.current.Store(next)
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
