package process

import (
	"errors"
	"fmt"
	"os"
	"path"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

func (p *Process) lockDirectory() (*DirectoryLock, error) {
	c := &p.config
	if err := CheckPlatform(); err != nil {
		return nil, err
	}
	if err := datadir.Exists(c.Directory); err != nil {
		return nil, fmt.Errorf("%s: %w that %s made", c.Wording.Directory, err, c.Wording.Format)
	}
	return LockDirectory(c.Directory)
}

// checkDirectory refuses a data directory that this process cannot serve, and reads p.level and
// p.iggy from any other. It writes nothing to the disk. A boot rewrites the superblock and the WAL
// (R14, R16), which must not happen to another node's directory. checkDirectory compares the files
// with the superblock only if isAtRest is set, which means that no process is using the directory.
func (p *Process) checkDirectory(isAtRest bool) (err error) {
	c := &p.config
	disk, name, id := p.disk, c.Directory, c.Identity
	p.level, err = datadir.Level(disk)
	if err != nil {
		return err
	}
	if err := datadir.CheckLevel(name, p.level, c.LevelMax); err != nil {
		return err
	}
	if err := datadir.Check(name, os.O_RDWR); err != nil {
		return err
	}
	outcome, err := superblock.Read(disk, datadir.Superblock, datadir.Log)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	switch found := outcome.(type) {
	case superblock.Empty:
		return fmt.Errorf("%s: %w: run %s first", name, superblock.ErrEmpty, c.Wording.Format)
	case superblock.Unreadable:
		found.File = path.Join(name, found.File)
		return found
	case superblock.Present:
		if expected := wire.ClusterIDOf(id.Cluster); found.Record.Cluster != expected {
			foreign := &superblock.ForeignError{
				Directory: name, Found: found.Record.Cluster, Expected: expected,
			}
			return fmt.Errorf("%w (%s %q): check %s, or set %[2]s to the name that %[5]s", foreign,
				c.Wording.Cluster, id.Cluster, c.Wording.Directory, c.Wording.NameSource)
		}
		if err := p.checkIdentity(found.Record.Groups); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if !isAtRest {
			return nil
		}
		if err := p.checkFiles(found.Record); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// checkFiles refuses files that do not match the superblock.
func (p *Process) checkFiles(record superblock.Record) error {
	disk := p.disk
	if err := wal.Check(disk, datadir.Log); err != nil {
		return err
	}
	if len(record.Groups) > 1 { // A group besides the node's identity implies that a WAL was created.
		if err := wal.Begun(disk, datadir.Log); err != nil {
			return err
		}
	}
	if p.config.CheckFiles == nil {
		return nil
	}
	return p.config.CheckFiles(disk, record)
}

// checkIdentity refuses the directory of another replica. It sets p.iggy if the cluster was
// formatted to behave like Apache Iggy.
func (p *Process) checkIdentity(groups []superblock.GroupState) error {
	want := p.config.Identity.State().VsrState
	// A node that joined after the members had changed does not know how many nodes the cluster was
	// formatted with. Its superblock has members.NodesMax as the replica count.
	stored, _ := memberlist.Read(p.disk) // loadMembers reports an error.
	joined := stored.List != nil && stored.List.Version > 0
	for _, g := range groups {
		if joined && g.ReplicaCount == members.NodesMax {
			want.ReplicaCount = g.ReplicaCount
		}
		if g.Replica != want.Replica || g.ReplicaCount != want.ReplicaCount {
			return fmt.Errorf("it belongs to replica %d of %d, expected replica %d of %d (%s)",
				g.Replica, g.ReplicaCount, want.Replica, want.ReplicaCount, p.config.Wording.Place)
		}
	}
	for _, g := range groups {
		if g.Group == datadir.Identity {
			p.iggy = g.View == 1 // This entry is no real group, and uses its view as a flag.
			return nil
		}
	}
	return errors.New("formatting was not finished: " + p.config.Wording.Unfinished)
}
