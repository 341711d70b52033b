// Package transport carries frames over TCP, between replicas and from clients. It
// also limits the resources that a peer can use.
//
// A [Mesh] connects a node to the other nodes. Each node dials every other node and sends frames
// only on the connections that it dialed, so two nodes never have to agree on which connection to
// use. A [Server] accepts clients and serves the requests of a connection in order. The exception
// is consecutive requests that the connection's [Session] allows to overlap (package exchange).
// Their replies come in any order, and replies that are ready together share a write.
//
// A program that embeds a node may supply the mesh's connections, which then need not be TCP
// (supplied.go).
//
// The package checks only a frame's size, its checksums and, in the mesh, its sender. Sending never
// blocks: a full queue drops the frame and counts it. Frames for a disconnected peer are dropped
// too, because the protocol retransmits what it needs (R10).
//
// # Invariants
//
//   - A frame starts with its 256-byte header. Memory for the body is allocated only after the
//     declared size is known to be within the limit. The allocation is at most the largest of three
//     sizes: 64 KiB, one piece of a frame that comes in pieces (see "Bad links"), and twice the
//     bytes that have arrived of this frame or of an earlier one.
//   - No connection can delay another. Each has its own goroutine, its share of one memory budget,
//     and deadlines for every write and for the rest of a frame that has begun.
//   - The mesh delivers a frame only if the peer has proved that it knows the cluster's key, and
//     only as coming from the replica that the peer named in the handshake.
//   - No input causes a panic.
//
// # Handshake of the mesh
//
// A verdict is a welcome, or the reason for a refusal. The numbers are sizes in bytes.
//
//	dialer -> listener   hello 64
//	listener -> dialer   verdict 1 | hello 64 | proof 32     (only the verdict, if refused)
//	dialer -> listener   proof 32
//	listener -> dialer   verdict 1
//
//	hello: magic 8 | cluster ID 16 | sender's number 1 | receiver's number 1 | replica count 1
//	       | lowest feature level 1 | highest feature level 1 | unused byte 1
//	       | whether the member list has changed 1 | handshake revision 1
//	       | the flag "is private" 1 | nonce 31
//	proof: HMAC-SHA256(key, "viewstamp mesh dialer" or "viewstamp mesh listener",
//	       hello of the dialer, hello of the listener)
//
// Two nodes connect only if their ranges of feature levels overlap (R25). They then exchange their
// member lists (members.go), and the identities of their directories (introduce.go). Afterwards the
// listener sends only pulses: single bytes that show that it is still there (pulse.go).
//
// Both nonces are fresh and each proof names its side, so a proof cannot be replayed or reflected.
// If the nodes have certificates, the whole handshake runs inside TLS. Without certificates, the
// nodes start TLS after the last verdict, with credentials that they derive from the key
// (keyed.go). Nodes with a key omit the derived TLS in two cases. Either both hellos set "is
// private", which says that the connection already has TLS with certificates. Or one hello has a
// handshake revision below 4. A node with neither a key nor a certificate authority refuses each
// dialer that is not on loopback.
//
// The listener sends a pulse at least once a second. The dialer thus notices a machine that has
// vanished, even behind a proxy that keeps the connection open. The dialer connects again after
// three periods of [MeshLimits].Keepalive without a pulse. It waits only 2.5 s if another process
// has connected to it as the same member.
//
// # Pipelined requests
//
// In a session whose client numbers its requests without gaps, the broker lets three kinds of
// request overlap: sends, pings with the body "health", and queries for the list of nodes with the
// body "unordered".
//
// # Bad links
//
// A link is the connection on which a node sends to one peer. A link that has had a backlog for 50
// ms lets frames of up to 16 KiB overtake larger ones, which it sends in pieces (outbox.go).
// Heartbeats and small requests therefore do not wait for a large message. A link drops a frame
// while an equal frame is still in transit (receipt.go). A link whose data stays unacknowledged for
// one period of Keepalive connects again, and resolves the peer's name again. When its route to a
// primary changes, a node repeats the requests that it has forwarded.
//
// TCP waits 200 ms before it retransmits, and doubles that wait each time. On Linux, links, the
// broker's client connections and the Go client's default dialer use linear timeouts for the first
// six attempts. From Linux 6.15 on, each of those timeouts is 50 ms. The congestion control BBR
// prevents linear timeouts, so these sockets use CUBIC or Reno instead.
package transport
