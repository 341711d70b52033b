//go:build darwin || dragonfly || freebsd || linux || netbsd || openbsd

package process

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"go.uber.org/multierr"
)

// DirectoryLock keeps other processes out of a directory until it is closed or the process dies.
type DirectoryLock struct{ directory *os.File }

// Close unlocks the directory explicitly. Closing the file would not release the lock while a child
// process that is being started has a copy of the descriptor.
func (l *DirectoryLock) Close() error {
	return multierr.Append(unlock(l.directory), l.directory.Close())
}

// LockDirectory makes this process the only one to use a directory, for as long as the lock that it
// returns is held. It locks the directory itself and changes nothing in it. The lock is local to
// this host, so a server also locks a file, which NFS shares between hosts.
//
// Errors: [ErrBusy]; errors of the operating system.
func LockDirectory(name string) (*DirectoryLock, error) {
	d, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("lock data directory: %w", err)
	}
	if err = lockExclusively(d); err == nil {
		return &DirectoryLock{d}, nil
	}
	_ = d.Close() // Nothing was done with it.
	return nil, fmt.Errorf("lock data directory %s: %w", name, err)
}

func lockExclusively(f *os.File) error { return flock(f, syscall.LOCK_EX) }

// lockShared is lockExclusively with a shared lock, which NFS requires for a file that is open only
// for reading.
func lockShared(f *os.File) error { return flock(f, syscall.LOCK_SH) }

func flock(f *os.File, kind int) error {
	err := syscall.Flock(int(f.Fd()), kind|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return ErrBusy
	}
	return err
}

func unlock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_UN) }
