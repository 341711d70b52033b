package node

import (
	"net"
	"net/http"
	"slices"
	"sync"
)

const (
	// adminConnections bounds the connections to the admin port.
	adminConnections = 32
	// fixedDescriptors covers what a node needs whatever its configuration: 64 mesh handshakes, the
	// connections to six peers, listeners, directories, the files that the I/O queues work on, and the
	// empty files that reserve inodes for a full disk (space.go).
	fixedDescriptors = 64 + 12 + 52 + adminConnections + 2*readers + reserveFiles*inodesPerFile
	// clientsMin is the least number of connections with which a node is useful.
	clientsMin = 16
)

// descriptors divides the process's limit of open files. Connections could otherwise take the
// descriptors that storage needs.
type descriptors struct {
	// clients is how many client connections may be open.
	clients int
	// segments is how many segment files may stay open until their sync.
	segments int
	// needed is the limit that leaves enough for the largest WAL and a few clients.
	needed int
	// scarce is set if the limit is below needed.
	scarce bool
}

// divideDescriptors divides a limit of open files. The WAL gets its descriptors first, then
// segments get at most a quarter of the rest, and clients get the remainder. Each WAL file and
// segment counts twice, because it can have a second descriptor for direct I/O. A limit of 0 means
// that the limit is unknown.
func divideDescriptors(limit int, c *Config) descriptors {
	if limit == 0 {
		return descriptors{clients: c.Clients.ConnectionsMax}
	}
	walFiles := int(c.Storage.WALMax/c.Storage.WALFile) + 2
	own := fixedDescriptors + 2*walFiles
	// If the limit is too low, the node still gives some descriptors to clients and segments. That
	// usually works, because the WAL and the other uses rarely peak together.
	rest := max(limit-own, 2*clientsMin)
	segments := rest / 8
	return descriptors{
		clients: min(c.Clients.ConnectionsMax, rest-2*segments), segments: segments,
		needed: own + 2*clientsMin, scarce: limit < own+2*clientsMin,
	}
}

func (n *Node) planDescriptors() {
	limit := descriptorLimit()
	n.descriptors = divideDescriptors(limit, &n.config)
	if n.descriptors.scarce {
		n.log.Warn("the limit of open files is too low for a full write-ahead log; raise it with "+
			"ulimit -n or LimitNOFILE, or raise storage.wal_file", "limit", limit, "needed",
			n.descriptors.needed)
	}
	if configured := n.config.Clients.ConnectionsMax; n.descriptors.clients < configured {
		n.log.Warn("the limit of open files admits fewer clients than clients.connections_max; "+
			"raise it with ulimit -n or LimitNOFILE", "limit", limit, "connections",
			n.descriptors.clients, "connections_max", configured)
	}
}

// connLimiter bounds the connections of an HTTP server. When a new connection exceeds the limit,
// the oldest connection is closed, so that idle connections cannot lock a health check out.
type connLimiter struct {
	mu   sync.Mutex
	open []net.Conn
}

// track is an http.Server's ConnState hook.
func (o *connLimiter) track(conn net.Conn, state http.ConnState) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if state == http.StateClosed {
		o.open = slices.DeleteFunc(o.open, func(c net.Conn) bool { return c == conn })
	}
	if state == http.StateNew {
		o.open = append(o.open, conn)
	}
	if len(o.open) > adminConnections {
		_ = o.open[0].Close() // Its handler ends.
		o.open = slices.Delete(o.open, 0, 1)
	}
}
