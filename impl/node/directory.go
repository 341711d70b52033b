package node

import (
	"errors"
	"fmt"
	"os"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/broker"
	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/inspect"
	"github.com/viewstamp/viewstamp/impl/internal/roster"
	"github.com/viewstamp/viewstamp/impl/storage"
	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// checkDirectory refuses a data directory that this process cannot serve, before anything in it
// is changed: a boot writes superblock and log anew (R14, R16), which nobody wants to be done to
// the directory of another replica.
func checkDirectory(disk storage.Disk, name string, id broker.Identity) error {
	if err := datadir.Check(name, os.O_RDWR); err != nil {
		return err
	}
	outcome, err := superblock.Read(disk, datadir.Superblock, datadir.Log)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	switch found := outcome.(type) {
	case superblock.Empty:
		return fmt.Errorf("%s: %w: run 'viewstamp format' first", name, superblock.ErrEmpty)
	case superblock.Unreadable:
		found.File = path.Join(name, found.File)
		return found
	case superblock.Present:
		if expected := wire.ClusterIDOf(id.Cluster); found.Record.Cluster != expected {
			return fmt.Errorf("%w (cluster.name %q): check data_dir, or set cluster.name to the name "+
				"that format was given or that restore or rebuild printed", &superblock.ForeignError{
				Directory: name, Found: found.Record.Cluster, Expected: expected,
			}, id.Cluster)
		}
		if err := checkIdentity(found.Record.Groups, id); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := checkFiles(disk, found.Record); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// checkFiles refuses a log, snapshots and segments that are not what a superblock stands for.
func checkFiles(disk storage.Disk, record superblock.Record) error {
	if err := wal.Check(disk, datadir.Log); err != nil {
		return err
	}
	if len(record.Groups) > 1 { // Beside the identity: a boot begins the log before it hosts any.
		if err := wal.Begun(disk, datadir.Log); err != nil {
			return err
		}
	}
	return inspect.CheckBoot(disk, record)
}

// checkIdentity refuses the directory of another replica.
func checkIdentity(groups []superblock.GroupState, id broker.Identity) error {
	want := id.State().VsrState
	for _, g := range groups {
		if g.Replica != want.Replica || g.ReplicaCount != want.ReplicaCount {
			return fmt.Errorf("it belongs to replica %d of %d, expected replica %d of %d "+
				"(cluster.replica, replicas)",
				g.Replica, g.ReplicaCount, want.Replica, want.ReplicaCount)
		}
	}
	for _, g := range groups {
		if g.Group == datadir.Identity {
			return nil
		}
	}
	return errors.New("formatting was not finished: run viewstamp format again; if a restore or a " +
		"rebuild was interrupted, empty the directory and repeat that instead")
}

// openRoster reads which data directory each replica has, this one included (R29).
func (n *Node) openRoster() (*roster.Roster, error) {
	replacement := n.identity()
	replacement.Replaces = true
	replaces := slices.ContainsFunc(n.storage.Groups(), func(g superblock.GroupState) bool {
		return g.Group == datadir.Identity && g.CommitMax == replacement.State().CommitMax
	})
	directories, err := roster.Open(n.disk, roster.Config{
		Self: n.replica, Nodes: len(n.config.Replicas), Replaces: replaces, Boot: n.seed,
	})
	if err != nil {
		return nil, fmt.Errorf("data directory %s: %w", n.config.DataDir, err)
	}
	return directories, nil
}
