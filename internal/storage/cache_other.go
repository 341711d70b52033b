//go:build !linux

package storage

import (
	"errors"
	"os"
)

// MountID always returns an error here: only Linux reports whether a mount is still the same.
func MountID(_, _ string) (id [16]byte, err error) {
	return id, errors.New("only Linux reports whether a mount is still the same")
}

func overwriteInPlace(*os.File) {}
