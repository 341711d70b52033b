package recovery

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/runtime/ages"
	"github.com/viewstamp/viewstamp/internal/runtime/roster"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// memory is what a directory knows about old copies of itself and of its peers (R40).
type memory struct {
	isMarked bool
	// id is the directory's ID; see package roster.
	id   uint64
	book *ages.Book
}

// readMemory fills s.memory. It may write to the disk, which must be an overlay.
func (s *Survivor) readMemory(disk storage.Disk) (err error) {
	if s.memory.isMarked, err = datadir.IsOldCopy(disk); err != nil {
		return err
	}
	ids, err := roster.Open(disk, roster.Config{Self: s.identity.Replica, Boot: 1})
	if err != nil {
		return err
	}
	s.memory.id = ids.Own()
	s.memory.book, err = ages.Open(disk, 0, 0)
	return err
}

// isOldCopy reports whether a directory has the mark, or another one remembers later writes of it.
func (v *Survivors) isOldCopy(s *Survivor) bool {
	return s.memory.isMarked || slices.ContainsFunc(v.All, func(other *Survivor) bool {
		seen := other.memory.book.Remembered(s.identity.Replica)
		return seen.Directory == s.memory.id && !s.memory.book.HasHad(seen.Age)
	})
}
