// Package process gives package groups a real environment: a locked data directory, event loops,
// the goroutines of the I/O queues, the mesh and the machine's clock. The server (package node) and
// package replicate both run on it.
//
//	p := process.New(config)
//	err := p.OpenStorage()     locks, checks and recovers the data directory
//	                           create the node from p.Environment()
//	err = p.OpenMesh(mesh)     other nodes can now send
//	                           start the first group
//	p.Start(node)              the event loops and I/O queues run
//	err = p.Close(drain, nil)  also after any of the errors above
//
// # Invariants
//
//   - Only one process uses a data directory. A second one is refused ([ErrBusy]).
//   - An unformatted directory is refused, never taken for a fresh one (R16).
//   - A directory of another cluster or node is refused before anything in it is changed.
package process
