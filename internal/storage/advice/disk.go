package advice

import (
	"errors"
	"syscall"
)

type diskError struct{ error }

func (e diskError) Unwrap() error { return e.error }

func (e diskError) Error() string {
	return e.error.Error() + "; if the next start fails too, replace the disk and " +
		ReplaceDirectory + "; a cluster of one node needs its backup instead"
}

// OnDiskError adds the remedy to the error of a boot, if that error is an I/O error of the disk
// (EIO) or a wrong checksum in the file system (EBADMSG). It adds the remedy only once, and returns
// any other error unchanged.
//
// A boot cannot continue past a sector that it fails to read. If it treated the sector as zeros, a
// WAL would seem to end there.
func OnDiskError(err error) error {
	_, advised := errors.AsType[diskError](err)
	if advised || !errors.Is(err, syscall.EIO) && !errors.Is(err, syscall.EBADMSG) {
		return err
	}
	return diskError{err}
}
