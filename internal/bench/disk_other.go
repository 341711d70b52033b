//go:build !linux

package bench

// forgetPages does nothing here: files are read from the page cache.
func forgetPages(string) (bool, error) { return false, nil }

// newDirectLoop returns nil, because only Linux has O_DIRECT.
func newDirectLoop(string, int) (*bareLoop, error) { return nil, nil }
