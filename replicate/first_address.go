package replicate

import (
	"cmp"
	"fmt"
	"net"

	"github.com/viewstamp/viewstamp/internal/runtime/process"
	"github.com/viewstamp/viewstamp/internal/runtime/system"
)

// A cluster's first node may have an address such as :7000 or 127.0.0.1:0, which suffices while it
// is alone. A later member must dial it, so the member list gets the host and port that it binds.

// resolveFirstAddress replaces a wildcard host or port 0 in the only entry of c.Peers. Only binding
// can choose a port, so for port 0 it returns the node's listener. Otherwise it returns nil.
func (c *Config) resolveFirstAddress() (net.Listener, error) {
	if len(c.Peers) != 1 {
		return nil, nil
	}
	host, port, _ := net.SplitHostPort(c.Peers[0]) // Config.check has accepted it.
	if !process.IsWildcard(c.Peers[0]) && port != "0" {
		return nil, nil
	}
	c.Listen = cmp.Or(c.Listen, c.Peers[0])
	boundHost, port, err := net.SplitHostPort(c.Listen)
	var listener net.Listener
	if err == nil && port == "0" {
		if listener, err = system.Listen(c.Listen); err == nil {
			_, port, _ = net.SplitHostPort(listener.Addr().String())
		}
	}
	if err != nil {
		return nil, fmt.Errorf("%w: check Config.Peers[0] and Config.Listen", err)
	}
	if process.IsWildcard(c.Peers[0]) {
		host = cmp.Or(boundHost, "0.0.0.0")
	}
	c.Peers = []string{net.JoinHostPort(host, port)}
	return listener, nil
}
