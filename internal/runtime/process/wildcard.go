package process

import (
	"fmt"
	"net"

	"github.com/viewstamp/viewstamp/internal/members"
)

// A cluster's only node needs no address that others can dial, so it may have one such as
// 0.0.0.0:7000. A peer that dials this wildcard reaches its own machine. A peer on another machine
// would therefore never connect, and its change of members would never end.

// IsWildcard reports whether the host of an address is empty, 0.0.0.0 or [::].
func IsWildcard(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && (host == "" || net.ParseIP(host).IsUnspecified())
}

// checkWildcards refuses a request that puts a node beyond loopback while another member is listed
// at a wildcard. It refuses nothing if the program has its own dialer, which decides where an
// address leads.
func (p *Process) checkWildcards(r *members.Request) error {
	if p.dial != nil || IsLoopback(r.Mesh) {
		return nil
	}
	for _, m := range p.Members().Members {
		isMoved := r.Action == members.ActionAddress && int(m.Node) == r.Node
		if IsWildcard(m.Mesh) && !isMoved {
			return fmt.Errorf("node %d is listed at %s, where another machine cannot reach it; first "+
				"give it an address with 'viewstamp member address'", m.Node, m.Mesh)
		}
	}
	return nil
}
