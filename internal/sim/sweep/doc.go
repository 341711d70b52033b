// Package sweep has tests that make one thing slow at a time, and require that the work goes on.
//
// The other checks either stop a node or leave it fast. These try the range in between: the number
// of clients, the round trip and the bandwidth of links, and the fixed cost of a sync or of a
// transaction. docs/internals/benchmarks.md has the ranges and the results.
//
// Each point has a bottleneck, which allows a certain rate. The work must reach half of that rate.
// When the cause ends, nine tenths of the usual rate must be back within 10 s.
//
// Whole brokers, whole nodes of the library and the Go client run unchanged in the virtual time of
// package testing/synctest. Only their sockets and syncs are replaced (package system). The links
// lose no packets, and have no congestion control; the lab covers those. Go's scheduler and the
// nodes' jitter vary, so two runs give slightly different figures.
//
// Many clients make the processors the bottleneck, which virtual time cannot show. That row
// therefore runs real processes, and only if VIEWSTAMP_SWEEP is set. `make sweep` sets it, and
// needs an idle machine. The short tests are a sample: the quick tests, each test that a mutant
// names, and the slowest point of some rows.
package sweep
