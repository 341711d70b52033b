package node

import (
	"fmt"
	"net"

	"github.com/viewstamp/viewstamp/internal/runtime/process"
)

// A login carries its password, so a node serves other machines only through TLS, unless its
// operator has turned that off.

// checkClearClients refuses an address for clients at which other machines could send their
// passwords unencrypted.
func (c *Config) checkClearClients(address string) error {
	if address == "" || c.Clients.TLS.Certificate != "" || c.Clients.TLS.Off {
		return nil
	}
	// The listener reports a name that cannot be resolved.
	if at, _ := net.ResolveTCPAddr("tcp", address); at == nil || at.IP.IsLoopback() {
		return nil
	}
	return fmt.Errorf("key \"clients.tls\": not set, but other machines can reach %s, and would send "+
		"passwords and messages unencrypted; set clients.tls.certificate and clients.tls.key, or on a "+
		"network that you trust, set clients.tls.off = true or VIEWSTAMP_CLIENTS_TLS_OFF=true", address)
}

// clientAddress returns where the node will listen for clients, without changing its directory. It
// returns "" for a node that has yet to join.
func (c *Config) clientAddress() string {
	switch {
	case c.Listen.Client != "":
		return c.Listen.Client
	case c.Cluster.Join != "":
		return process.StoredAddress(c.DataDir).Client
	}
	return c.Replicas[c.Cluster.Replica].Client
}
