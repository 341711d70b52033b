// Package bench measures trace validation, the linearizability checker, the simulators, checks by
// TLC and the write-ahead log (WAL).
//
// Each benchmark is a job of package runner whose check carries the measurements. Run the
// jobs one at a time on an idle machine. A benchmark fails only on an error or a wrong
// result, never on its speed. [StorageCosts] asserts the WAL counters that do not depend on
// a clock, so "viewstamp verify" runs it too.
//
// # The benchmark of whole nodes
//
// "make bench-node" takes about 25 minutes and 15 GB of disk, and its row waiting needs about
// 25,000 open files. ROWS=small,large selects rows, and ARGS='--rounds 3 --turn 1s --scale 0.1'
// shortens them. The cluster and its peer take turns of 2 s after a warm-up of 0.5 s. The command
// also prints each system's p50 and p99, its servers' CPU time for each request, and the peak
// memory of the largest. The row catchup counts all bytes that the other two nodes send meanwhile,
// and divides them by the payload that the backup missed.
//
// For a CPU profile of each node, add ARGS='--profiles DIR'. For the peers and the library, set
// VIEWSTAMP_PEER_PROFILES to a folder. "viewstamp serve --cpu-profile FILE" profiles any node until
// it stops.
//
// The disk and CPU time together limit the rows large and nats. CPU time limits small with many
// clients. The largest single cost is then the system calls on the clients' sockets. The Raft
// libraries have no login, routing or deduplication, and their frames have a header of 13 bytes
// instead of 256.
//
// The row shared removes most of that work, because many messages share a request. Its client waits
// for each request before it sends the next, so the round trip limits it as well as CPU time.
//
// GODEBUG=gctrace=1 shows the cause of a result of the row memory: the peak follows the largest
// live heap of the run.
//
// Poll gives each reply memory of its own. The benchmark's heap is small, so the garbage collector
// then runs often. A higher GOGC brings Poll closer to Borrow.
//
// # Packages
//
//   - benchnode: the benchmark of a cluster.
//   - closedloop: its load.
package bench
