//go:build !linux

package bench

import "time"

// directUnit is what offset, length and memory of a write past the page cache are multiples of.
const directUnit = 4096

// directLoop is for Linux.
type directLoop struct{}

func newDirectLoop(string, int) (*directLoop, error) { return nil, nil }

func (*directLoop) flush() (time.Duration, error) { return 0, nil }

// Close does nothing.
func (*directLoop) Close() error { return nil }
