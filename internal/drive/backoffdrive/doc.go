// Package backoffdrive has only tests. They compare the Go model of Backoff.tla with
// the decisions of the production code.
package backoffdrive
