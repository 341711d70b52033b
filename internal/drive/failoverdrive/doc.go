// Package failoverdrive has only tests. They compare the Go model of Failover.tla with
// production cores.
package failoverdrive
