package aged

import (
	"testing"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

const (
	// Count is where ops, offsets and request numbers start, so that a short test passes 2^32.
	Count = 1<<32 - 10
	// Epoch leaves room for one change of voters, which leads to the last epoch.
	Epoch members.EpochNumber = members.EpochMax - 1
)

// Members returns the list of a cluster that is moving its groups up to lastGroup to [Epoch].
func Members(cluster string, addresses []members.Address, lastGroup wire.GroupID) *members.List {
	list := members.Founders(cluster, addresses)
	list.Version = 3 * uint64(Epoch) // A node is added, promoted, and the old epoch retired.
	list.Epochs = append(list.Epochs,
		members.Epoch{Number: Epoch, Voters: list.Nodes(), LastGroup: lastGroup})
	return list
}

// Rewrite gives a restored directory a member list, and lets edit change each group's snapshot.
func Rewrite(tb testing.TB, directory string, list *members.List, edit func(*checkpoint.Snapshot)) {
	tb.Helper()
	disk, err := storage.OpenDirectory(directory)
	must(tb, err)
	defer func() { must(tb, disk.Close()) }()
	store, err := superblock.Open(disk, datadir.Superblock, wire.ClusterIDOf(list.Cluster))
	must(tb, err)
	for id := range list.Target().LastGroup + 1 {
		state, _ := store.Record().Find(id)
		found, err := checkpoint.Inspect(disk, datadir.Snapshots(id), id, state)
		must(tb, err)
		snapshot := found.Snapshot
		edit(&snapshot)
		if id == groups.First {
			snapshot.Members = list.Encode()
		}
		state.CommitMax = snapshot.Prepare.Op
		state.Checkpoint, err = checkpoint.Write(disk, datadir.Snapshots(id), snapshot)
		must(tb, err)
		must(tb, store.Drop(id)) // An update refuses another snapshot of the same op.
		must(tb, store.Write(superblock.GroupState{Group: id, VsrState: state}))
	}
	must(tb, memberlist.Write(disk, memberlist.Stored{List: list}))
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatalf("age a data directory: %v", err)
	}
}
