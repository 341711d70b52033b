package inspect

import (
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/overlay"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/witness"
)

// Report says what a data directory holds and what recovery would do with it.
type Report struct {
	Directory string `json:"directory"`
	Cluster   string `json:"cluster"`
	// Sequence is the superblock's sequence number.
	Sequence uint64 `json:"superblock_sequence"`
	// Identity is nil if the directory's formatting was not finished.
	Identity *Identity `json:"identity,omitempty"`
	Log      Log       `json:"wal"`
	Groups   []Group   `json:"groups"`
	// Members are the nodes of the directory's member list. It is empty if the directory has no list,
	// or the cluster's members have never changed.
	Members []int `json:"members,omitempty"`
	// Library is nil unless the directory belongs to a node of package replicate.
	Library *Library `json:"library,omitempty"`
}

// Identity is the identity that the directory got when it was formatted.
type Identity struct {
	Replica  wire.ReplicaID `json:"replica"`
	Replicas int            `json:"replicas"`
	// ReplacedUpTo is 0 unless this directory replaces one that the replica has lost. It is then the
	// highest id of a group for which the lost directory may have had a log (R16). Until that id is
	// known, ReplacedUpTo is the largest possible id.
	ReplacedUpTo wire.GroupID `json:"replaced_up_to"`
	// Removed reports that this replica is no longer a member.
	Removed bool `json:"removed,omitempty"`
	// OldCopy reports that the directory is marked as an old copy of itself (R40).
	OldCopy bool `json:"old_copy,omitempty"`
	// ClusterID is the cluster's random identity. It is empty below feature level 3.
	ClusterID string `json:"cluster_id,omitempty"`
}

// takeMembers adds the directory's stored member list to the report. r.Identity must be set.
func (r *Report) takeMembers(stored memberlist.Stored) {
	if stored.List == nil {
		return
	}
	r.Identity.ClusterID = stored.List.ID
	// The members have never changed, so the configuration file still lists them.
	if stored.List.Version == 0 && stored.List.Founded() {
		return
	}
	for node := range stored.List.Nodes().All {
		r.Members = append(r.Members, int(node))
	}
	id := r.Identity
	id.Replicas, id.Removed = len(r.Members), !stored.List.Has(id.Replica, stored.Since)
}

// Replaced describes the progress of replacing a lost directory. It returns an empty string if the
// directory replaces none.
func (id *Identity) Replaced() string {
	switch id.ReplacedUpTo {
	case 0:
		return ""
	case ^wire.GroupID(0):
		return ", replaces a lost directory: metadata not restored yet"
	}
	return fmt.Sprintf(", replaces a directory that was lost after group %d", id.ReplacedUpTo)
}

// Log is the part of a [Report] about the write-ahead log.
type Log struct {
	Batches int `json:"batches"`
	Records int `json:"records"`
	// Damaged reports that part of the log was unreadable, so that every group's log may lack
	// acknowledged ops (R15).
	Damaged   bool     `json:"damaged"`
	Discarded []string `json:"discarded"`
	// Refused says why a node would refuse to boot with this log, or is empty. Only a cluster's sole
	// voter refuses its log, because it has no peer to repair the log from.
	Refused string `json:"refused,omitempty"`
	// highest has the highest op of each group in the log.
	highest map[wire.GroupID]wire.Op
}

// Group is the part of a [Report] about one group that the superblock lists.
type Group struct {
	Group     wire.GroupID   `json:"group"`
	Replica   wire.ReplicaID `json:"replica"`
	View      wire.View      `json:"view"`
	LogView   wire.View      `json:"log_view"`
	CommitMax wire.Op        `json:"commit_max"`
	// Highest is the highest op of a record of the group in the log.
	Highest wire.Op `json:"op_highest"`
	// Referenced is the checkpoint that the superblock names. Adopted is the checkpoint that recovery
	// would use.
	Referenced wire.Op `json:"checkpoint_paired"`
	Adopted    wire.Op `json:"checkpoint_adopted"`
	// Segments, Bytes, Start and Next are set only for a partition. Start is its first offset, and
	// Next the offset of its next message.
	Segments  int      `json:"segments"`
	Bytes     int64    `json:"segment_bytes"`
	Start     uint64   `json:"offset_start"`
	Next      uint64   `json:"offset_next"`
	Discarded []string `json:"discarded"`
	// Refused says why recovery would refuse the group's files; empty if it would not.
	Refused string `json:"refused"`
	// Repairable says that a node starts despite Refused, and repairs those files from another
	// replica.
	Repairable bool `json:"repairable,omitempty"`
}

// Refused says whether recovery would refuse the log, or the files of any group.
func (r Report) Refused() bool {
	return r.Log.Refused != "" ||
		slices.ContainsFunc(r.Groups, func(g Group) bool { return g.Refused != "" })
}

// Directory inspects a data directory. If cluster is not zero, the directory must belong to that
// cluster.
//
// Errors: the path is missing, unreadable or not a directory; it has files that do not belong in a
// data directory; the superblock is missing, unreadable or from another cluster; the write-ahead
// log is gone. Directory never changes anything on disk.
func Directory(name string, cluster wire.ClusterID) (report Report, err error) {
	if err := datadir.Check(name, os.O_RDONLY); err != nil {
		return Report{}, fmt.Errorf("inspect: %w", err)
	}
	base, err := storage.OpenReadOnly(name)
	if err != nil {
		return Report{}, err
	}
	disk := overlay.New(datadir.OwnReadOnly{ReadOnly: base})
	defer func() { err = multierr.Combine(err, disk.Close(), base.Close()) }()
	outcome, err := superblock.Read(disk, datadir.Superblock, datadir.Log)
	if err != nil {
		return Report{}, err
	}
	var record superblock.Record
	switch found := outcome.(type) {
	case superblock.Empty:
		return Report{}, fmt.Errorf("inspect %s: %w", name, superblock.ErrEmpty)
	case superblock.Unreadable:
		found.File = path.Join(name, found.File)
		return Report{}, fmt.Errorf("inspect: %w", found)
	case superblock.Present:
		record = found.Record
	}
	if !wire.Uint128(cluster).IsZero() && cluster != record.Cluster {
		return Report{}, &superblock.ForeignError{
			Directory: name, Found: record.Cluster, Expected: cluster,
		}
	}
	report = Report{
		Directory: name, Cluster: wire.Uint128(record.Cluster).String(), Sequence: record.Sequence,
		Groups: []Group{},
	}
	list, err := memberlist.Read(disk)
	if err != nil {
		return Report{}, fmt.Errorf("inspect %s: %w", name, err)
	}
	if err := report.readGroups(disk, record, list); err != nil {
		return Report{}, err
	}
	report.Log, err = readLog(disk, record.Groups, len(report.Groups) > 0)
	if err != nil {
		return Report{}, fmt.Errorf("inspect %s: %w", name, err)
	}
	for i := range report.Groups {
		report.Groups[i].Highest = report.Log.highest[report.Groups[i].Group]
	}
	if err := report.checkSoleVoter(base, record, list); err != nil {
		return Report{}, fmt.Errorf("inspect %s: %w", name, err)
	}
	return report, nil
}

// checkSoleVoter sets r.Log.Refused if the node is its cluster's only voter, and would refuse to
// boot with its log.
func (r *Report) checkSoleVoter(
	base *storage.ReadOnly, record superblock.Record, list memberlist.Stored,
) (err error) {
	if len(r.Groups) == 0 || !witness.IsSoleVoter(record.Groups, list.List) {
		return nil
	}
	disk := overlay.New(datadir.OwnReadOnly{ReadOnly: base})
	defer multierr.AppendInvoke(&err, multierr.Close(disk))
	r.Log.Refused, err = refusalOfLog(disk, record, list.List)
	if r.Library != nil {
		r.Log.Refused = strings.ReplaceAll(r.Log.Refused, "'viewstamp rebuild'", "Recover")
	}
	return err
}

func (r *Report) readGroups(
	disk storage.Disk, record superblock.Record, list memberlist.Stored,
) (err error) {
	if r.Library, err = findLibrary(disk, record, list); err != nil {
		return err
	}
	gone := goneGroups(disk, record)
	for _, state := range record.Groups {
		// This entry is no group. It stores the directory's identity, with ReplacedUpTo in CommitMax.
		if state.Group == datadir.Identity {
			r.Identity = &Identity{
				Replica: state.Replica, Replicas: int(state.ReplicaCount),
				ReplacedUpTo: wire.GroupID(state.CommitMax),
			}
			r.takeMembers(list)
			if r.Identity.OldCopy, err = datadir.IsOldCopy(disk); err != nil {
				return err
			}
			continue
		}
		g, err := r.group(disk, state, gone(state.Group))
		if err != nil {
			return err
		}
		r.Groups = append(r.Groups, g)
	}
	return nil
}

// group reports what recovery would do with the files of one group. gone is set if the metadata's
// checkpoint shows that the group was deleted.
func (r *Report) group(disk storage.Disk, state superblock.GroupState, gone bool) (Group, error) {
	g := Group{
		Group: state.Group, Replica: state.Replica, View: state.View, LogView: state.LogView,
		CommitMax: state.CommitMax, Referenced: state.Checkpoint.Op, Discarded: []string{},
	}
	if gone {
		g.Discarded = append(g.Discarded, path.Dir(datadir.Segments(g.Group))+" group_gone")
		return g, nil
	}
	found, err := checkpoint.Inspect(disk, datadir.Snapshots(g.Group), g.Group, state.VsrState)
	var mismatch *checkpoint.MismatchError
	if errors.As(err, &mismatch) {
		g.refuse(mismatch, mismatch.File, mismatch.Why, state)
		if r.Library != nil { // That error's advice applies only to the broker.
			g.Refused = fmt.Sprintf("%s is %s; %s", mismatch.File, mismatch.Why, libraryRemedy)
		}
		return g, nil
	}
	if err != nil {
		return Group{}, err
	}
	g.Adopted = found.Checkpoint.Op
	for _, d := range found.Discarded {
		g.Discarded = append(g.Discarded, d.String())
	}
	if r.Library != nil {
		g.Refused, err = r.Library.readState(disk, &found.Snapshot)
		return g, err
	}
	err = g.readSegments(disk, markOf(&found.Snapshot))
	if lost, is := errors.AsType[*segment.LostError](err); is {
		g.refuse(lost, lost.File, lost.Reason, state)
		return g, nil
	}
	return g, err
}

// refuse records a file that recovery cannot use. The text of err has advice for a node that cannot
// repair the file. If a repair from another replica is possible, refuse replaces that text. An
// operator who followed the original advice on several nodes could lose data that a repair would
// keep.
func (g *Group) refuse(err error, file string, why fmt.Stringer, state superblock.GroupState) {
	g.Refused = err.Error()
	if (checkpoint.IsDamage(err) || segment.IsDamage(err)) && g.Group != metadataGroup &&
		state.ReplicaCount > 1 {
		g.Refused, g.Repairable = fmt.Sprintf("%s is %s; keep the directory and start the node, "+
			"which repairs the file from another replica", file, why), true
	}
}

// readSegments opens a partition's segments as recovery would, records their figures, and then
// reads every batch to verify it. mark is where the checkpoint says that the segments end.
func (g *Group) readSegments(disk storage.Disk, mark segment.Mark) (err error) {
	directory := datadir.Segments(g.Group)
	names, err := disk.List(directory)
	if err != nil || mark == (segment.Mark{}) && len(names) == 0 {
		return err
	}
	l, report, err := segment.Open(disk, segment.DefaultConfig(directory, g.Group), mark)
	if err != nil {
		return err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(l))
	g.Segments, g.Bytes, g.Start, g.Next = report.Segments, report.Bytes, mark.Start, mark.Next
	for _, d := range report.Discarded {
		g.Discarded = append(g.Discarded, d.String())
	}
	return l.Scan(func(segment.Batch) bool { return true })
}
