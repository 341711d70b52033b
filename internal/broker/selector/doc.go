// Package selector has the Go client's rule for leaving a node. It does no I/O and has no clock of
// its own, so the client and the simulator of whole nodes run the same code.
//
// A client cannot tell a slow request from a faulty node or path. It has one rule for all such
// doubts: it lets the nodes race to answer a ping, and continues at the first that reports good
// health. The node in use has a head start, so a request that is merely slow stays where it is. A
// node that loses is avoided for a while. That time is all that the client remembers of a node.
// Slow replies and timeouts lengthen all these times (patience.go).
//
// For example, node A freezes while a send is in flight:
//
//	0.5 s   The send has waited for the probe delay. The client pings A.
//	0.75 s  The head start is over. The client pings B and C, and B answers.
//	        The client repeats the send at B, and avoids A for a minute.
package selector
