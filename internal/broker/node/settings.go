package node

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"net"

	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/tracefile"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
)

// [Start] and [Preflight] must refuse the same settings. [Config.Check] validates each setting that
// needs no file, and this file validates the others. Start gets its secrets only from here.

// secrets are the passwords, keys and certificates that a configuration names.
type secrets struct {
	// rootPassword is root's first password, or empty.
	rootPassword string
	// mesh has the keys and the certificates for the connections between nodes.
	mesh transport.MeshConfig
	// clientsTLS is nil if clients connect without TLS.
	clientsTLS *tls.Config
}

// loadSettings validates the settings that depend on files, and returns the secrets among them. own
// has the node's addresses in its cluster.
func (n *Node) loadSettings(own members.Address) (secrets, error) {
	c := &n.config
	if err := tracefile.Check(c.Trace.File); err != nil {
		return secrets{}, fmt.Errorf("trace.file: %w", err)
	}
	n.meshTLS.host, _, _ = net.SplitHostPort(own.Mesh) // The configuration has been checked.
	password, passwordErr := c.rootPassword()
	key, accepted, keyErr := c.keys()
	meshTLS, meshErr := n.meshTLS.open("mesh", c.Mesh.TLS)
	clientsTLS, clientsErr := n.clientTLS.open("clients", c.Clients.TLS.TLSConfig)
	mesh := transport.MeshConfig{
		Key: key, AcceptedKey: accepted, ServerTLS: meshTLS, ClientTLS: n.meshTLS.config(),
	}
	return secrets{password, mesh, clientsTLS}, cmp.Or(passwordErr, keyErr, meshErr, clientsErr)
}
