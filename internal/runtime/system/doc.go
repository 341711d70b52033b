// Package system is where a node gets its listeners, its connections to peers, its disk, and the
// load of its processors.
//
// A program uses those of the operating system. The sweep in internal/sim/sweep replaces them, so
// that whole nodes run unchanged in virtual time, on links and disks of any speed. A test may
// assign the variables only before it starts a node.
package system
