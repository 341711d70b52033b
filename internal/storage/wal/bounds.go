package wal

// A group that acknowledges a write before it is synced can lose that write in a power loss. This
// file defines the limits on how much is at risk, and for how long.

// Bounds limits what a power loss can erase in groups that acknowledge a write before it is synced
// (durability "replicated"). Package replica enforces the limits, not the Log. In the names,
// "unflushed" means not yet synced.
type Bounds struct {
	// UnflushedBytes limits the unsynced bodies. The batch that exceeds it is synced.
	UnflushedBytes int
	// UnflushedTicks is how many of the host's ticks a write may stay unsynced.
	UnflushedTicks int
}
