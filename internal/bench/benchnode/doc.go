// Package benchnode benchmarks a local cluster of three real nodes against other
// replicated logs and against the bare disk. It reports results and applies no threshold.
//
// [Load] drives a target with closed-loop clients, and [Run] compares the targets. Every target
// runs once in each round, so that drift in disk speed affects all of them alike. A ratio is the
// median of the rounds' ratios. Only acknowledged requests count, and failures are reported.
//
// [Measure] runs the workloads of the table that `make bench-node` prints. The repository's own
// peers are in the module bench/peers, so this module does not depend on their libraries.
//
// Another system takes part as a peer: a program that accepts --id, --peers, --dir and
// --client-addr, and speaks the protocol in peer.go. The package builds peers outside the source
// tree.
package benchnode
