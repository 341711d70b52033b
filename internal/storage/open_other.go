//go:build !linux

package storage

import "os"

// openBeneath returns nil, because only Linux has a faster way than os.Root.
func (d *Directory) openBeneath(string) *os.File { return nil }
