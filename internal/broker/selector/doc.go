// Package selector has the Go client's rule for switching from one node to another. It does no I/O
// and has no clock of its own, so the client and the simulator of whole nodes run the same code.
//
// A client cannot tell a slow request from a faulty node or path. When a reply is late, it lets the
// nodes race to answer a ping, and continues at the first that reports good health (race.go). The
// node in use is pinged first, and so has a head start. Thus a request that is merely slow stays
// where it is. A node that loses is avoided for a while. Slow replies, timeouts and races without a
// winner make the client wait longer before and during a race, so that a crowd of clients adds no
// load to a busy cluster (patience.go). Package client adds what the kernel knows of a connection:
// unread bytes postpone a race, and a slow path gets a health ping.
//
// These rules have about 15 thresholds, which are only tested together. Do not add more. A case
// that they do not cover belongs in docs/internals/fault-model.md.
//
// For example, node A freezes while a send is in flight:
//
//	0.5 s   The send's reply is late. The client pings A.
//	0.75 s  The head start is over. The client pings B and C, and B answers.
//	        The client repeats the send at B, and avoids A for a minute.
package selector
