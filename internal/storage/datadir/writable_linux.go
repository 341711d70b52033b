package datadir

import "syscall"

// writable asks the kernel whether names can be made in a directory. To try it would be a change.
func writable(directory string) error {
	// AT_FDCWD, W_OK|X_OK and AT_EACCESS, which package syscall keeps to itself.
	const fromHere, writeAndSearch, effectiveRights = -100, 3, 0x200
	return syscall.Faccessat(fromHere, directory, writeAndSearch, effectiveRights)
}
