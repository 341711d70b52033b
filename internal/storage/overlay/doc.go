// Package overlay is a copy-on-write disk over a read-only directory. It lets a
// caller see what recovery would do without letting recovery change anything.
//
// The first write to a file copies it into memory. Reads return the overlay's changes, and the
// underlying data elsewhere. The underlying contents, names and modification times never change.
// Nothing becomes durable: [Disk.SyncDir] and Sync do nothing.
package overlay
