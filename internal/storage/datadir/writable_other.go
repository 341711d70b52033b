//go:build !linux

package datadir

// writable has nobody to ask here: the first write tells.
func writable(string) error { return nil }
