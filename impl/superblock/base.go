package superblock

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/storage"
	"github.com/viewstamp/viewstamp/impl/wire"
)

const (
	// headGroupsMax is how many groups the two copies hold themselves. Further ones are in a base.
	headGroupsMax = 256
	basePrefix    = "superblock.base-"
)

// head is what each of the two copies holds: the name of a base, or 0, and the groups that have
// changed since that base.
type head struct {
	Record
	base uint64
}

// baseOf returns the name of a base with this content. It is never 0.
func baseOf(content []byte) uint64 { return wire.ChecksumOf(content).Lo | 1 }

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

// resolve adds the groups of its base to a copy. A copy without an intact base is damaged.
func (c *copyOf) resolve(disk storage.Disk, directory string) error {
	c.record = c.head.Record
	if !c.good() || c.head.base == 0 {
		return nil
	}
	files := baseFiles(directory, c.head.base)
	for i, name := range files {
		base, err := readCopy(disk, name, &copyOf{})
		if err != nil {
			return err
		}
		if base.good() && baseOf(base.content) == c.head.base {
			c.record.Groups = overlay(base.head.Groups, c.head.Groups)
			c.base, c.baseFiles = base.content, []string{files[1-i], name}
			return nil
		}
	}
	c.why = WhyDamaged
	return nil
}

// nextHead returns the head for a record. If the changes do not fit into the present head, or are
// not given, it first writes both copies of a new base.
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
	h.Groups, h.base = nil, baseOf(content)
	files := baseFiles(s.directory, h.base)
	return h, s.replaceFiles(content, files[:]...)
}

// removeBases removes the bases that the present head does not name.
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
