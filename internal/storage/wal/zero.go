package wal

import (
	"errors"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// The log prepares its next files, called spares, in advance. Syncs are fastest in a file that was
// filled with zeros. But filling a whole file at once stalls all groups. All nodes need a new file
// at about the same op, so they would stall together, and no quorum could go on. A growing log
// therefore only reserves the space of a new spare, and each following append zeroes a part of it.
// Reserved space reads as zeros too, so the spare is usable at any time.

// zeroStepBytes is how much one append zeroes. Hosts end a batch at the same size.
const zeroStepBytes = 4 << 20

// zeroing is the progress in the newest spare. The zero value means that nothing is left to do.
type zeroing struct {
	spare string
	// offset is how many of its bytes have been zeroed.
	offset int64
}

// makeSpareQuickly is like [Log.makeSpare], but leaves the zeroing of a large file to later
// appends, so that waiting appends are not stalled.
func (l *Log) makeSpareQuickly() error {
	if len(l.files) == 0 || l.config.FileBytes <= zeroStepBytes || l.hasLargeBatches() {
		return l.makeSpare()
	}
	if err := l.makeSpareWith(storage.Reserve); err != nil {
		return err
	}
	l.zeroing = zeroing{spare: l.spares[len(l.spares)-1]}
	return nil
}

// continueZeroing zeroes the next part of the spare, unless that has become live or was removed.
//
// Errors: disk errors, which poison the log.
func (l *Log) continueZeroing() error {
	z := &l.zeroing
	if !slices.Contains(l.spares, z.spare) {
		return nil
	}
	bytes := min(zeroStepBytes, l.config.FileBytes-z.offset)
	err := l.zero(z.spare, z.offset, int(bytes))
	if err != nil && !errors.Is(err, storage.ErrFull) { // Copy-on-write can need further space.
		return l.poison(err)
	}
	z.offset += bytes
	if err != nil || z.offset == l.config.FileBytes {
		*z = zeroing{}
	}
	return nil
}

func (l *Log) zero(spare string, offset int64, bytes int) (err error) {
	f, err := l.disk.Open(l.path(spare))
	if err != nil {
		return err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(f))
	zeros := l.buffer(bytes)
	clear(zeros)
	if _, err := f.WriteAround(zeros, offset); err != nil {
		return err
	}
	return f.Sync()
}
