package replicate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/impl/checkpoint"
	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/storage"
	"github.com/viewstamp/viewstamp/impl/storage/overlay"
	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/recovery"
	"github.com/viewstamp/viewstamp/internal/runtime/engine"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/memberlist"
	"github.com/viewstamp/viewstamp/internal/runtime/statefile"
)

// Backup writes the state to a new file, and verifies that file. The backup has every command that
// completed before the call. The file gets its name only when it is complete and synced.
//
// Backup takes a snapshot on the caller's goroutine. Unless the machine is a [Freezer], this node
// applies no command meanwhile, so prefer a node that is not the primary.
//
// Errors: the file exists; the context's; [ErrStopped]; those of Snapshot and of the disk.
func (n *Node[M]) Backup(ctx context.Context, file string) error {
	e := n.engine()
	write := func(to io.WriterAt) (engine.Image, error) { return e.Backup(ctx, to) }
	if err := createBackup(file, e.Runtime().Members().Cluster, write); err != nil {
		return reword(fmt.Errorf("back up: %w", err))
	}
	return nil
}

// createBackup writes a backup file with the state file that write produces.
func createBackup(file, cluster string, write func(io.WriterAt) (engine.Image, error)) error {
	return recovery.Create(file, cluster, func(b *recovery.Backup) error {
		to := b.Next()
		image, err := write(to)
		if err != nil || image.Snapshot.Prepare.Op == 0 { // An empty log needs no checkpoint.
			return err
		}
		image.Snapshot.Cluster = wire.ClusterIDOf(cluster)
		snapshot, _ := checkpoint.Encode(image.Snapshot)
		if _, err := to.WriteAt(snapshot, image.StateBytes); err != nil {
			return err
		}
		return b.Add(groups.First, image.StateBytes+int64(len(snapshot)), image.StateBytes)
	}, func(written string) error {
		b, err := recovery.Open(written)
		if err != nil {
			return err
		}
		defer b.Close()
		_, err = copyBackup(b, recovery.Discard(), wire.ClusterIDOf(cluster))
		return err
	})
}

// copyBackup verifies a backup while it writes the checkpoint of a new cluster.
func copyBackup(
	b *recovery.Backup, disk storage.Disk, cluster wire.ClusterID,
) ([]superblock.GroupState, error) {
	part, err := b.Read(groups.First)
	if err != nil || part == nil {
		return nil, err
	}
	manifest, err := statefile.Decode(part.Snapshot.State)
	if err != nil {
		return nil, err
	}
	err = statefile.Store{Disk: disk, Group: groups.First}.Copy(&manifest, part.Data)
	if errors.Is(err, statefile.ErrCorrupt) {
		return nil, fmt.Errorf("the backup is corrupt, so use another copy: %w", err)
	} else if err != nil {
		return nil, err
	}
	state, err := part.WriteSnapshot(disk, cluster)
	return []superblock.GroupState{state}, err
}

// Restore takes the place of [Format] for each node of a new cluster that starts from a backup.
// Give all nodes the same file, from [Node.Backup] or [Recover]. The new cluster may have other
// Peers, and needs another Config.Cluster than the old one, so that no old node can join it.
//
// The directory must be empty or missing. After an error it is as it was.
func Restore(config Config, file string) error {
	if err := restore(&config, file); err != nil {
		return reword(fmt.Errorf("restore: %w", err))
	}
	return nil
}

func restore(c *Config, file string) error {
	if err := c.check(); err != nil {
		return err
	}
	b, err := recovery.Open(file)
	if err != nil {
		return err
	}
	defer b.Close()
	id := c.identity()
	switch {
	case !strings.HasPrefix(b.Cluster, clusterPrefix):
		return fmt.Errorf("%s is a backup of the message broker, expected one of this package", file)
	case b.Cluster == id.Cluster:
		return fmt.Errorf("Config.Cluster is %q, as in the backup, expected a new name that keeps the "+
			"old nodes out", c.Cluster)
	}
	fill := func(disk storage.Disk, cluster wire.ClusterID) ([]superblock.GroupState, error) {
		states, err := copyBackup(b, disk, cluster)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		// Nodes that start from different backups must not found one cluster.
		list := members.Founders(id.Cluster, c.founders())
		list.Origin = b.ID
		return states, cmp.Or(datadir.PinLevel(disk, groups.LevelMax),
			memberlist.Write(disk, memberlist.Stored{List: list}))
	}
	return recovery.Restore(id, fill, c.Dir)
}

// Recover writes a backup from what is left after a quorum is lost permanently. Stop the nodes
// first. config is that of a surviving node, and others are the directories of any further ones.
// Recover changes no directory. Pass the file to [Restore] next.
//
// The backup has each command in the newest log among the directories, also those that were never
// acknowledged. The report is for the operator, one line for each finding. A line contains "LOST"
// if acknowledged commands are or may be missing.
//
// Recover calls newMachine as [Open] does, and closes the machine. It applies commands to a
// [Durable], so open that on a copy of the files of the node that config describes.
//
// Errors: the file exists; a directory is in use, or of another cluster; no copy of the state is
// usable; those of the machine.
func Recover[M Machine](
	config Config, newMachine func() M, file string, others ...string,
) (report []string, err error) {
	if newMachine == nil {
		return nil, errors.New("recover: newMachine is nil, expected a constructor")
	}
	r := &salvage{applier: engine.NewApplier(engine.Adapt[Command](newMachine))}
	defer r.survivors.Close()
	report, err = r.run(&config, file, others)
	if err = errors.Join(err, r.applier.Close()); err != nil {
		return nil, reword(fmt.Errorf("recover: %w", err))
	}
	return report, nil
}

// salvage is one call of [Recover].
type salvage struct {
	survivors recovery.Survivors
	applier   *engine.Applier
	// lost is the part of the report on the ops of the chosen log that have no intact copy.
	lost string
	// failure is an error that another copy would only hide.
	failure error
}

func (r *salvage) run(c *Config, file string, others []string) ([]string, error) {
	id, err := c.identify()
	if err != nil {
		return nil, err
	}
	for _, name := range append([]string{c.Dir}, others...) {
		if err := r.survivors.Add(name, groups.LevelMax); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	if r.survivors.Cluster != wire.ClusterIDOf(id.Cluster) {
		return nil, fmt.Errorf("%s is not of the cluster %q: check Config.Dir and Config.Cluster", c.Dir,
			c.Cluster)
	}
	var report []string
	err = createBackup(file, id.Cluster, func(to io.WriterAt) (engine.Image, error) {
		usable, note := r.survivors.Replay(groups.First, true, r.replay)
		last, timestamp := r.applier.Last()
		if r.failure != nil || !usable || last.Op == 0 {
			return engine.Image{}, cmp.Or(r.failure,
				fmt.Errorf("no state is left: use another directory or a backup%s%s", r.lost, note))
		}
		report = append([]string{fmt.Sprintf("kept up to op %d of %s%s%s", last.Op,
			time.UnixMicro(int64(timestamp)).UTC().Format(time.RFC3339Nano), r.lost, note)},
			r.survivors.Risks()...)
		if r.applier.Ahead() {
			report = slices.Insert(report, 1, "also kept the later commands that the machine's files have")
		}
		return r.applier.Backup(context.Background(), to)
	})
	return report, err
}

// replayOps is how many ops a recovery reads before it applies them.
const replayOps = 32

// replay applies a copy's log to its checkpoint. It returns an error only if the copy is corrupt.
func (r *salvage) replay(c recovery.Copy) error {
	disk := overlay.New(c.From.Files)
	err := r.applier.Load(&c.Snapshot, statefile.Store{Disk: disk, Group: groups.First})
	_ = disk.Close() // Nothing was written.
	switch {
	case errors.Is(err, statefile.ErrCorrupt):
		return err
	case errors.Is(err, engine.ErrBehind):
		r.failure = fmt.Errorf("%s has the newest log, but %w: call Recover with that node's Config and "+
			"machine, or omit the directory", c.From.Name, err)
	default:
		r.failure = err
	}
	for last := c.Snapshot.Prepare; last.Op < c.Last && r.failure == nil && r.lost == ""; {
		var ops []*wire.Prepare
		for len(ops) < replayOps && last.Op < c.Last && r.lost == "" {
			if p := r.survivors.Next(groups.First, &c, last); p != nil {
				ops, last = append(ops, p), p.Header.ID()
			} else {
				r.lost = recovery.LostOps(last.Op+1, c.Last)
			}
		}
		r.failure = r.applier.Replay(ops)
	}
	return nil
}
