// Package hostdrive has only tests. They compare the Go model of Host.tla with
// a production core.
package hostdrive
