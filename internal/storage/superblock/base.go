package superblock

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
)

const (
	// headGroupsMax is how many groups the superblock's two copies hold themselves. A record with more
	// groups is split. Its base is a separate pair of files with the states of all groups at some
	// time, and is never changed. The two copies then hold only the groups that have changed since.
	// The bound limits an ordinary update to 18 KiB for each copy.
	headGroupsMax = 256
	// basePrefix begins the names of the files of a base.
	basePrefix = "superblock.base-"
)

// head is the content of each of the two copies. Without a base, its record has all groups. With a
// base, it has only the groups that have changed since the base was written.
type head struct {
	Record
	// base identifies the base, and is 0 if there is none.
	base uint64
}

// baseID derives the identity of a base from its content. It is never 0.
func baseID(content []byte) uint64 { return wire.ChecksumOf(content).Lo | 1 }

func baseFiles(directory string, base uint64) [2]string {
	name := path.Join(directory, fmt.Sprintf("%s%016x", basePrefix, base))
	return [2]string{name + ".a", name + ".b"}
}

// overlay returns a copy of groups in which each change is added or replaces an older state.
func overlay(groups, changes []GroupState) []GroupState {
	groups = append(make([]GroupState, 0, len(groups)+len(changes)), groups...)
	for _, change := range changes {
		if i, found := slices.BinarySearchFunc(groups, change.Group, compareGroup); found {
			groups[i] = change
		} else {
			groups = slices.Insert(groups, i, change)
		}
	}
	return groups
}

// loadBase completes the record of a copy with the groups of its base. If neither file of the base
// is intact, it marks the copy as damaged.
func (c *fileCopy) loadBase(disk storage.Disk, directory string) error {
	c.record = c.head.Record
	if !c.valid() || c.head.base == 0 {
		return nil
	}
	files := baseFiles(directory, c.head.base)
	for i, name := range files {
		base, err := readCopy(disk, name, &fileCopy{})
		if err != nil {
			return err
		}
		if base.valid() && baseID(base.content) == c.head.base {
			c.record.Groups = overlay(base.head.Groups, c.head.Groups)
			c.baseContent, c.baseFiles = base.content, []string{files[1-i], name}
			return nil
		}
	}
	c.why = WhyDamaged
	return nil
}

// nextHead returns the head for the record next, which differs from the current record by changes.
// If next is too large for a head alone, nextHead may first write both files of a new base. It does
// so if the changes do not fit into the current head. It also does so if changes is empty, which
// means that groups are being dropped, because a head cannot remove a group from its base.
//
// For example, with 1,000 groups in the base and 255 in the head, a change to one more group only
// rewrites the head. A change to yet another writes a new base, and leaves the head empty.
func (s *Store) nextHead(next Record, changes []GroupState) (head, error) {
	h := head{Record: next}
	if len(next.Groups) <= headGroupsMax {
		return h, nil
	}
	h.Groups, h.base = overlay(s.head.Groups, changes), s.head.base
	if h.base != 0 && len(changes) > 0 && len(h.Groups) <= headGroupsMax {
		return h, nil
	}
	content := next.encode()
	h.Groups, h.base = nil, baseID(content)
	files := baseFiles(s.directory, h.base)
	return h, s.replaceFiles(content, files[:]...)
}

// removeBases removes the bases that the current head does not refer to.
func (s *Store) removeBases() error {
	names, err := s.disk.List(s.directory)
	kept := baseFiles(s.directory, s.head.base)
	for _, name := range names {
		file := path.Join(s.directory, name)
		if err == nil && strings.HasPrefix(name, basePrefix) && !slices.Contains(kept[:], file) {
			err = s.disk.Remove(file)
		}
	}
	return err
}
