package wal

// Bounds limits what a power loss can erase in groups that acknowledge a write before it is synced
// (durability "replicated"). Package replica enforces the limits, not the Log. In the names,
// "unflushed" means not yet synced.
type Bounds struct {
	// UnflushedBytes limits the unsynced bodies. The batch that exceeds it is synced.
	UnflushedBytes int
	// UnflushedTicks is how many of the host's ticks a write may stay unsynced.
	UnflushedTicks int
}
