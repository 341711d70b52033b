// Package closedloop is the load of the cluster benchmark: callers that each submit one payload
// after the other. The benchmark and its peers share it, so that callers inside a peer's process
// are measured exactly like those outside.
package closedloop
