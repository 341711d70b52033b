package wal

import (
	"errors"
	"fmt"
)

// Vouch writes a batch without records, which says that all before it is flushed, and does not
// flush that. Without one behind it, rot of the last batch looks like what a death has torn, for as
// long as the log rests. It takes no new file and nothing of the reserve: it does nothing instead.
//
// Errors: ErrPoisoned; the disk's, which poisons.
//
// Source: R14; to spec/Journal.tla it is a batch of other groups.
func (l *Log) Vouch() error {
	if err := l.Sync(); err != nil {
		return err
	}
	fits := l.offset+int64(batchSize(0, 0)) <= l.config.FileBytes
	if !fits || l.exceeds(len(l.files), reservePrepare) {
		return nil
	}
	if err := l.write(nil, 0, reserveState, wayCached); err != nil && !errors.Is(err, ErrFull) {
		return fmt.Errorf("vouch for log: %w", err)
	}
	return nil
}
