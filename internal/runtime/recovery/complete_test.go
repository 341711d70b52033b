package recovery

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// history returns a log of ten ops, each of which commits the op before the last. The ops from
// fork on are those of another primary.
func history(fork wire.Op) []*wire.Prepare {
	log := []*wire.Prepare{{}}
	for op := wire.Op(1); op <= 10; op++ {
		p := &wire.Prepare{Header: wire.PrepareHeader{
			Op: op, Parent: log[op-1].Header.Checksum, Commit: max(op, 2) - 2,
			Timestamp: uint64(op), Request: wire.RequestNumber(op),
			Operation: 200, Client: wire.ClientID{Lo: 1}, Session: 1,
		}}
		if op >= fork {
			p.Header.Timestamp += 100
		}
		p.Seal()
		log = append(log, p)
	}
	return log
}

// survivors returns a directory for each log, whose WAL has just those ops.
func survivors(t *testing.T, logs ...[]*wire.Prepare) *Survivors {
	t.Helper()
	v := &Survivors{}
	t.Cleanup(v.Close)
	for _, prepares := range logs {
		directory := t.TempDir()
		disk, err := storage.OpenDirectory(directory)
		require.NoError(t, err)
		require.NoError(t, WriteDisk(disk, groups.Identity{Cluster: "c", Replicas: 3},
			func(storage.Disk, wire.ClusterID) ([]superblock.GroupState, error) {
				return []superblock.GroupState{{Group: groups.First}}, nil
			}))
		config := wal.DefaultConfig(datadir.Log)
		config.FileBytes, config.Incarnation = 64<<10, wire.Uint128{Lo: 2}
		log, _, err := wal.Open(disk, config)
		require.NoError(t, err)
		for _, p := range prepares {
			head := wal.Head{Kind: wal.KindPrepare, Op: p.Header.Op, Checksum: p.Header.Checksum}
			_, err := log.Append(wal.Record{Head: head, Body: wire.Encode(p)})
			require.NoError(t, err)
		}
		require.NoError(t, log.MarkCleanShutdown())
		require.NoError(t, log.Close())
		require.NoError(t, disk.Close())
		require.NoError(t, v.Add(directory, 255))
	}
	return v
}

// replayed returns the last op that a replay of the copy reaches.
func replayed(v *Survivors, c Copy) wire.PrepareID {
	last := c.Snapshot.Prepare
	for p := v.Next(groups.First, &c, last); p != nil; p = v.Next(groups.First, &c, last) {
		last = p.Header.ID()
	}
	return last
}

func TestTheLongestLogIsReplayedAlthoughItHasLostItsBeginning(t *testing.T) {
	t.Parallel()
	log := history(11)
	v := survivors(t, log[7:], log[1:9])
	usable, note := v.Replay(groups.First, true, func(c Copy) error {
		assert.Equal(t, log[10].Header.ID(), replayed(v, c))
		return nil
	})
	assert.True(t, usable)
	assert.Empty(t, note)
}

// The newest log has ops 7 to 10, and has lost the earlier ones.
func TestAnotherCopySuppliesOnlyOpsOfTheSameLog(t *testing.T) {
	t.Parallel()
	log := history(11)
	for name, tc := range map[string]struct {
		other              []*wire.Prepare
		older, corrupt     bool
		checkpoint, wanted wire.Op
	}{
		"it ends within the gap":           {other: log[1:5], wanted: 4},
		"an older view overlaps":           {other: log[1:8], older: true, wanted: 10},
		"an older view ends at the gap":    {other: log[1:7], older: true, wanted: 10},
		"an older view forks later":        {other: history(8)[1:9], older: true, wanted: 10},
		"an older view has truncated ops":  {other: history(4)[1:6], older: true, wanted: 3},
		"it has committed another history": {other: history(4)[1:], older: true, wanted: 0},
		"a checkpoint covers the gap":      {other: log[8:9], checkpoint: 7, wanted: 10},
		"that checkpoint is corrupt":       {other: log[8:9], checkpoint: 7, corrupt: true},
	} {
		v := survivors(t, log[7:], tc.other)
		var copies []Copy
		for _, from := range v.All {
			remains, _, err := from.storage.Salvage(groups.First)
			require.NoError(t, err)
			copies = append(copies, Copy{remains, from})
		}
		if tc.older {
			copies[0].LogView++
		}
		copies[1].Snapshot.Prepare = log[tc.checkpoint].Header.ID()
		c := v.complete(groups.First, copies[0], copies, map[*Survivor]bool{v.All[1]: tc.corrupt})
		assert.Equal(t, log[tc.wanted].Header.ID(), replayed(v, c), name)
		assert.Equal(t, wire.Op(10), c.Last, name)
	}
}

// Both WALs show log view 0, but the first has lost the state record of a later one.
func TestALostLogViewIsNotTakenForThatOfAnotherCopy(t *testing.T) {
	t.Parallel()
	log := history(11)
	v := survivors(t, log[7:], history(4)[1:6])
	v.All[0].record.Groups[0].LogView = 1
	usable, _ := v.Replay(groups.First, true, func(c Copy) error {
		assert.Equal(t, log[3].Header.ID(), replayed(v, c))
		return nil
	})
	assert.True(t, usable)
}
