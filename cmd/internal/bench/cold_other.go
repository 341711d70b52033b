//go:build !linux || !(amd64 || arm64)

package bench

// forgetPages does nothing here: files are read from the page cache.
func forgetPages(string) (bool, error) { return false, nil }
