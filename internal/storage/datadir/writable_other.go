//go:build !linux

package datadir

// writable checks nothing on this system. The first write reports a missing permission.
func writable(string) error { return nil }
