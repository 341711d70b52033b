package nodes

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/recovery"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// A run commits some hundred ops. Code that keeps an op in 32 bits passes every such run, and so
// does a loop over all ops that a new disk lacks. Some clusters therefore begin old. The code that
// restores a backup writes their disks, and their ops, offsets and request numbers are about to
// pass 2^32. Most of them also move to a high epoch at once, and so get high views.

// The events of old clusters that Result.Hosts counts.
const (
	// hostOld counts the groups that began old.
	hostOld = "old_group"
	// hostOldInstall counts the checkpoints that an empty replica of such a group has fetched.
	hostOldInstall = "old_group_fetched"
)

// age is where the counters of an old cluster begin.
type age struct {
	// op is the checkpoint of each initial group.
	op wire.Op
	// offset is the next offset of each initial partition. All earlier messages are deleted.
	offset uint64
	// request is the last request number of the clients.
	request wire.RequestNumber
	// epoch is the epoch to which the groups move. It is 0 if they stay as a restore leaves them.
	epoch members.EpochNumber
}

// drawAge makes one cluster in four old, among those whose members can change.
func (p *plan) drawAge(random random) {
	if p.votersMin == 0 || !random.Chance(1, 4) {
		return
	}
	const limit = 1 << 32
	// One change of members takes the views of the first epoch past 2^31. The second leaves enough
	// epochs for any run.
	middle, late := int(members.EpochOf(1<<31-1)), members.EpochMax-500
	p.age = age{
		op:      limit - wire.Op(random.Between(1, 40)),
		offset:  limit - uint64(random.Between(1, 10)),
		request: limit - wire.RequestNumber(random.Between(1, 4)),
		epoch:   members.EpochNumber(random.Pick(0, middle, late, late)),
	}
}

func (p *plan) isOld() bool { return p.age.op > 0 }

func (a *age) describe() string {
	return fmt.Sprintf("first_op=%d first_offset=%d first_request=%d first_epoch=%d",
		a.op, a.offset, a.request, a.epoch)
}

// firstOffset returns the offset of a partition's first message in the run. The histories count
// their offsets from it.
func (p *plan) firstOffset(group wire.GroupID) uint64 {
	if group < p.initialGroups() {
		return p.age.offset
	}
	return 0
}

func (c *client) firstOffset() uint64 { return c.s.plan.firstOffset(c.group) }

// restoreBackup gives a founder of an old cluster its first disk.
func (p *process) restoreBackup(seed uint64) error {
	s, list := p.s, p.s.oldMembers()
	p.Disk = memdisk.New(seed)
	p.Disk.KeepNoLog()
	p.Disk.EvictOnClose(true)
	fill := func(disk storage.Disk, _ wire.ClusterID) (states []superblock.GroupState, _ error) {
		for group := range s.plan.initialGroups() {
			snapshot := s.oldSnapshot(group)
			if group == metadataGroup && list != nil {
				snapshot.Members = list.Encode()
			}
			id, err := checkpoint.Write(disk, datadir.Snapshots(group), snapshot)
			if err != nil {
				return nil, fmt.Errorf("group %d: %w", group, err)
			}
			states = append(states, superblock.GroupState{
				Group: group, VsrState: superblock.VsrState{CommitMax: id.Op, Checkpoint: id},
			})
		}
		return states, nil
	}
	err := recovery.WriteDisk(p.Disk, p.identity(), fill)
	if err == nil && list != nil {
		err = memberlist.Write(p.Disk, memberlist.Stored{List: list})
	}
	return cmp.Or(err, datadir.PinLevel(p.Disk, metadata.LevelMax()))
}

// oldMembers returns the list that moves the founders to their high epoch, or nil if there is none.
func (s *simulation) oldMembers() *members.List {
	const versionsPerEpoch = 4 // A change of members takes about so many.
	epoch := s.plan.age.epoch
	if epoch == 0 {
		return nil
	}
	list := s.founders()
	list.Version = versionsPerEpoch * uint64(epoch)
	list.Epochs = append(list.Epochs, members.Epoch{
		Number: epoch, Voters: list.Nodes(), LastGroup: s.plan.initialGroups() - 1,
	})
	return list
}

// oldSnapshot returns the first checkpoint of a group.
func (s *simulation) oldSnapshot(group wire.GroupID) checkpoint.Snapshot {
	op := s.plan.age.op
	snapshot := checkpoint.Snapshot{
		Cluster: ClusterID, Group: group, Clients: s.oldClientTable(group),
		Prepare: wire.PrepareID{Op: op, Checksum: s.check.groups[group].at(op).checksum},
	}
	switch s.workloadOf(group).(type) {
	case metadataWorkload:
		m := metadata.New(metadata.DefaultLimits())
		s.plan.seedMetadata(m)
		snapshot.State = m.AppendSnapshot(nil)
	case register:
		snapshot.State = new(statemachine.Register).AppendSnapshot(nil)
	default:
		snapshot.State = oldPartition(op, s.plan.age.offset)
	}
	return snapshot
}

// oldPartition returns the snapshot of a partition that has deleted all messages below an offset.
// No operation skips offsets, so it edits an empty snapshot. Package partition has the format.
func oldPartition(op wire.Op, offset uint64) []byte {
	const startAt, nextAt, tailBytes = 16, 24, 8
	state := partition.New(partition.Config{PollBytes: 1, Segments: segmentConfig(0)}).
		AppendSnapshot(nil)
	binary.LittleEndian.PutUint64(state[startAt:], offset)
	binary.LittleEndian.PutUint64(state[nextAt:], offset)
	mark := segment.Mark{
		Start: offset, Last: offset, Next: offset, Op: op, Chain: wire.Checksum{Lo: 1},
	}
	encoded, _ := mark.AppendBinary(nil) // It never fails.
	copy(state[len(state)-tailBytes-len(encoded):], encoded)
	return state
}

// oldClientTable returns a table in which the clients of a group have reached their high request
// numbers. Only a session without a number can skip to such a request, so it edits the snapshot to
// give those sessions the number 1. A client that registers again continues from that request.
func (s *simulation) oldClientTable(group wire.GroupID) []byte {
	shape := &s.plan.shape
	sessions := statemachine.NewSessions(statemachine.NewRegister(), tableConfig(shape.capacity))
	for index := int(group); index < shape.clients; index += len(shape.policies) {
		h := wire.PrepareHeader{
			Op: sessions.Op() + 1, Client: wire.ClientID{Lo: uint64(index) + 1}, UserID: rootUser,
			Operation: wire.OperationRegister, Request: clienttable.Unnumbered,
		}
		sessions.Execute(&wire.Prepare{Header: h})
		h.Operation, h.Session = unknownChore.operation, wire.SessionNumber(h.Op)
		last, ring := s.plan.age.request, wire.RequestNumber(sessions.Table().Config().Ring)
		for h.Request = last - ring + 1; h.Request <= last; h.Request++ {
			h.Op++
			sessions.Execute(&wire.Prepare{Header: h})
		}
	}
	sessions.Table().SkipTo(s.plan.age.op)
	const checksumBytes = 16
	table, word := sessions.Table().AppendSnapshot(nil), binary.LittleEndian.AppendUint64
	table = bytes.ReplaceAll(table[:len(table)-checksumBytes],
		word(nil, uint64(clienttable.Unnumbered)), word(nil, 1))
	return u128.Append(table, wire.ChecksumOf(table))
}
