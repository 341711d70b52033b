package witness

import (
	"fmt"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/segment"
	"github.com/viewstamp/viewstamp/impl/storage"
	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// OpenLog is [wal.Open] for a data directory whose superblock has these groups. It reports the log
// as damaged if another file of the directory contradicts it.
func OpenLog(
	disk storage.Disk, config wal.Config, groups []superblock.GroupState,
) (*wal.Log, wal.Report, error) {
	config.BeginningPath = BeginningPath
	check := func(end wal.Sequence, found []wal.Recovered) (string, error) {
		switch synced, err := read(disk); {
		case err != nil:
			return "", err
		case synced == 0:
			return compareGroups(disk, groups, end, found)
		case synced > end:
			// A power loss before the boot has recorded the damage must not take the only evidence.
			return fmt.Sprintf("the log ends at batch %d, but batch %d was synced", end, synced),
				preserve(disk, synced)
		}
		return "", nil
	}
	return wal.OpenChecked(disk, config, check)
}

// compareGroups looks for a group whose files are ahead of the log.
func compareGroups(
	disk storage.Disk, groups []superblock.GroupState, end wal.Sequence, found []wal.Recovered,
) (contradiction string, err error) {
	heads := map[wire.GroupID]wire.Op{}
	for i := range found {
		if r := &found[i]; !r.Fill {
			heads[r.Group] = max(heads[r.Group], r.Op)
		}
	}
	for _, g := range groups {
		head, recorded := heads[g.Group]
		switch {
		case g.Group == datadir.Identity:
			continue
		case end == 0: // A boot syncs a batch before it lists any group.
			return "the log is empty, but the superblock lists groups", nil
		case !recorded && g.Group != 0:
			continue // The log may have released a deleted partition that the superblock still lists.
		case len(found) == 0 && g.LogView == 0 && g.CommitMax == g.Checkpoint.Op:
			continue // A restore has written this checkpoint beside an empty log.
		case g.Checkpoint.Op > head:
			return fmt.Sprintf("the log of group %d ends at op %d, but its checkpoint has op %d",
				g.Group, head, g.Checkpoint.Op), nil
		}
		op, err := newestInSegments(disk, g.Group)
		if err != nil {
			return "", err
		}
		if op > head {
			return fmt.Sprintf("the log of group %d ends at op %d, but its segments have op %d",
				g.Group, head, op), nil
		}
	}
	return "", nil
}

// newestInSegments returns the newest op in a group's segments, or 0 if it has none. The library
// keeps its state files in the same directory, and package segment would refuse those.
func newestInSegments(disk storage.Disk, group wire.GroupID) (wire.Op, error) {
	directory := datadir.Segments(group)
	names, err := disk.List(directory)
	isSegment := func(name string) bool { return path.Ext(name) == ".log" }
	if err != nil || !slices.ContainsFunc(names, isSegment) {
		return 0, err
	}
	return segment.NewestOp(disk, segment.DefaultConfig(directory, group))
}
