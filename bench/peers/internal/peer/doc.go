// Package peer is what the benchmark's peers share: flags, the client protocol and a queue.
//
// A frame has one shape in both directions, little-endian: the length of the rest (u32), the
// request's id (u64), the op or status (u8), and the body. Op 1 submits its body, and status 0
// acknowledges it. Op 2 asks for one byte, which is 1 at the replica that accepts submissions.
// Op 3 runs callers in the replica's own process (load.go). After op 4 the connection may have many
// requests in flight.
package peer
