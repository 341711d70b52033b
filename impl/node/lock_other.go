//go:build !darwin && !dragonfly && !freebsd && !linux && !netbsd && !openbsd

package node

import "os"

// DirectoryLock is an open directory.
type DirectoryLock struct{ *os.File }

// LockDirectory returns an error: the server does not run on this system.
func LockDirectory(string) (*DirectoryLock, error) { return nil, checkPlatform() }

func lockExclusively(*os.File) error { return checkPlatform() }

func lockShared(*os.File) error { return checkPlatform() }

func unlock(*os.File) error { return nil }
