//go:build !darwin && !dragonfly && !freebsd && !linux && !netbsd && !openbsd

package process

import "os"

// DirectoryLock is an open directory.
type DirectoryLock struct{ *os.File }

// LockDirectory returns an error: the server does not run on this system.
func LockDirectory(string) (*DirectoryLock, error) { return nil, CheckPlatform() }

func lockExclusively(*os.File) error { return CheckPlatform() }

func lockShared(*os.File) error { return CheckPlatform() }

func unlock(*os.File) error { return nil }
