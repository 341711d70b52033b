// Package ondisk gives the peers one store on disk, that of examples/boltkv, for --opt store.
package ondisk
