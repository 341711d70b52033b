// Package testbed simulates the computers of a cluster and the network between them, with their
// faults. The node simulator (internal/sim/nodes) runs the broker on it, and package replicatetest
// runs the library.
//
// A [Cluster] has a calendar of events, a [Network] and some nodes. A [Node] has a disk, and can
// crash, lose power, pause and get a new disk. The caller supplies the software of each node as a
// [Process], runs each boot's groups on a [Shard], and decides through an [Injector] which faults
// happen. An [Operator] adds, removes and replaces members.
//
// The order of the random draws in this package determines the pinned digests of the node
// simulator.
package testbed
