package witness_test

import (
	"bytes"
	"errors"
	"path"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/storage/witness"
)

var firstFile = path.Join(datadir.Log, "0000000000000001.wal")

// node is the WAL and the witness of replica 0, across its boots.
type node struct {
	t       *testing.T
	disk    *memdisk.Disk
	groups  []superblock.GroupState
	boots   uint64
	log     *wal.Log
	witness *witness.File
	head    wire.Op
}

func newNode(t *testing.T, seed uint64, founders uint8) *node {
	t.Helper()
	n := &node{t: t, disk: memdisk.New(seed), groups: []superblock.GroupState{
		{Group: datadir.Identity, VsrState: superblock.VsrState{ReplicaCount: founders}},
	}}
	require.NoError(t, n.boot())
	return n
}

func (n *node) config() wal.Config {
	n.boots++
	config := wal.DefaultConfig(datadir.Log)
	config.FileBytes, config.Incarnation = 32<<10, wire.Uint128{Lo: n.boots}
	return config
}

func (n *node) boot() (err error) {
	if n.log, _, err = witness.OpenLog(n.disk, n.config(), n.groups); err != nil {
		return err
	}
	n.witness = witness.New(n.disk, n.log)
	return n.witness.Update(true)
}

func bodyOf(op wire.Op) []byte { return bytes.Repeat([]byte{byte(op)}, 2000) }

// store appends some batches of one op each, and syncs them together.
func (n *node) store(batches int) error {
	for range batches {
		n.head++
		head := wal.Head{Kind: wal.KindPrepare, Op: n.head, Checksum: wire.ChecksumOf(bodyOf(n.head))}
		if _, err := n.log.Append(wal.Record{Head: head, Body: bodyOf(n.head)}); err != nil {
			return err
		}
	}
	if err := n.log.Sync(); err != nil {
		return err
	}
	return n.witness.Update(false)
}

// placeOf returns where the body of an op begins in the first file.
func (n *node) placeOf(op wire.Op) int64 {
	return int64(bytes.Index(n.disk.Contents(firstFile, false), bodyOf(op)))
}

func (n *node) corrupt(op wire.Op) {
	require.NoError(n.t, n.disk.FlipBits(firstFile, n.placeOf(op)+9, 1))
}

// zeroFrom erases the first file from the batch of an op on.
func (n *node) zeroFrom(op wire.Op) {
	f, err := n.disk.Open(firstFile)
	require.NoError(n.t, err)
	at := n.placeOf(op) / wal.SectorBytes * wal.SectorBytes
	_, err = f.WriteAt(make([]byte, 32<<10-at), at)
	require.NoError(n.t, multierr.Combine(err, f.Sync(), f.Close()))
}

func TestOnlyTheSoleVoterRefusesALogThatHasLostSyncedWrites(t *testing.T) {
	t.Parallel()
	for evidence, fault := range map[string]func(*node){
		"but batch 4 was synced": func(n *node) { n.zeroFrom(2) },
		"op 3 of group 0":        func(n *node) { n.corrupt(3) },
		"op 2 of group 0":        func(n *node) { n.corrupt(2) }, // Op 3 has shared its sync.
		"which is missing": func(n *node) {
			require.NoError(t, multierr.Combine(n.boot(), n.store(12), n.disk.Remove(firstFile)))
		},
		"the log is empty": func(n *node) {
			n.groups = append([]superblock.GroupState{{}}, n.groups...)
			require.NoError(t, n.disk.Remove(witness.Path))
			f, err := n.disk.Open(firstFile)
			require.NoError(t, multierr.Combine(err, f.Truncate(0), f.Sync()))
		},
	} {
		for _, founders := range []uint8{1, 3} {
			n := newNode(t, 1, founders)
			require.NoError(t, multierr.Combine(n.store(1), n.store(2)))
			n.disk.Kill()
			fault(n)
			if founders > 1 {
				require.NoError(t, n.boot(), evidence)
				continue
			}
			for range 2 { // A refusal keeps the evidence.
				err := n.boot()
				require.ErrorIs(t, err, witness.ErrLost, evidence)
				assert.ErrorContains(t, err, evidence)
			}
			_, _, err := witness.OpenRemains(n.disk, n.config(), n.groups)
			require.NoError(t, err, evidence)
		}
	}
}

func TestTheMemberListSaysWhetherANodeIsTheSoleVoter(t *testing.T) {
	t.Parallel()
	must := func(list *members.List, err error) *members.List {
		require.NoError(t, err)
		return list
	}
	one := members.Founders("c", []members.Address{{Mesh: "a:1"}})
	withLearner := must(one.Add(members.Address{Mesh: "b:1"}, 0))
	two := members.Founders("c", []members.Address{{Mesh: "a:1"}, {Mesh: "b:1"}})
	for name, tc := range map[string]struct {
		founders uint8
		list     *members.List
		refuses  bool
	}{
		"with a learner": {1, withLearner, true},
		"grown":          {1, must(withLearner.Promote(1)).Retire(), false},
		"shrinking":      {2, must(two.Remove(1)), false},
		"shrunk":         {2, must(two.Remove(1)).Retire(), true},
	} {
		n := newNode(t, 1, tc.founders)
		require.NoError(t, memberlist.Write(n.disk, memberlist.Stored{List: tc.list}))
		require.NoError(t, n.store(2))
		n.disk.Kill()
		n.zeroFrom(2)
		assert.Equal(t, tc.refuses, errors.Is(n.boot(), witness.ErrLost), name)
	}
}

// Each round ends at a random operation, also within a boot. A power loss tears unsynced writes.
func TestNoCrashOrPowerLossMakesASingleNodeRefuseItsLog(t *testing.T) {
	t.Parallel()
	crash := errors.New("crash")
	for seed := range uint64(300) {
		n := newNode(t, seed, 1)
		for round := range uint64(6) {
			left := (seed*7 + round*31) % 90
			n.disk.Inject(func(memdisk.Operation) *memdisk.Fault {
				if left == 0 {
					return &memdisk.Fault{Err: crash}
				}
				left--
				return nil
			})
			err := n.boot()
			for err == nil {
				err = n.store(1 + int(left%3))
			}
			require.ErrorIs(t, err, crash, "seed %d, round %d", seed, round)
			n.disk.Inject(nil)
			if (seed>>round)%4 == 0 {
				n.disk.Kill()
			} else {
				n.disk.PowerLoss(nil)
			}
		}
		require.NoError(t, n.boot(), "seed %d", seed)
	}
}
