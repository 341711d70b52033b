package replicate

import (
	"cmp"
	"fmt"
	"net"

	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/process"
	"github.com/viewstamp/viewstamp/internal/runtime/system"
)

// A cluster's first node may have an address such as :7000 or 127.0.0.1:0, which suffices while it
// is alone. A later member must dial it, so the member list gets the host and port that it binds.

// resolveFirstAddress replaces a wildcard host or port 0 in the only entry of Config.Peers.
func (s *server) resolveFirstAddress() error {
	c := &s.config
	if len(c.Peers) != 1 {
		return nil
	}
	host, port, _ := net.SplitHostPort(c.Peers[0]) // Config.check has accepted it.
	if !process.IsWildcard(c.Peers[0]) && port != "0" {
		return nil
	}
	bound := s.bindFirstAddress
	if c.Listener != nil {
		bound = c.listenerAddress
	}
	boundHost, port, err := bound()
	if err != nil {
		return err
	}
	if process.IsWildcard(c.Peers[0]) {
		host = cmp.Or(boundHost, "0.0.0.0")
	}
	c.Peers = []string{net.JoinHostPort(host, port)}
	return nil
}

// bindFirstAddress returns where the only node will listen. Only binding can choose a port, so for
// port 0 it opens the node's listener.
func (s *server) bindFirstAddress() (host, port string, err error) {
	c := &s.config
	c.Listen = cmp.Or(c.Listen, c.Peers[0])
	host, port, err = net.SplitHostPort(c.Listen)
	if err == nil && port == "0" {
		if s.listener, err = system.Listen(c.Listen); err == nil {
			_, port, _ = net.SplitHostPort(s.listener.Addr().String())
		}
	}
	if err != nil {
		return "", "", fmt.Errorf("%w: check Config.Peers[0] and Config.Listen", err)
	}
	return host, port, nil
}

// listenerAddress returns the host and port of the program's listener. If that listener has none,
// it returns those of the only entry of Peers.
func (c *Config) listenerAddress() (host, port string, err error) {
	if address := fmt.Sprint(c.Listener.Addr()); members.CheckAddress(address) == nil {
		return net.SplitHostPort(address)
	}
	host, port, err = net.SplitHostPort(c.Peers[0])
	if port == "0" {
		err = fmt.Errorf("Config.Peers[0] is %q, expected a port other than 0, because Config.Listener "+
			"has no port", c.Peers[0])
	}
	return host, port, err
}
