// Package node serves the project itself. It is the server process, which hosts one replica of
// every group of a cluster.
//
// It runs package broker on the runtime that it shares with package replicate, which has the data
// directory, the event loops and the mesh (internal/runtime/process). It adds the configuration,
// the clients' port, logs and metrics. All decisions about groups, requests and clients belong to
// the broker, so that the simulator tests them too.
//
// The node also watches itself: space.go keeps a reserve for a full disk, logging.go limits the
// rate of the log, and admin.go serves status and metrics.
//
// # Invariants
//
//   - Only one process uses a data directory. A second one is refused ([ErrBusy]).
//   - An unformatted directory is refused, never taken for a fresh one (R16).
//   - An operator's mistake gets a one-line error that names the key, file or address, and what was
//     expected.
package node
