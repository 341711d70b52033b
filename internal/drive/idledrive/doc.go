// Package idledrive has only tests. They compare the Go model of Idle.tla with
// production nodes.
package idledrive
