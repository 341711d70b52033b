package replica_test

import (
	"bytes"
	"errors"
	"path"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/storage/witness"
)

// soloCluster is one process with groups of one replica.
func soloCluster(t *testing.T, groups int) *cluster {
	c := newCluster(t, vsr.PolicyPersisted, groups)
	c.processes = c.processes[:1]
	c.config = func(config *replica.Config) { config.ReplicaCount = 1 }
	return c
}

// tearNext kills the process in the middle of the next write to its log: the index at the
// batch's beginning lands, the body does not.
func (p *process) tearNext(m *wire.Request) {
	p.hosts[m.Group].Request(m)
	p.tearQueued()
}

// tearQueued is tearNext for a write that the host has already queued.
func (p *process) tearQueued() {
	torn := errors.New("torn")
	p.disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		if op.Kind == memdisk.OperationWrite {
			return &memdisk.Fault{Err: torn, Bytes: memdisk.SectorBytes}
		}
		return &memdisk.Fault{Err: torn}
	})
	_, err := p.storage.Work(replica.WALQueue)
	require.ErrorIs(p.c.t, err, torn)
	p.disk.Inject(nil)
	p.kill(false)
}

// What a death tears was never acknowledged. A solo replica boots over it, and so does each
// later boot, when other batches lie behind the torn one.
func TestASoloReplicaBootsOverWhatADeathTore(t *testing.T) {
	t.Parallel()
	c := soloCluster(t, 2)
	session := c.start()
	require.Zero(t, c.request(write(0, session, 1, 1, 2)).Status)
	p := c.processes[0]
	for i := range 3 {
		long := write(0, session, 2+i, 1, uint64(10+i))
		long.Body = append(long.Body, bytes.Repeat([]byte{7}, 4*memdisk.SectorBytes)...)
		p.tearNext(long)
		p.boot()
		if i > 0 { // the other group goes on behind the torn batch before this one does
			require.Zero(t, c.request(&wire.Request{
				Group: 1, Client: wire.ClientID{Lo: 1}, Number: wire.RequestNumber(i),
				Operation: wire.OperationRegister,
			}).Status)
		}
		require.Zero(t, c.request(write(0, session, 2+i, 1, uint64(20+i))).Status)
		assert.Equal(t, uint64(20+i), p.value(1))
	}
}

// A state record names what the batch before it has, which the policy replicated has not flushed.
// If a death tears that, the record behind it counts, and the op is not missed.
func TestASoloReplicaBootsOverWhatAStateRecordNamesAndADeathTore(t *testing.T) {
	t.Parallel()
	c := soloCluster(t, 1)
	c.policy = vsr.PolicyReplicated
	session := c.start()
	p := c.processes[0]
	p.hosts[0].Request(pad(write(0, session, 1, 1, 2), rotLong))
	p.append()
	p.hosts[0].RepeatState()
	p.append()
	p.rotBody()
	p.kill(false)
	p.boot()
	require.Zero(t, c.request(write(0, session, 1, 1, 3)).Status)
	p.kill(false)
	p.boot()
	c.primary(0)
	assert.Equal(t, uint64(3), p.value(1))
}

// A torn record stays in the WAL after a peer has repaired its op. If the cluster then shrinks to
// this replica, the record must not end the log.
func TestASoloReplicaKeepsAnOpThatWasTornAndRepaired(t *testing.T) {
	t.Parallel()
	for _, policy := range []vsr.Policy{vsr.PolicyPersisted, vsr.PolicyReplicated} {
		c := newCluster(t, policy, 1)
		session, primary, last := c.start(), c.processes[0], c.processes[1]
		long := write(0, session, 1, 1, 2)
		long.Body = append(long.Body, bytes.Repeat([]byte{7}, 4*memdisk.SectorBytes)...)
		primary.hosts[0].Request(long)
		primary.work()
		for _, s := range c.sent {
			if s.to == last.id {
				last.hosts[0].Receive(s.message)
			}
		}
		last.tearQueued()
		c.settle()
		last.boot()
		c.ticks(100)
		require.Zero(t, c.request(write(0, session, 2, 1, 3)).Status)
		c.ticks(replica.RestTicks)
		require.Equal(t, uint64(3), last.value(1))

		c.kill(false)
		c.config = func(config *replica.Config) {
			config.Members = &members.List{
				Members: []members.Member{{Node: 1}}, Epochs: []members.Epoch{{Voters: members.Only(1)}},
			}
		}
		last.boot()
		c.ticks(100)
		assert.Equal(t, uint64(3), last.value(1), policy)
	}
}

// The control: what was flushed and rots is refused, whatever lies behind it.
func TestASoloReplicaDoesNotBootOverRot(t *testing.T) {
	t.Parallel()
	for name, offsets := range rots {
		for behind := range 2 {
			c := soloCluster(t, 1)
			session, p := c.start(), c.processes[0]
			require.Zero(t, c.request(longWrite(session, 1)).Status)
			for range behind {
				require.Zero(t, c.request(write(0, session, 2, 1, 3)).Status)
			}
			c.ticks(replica.RestTicks)
			p.rotNewest(offsets)
			p.kill(false)
			storage, err := replica.Open(p.disk, replica.Options{
				Cluster: clusterID, Incarnation: wire.Incarnation{Lo: 9}, Kernel: wire.Uint128{Lo: 1},
			})
			require.NoError(t, err)
			_, err = replica.NewHost(replica.Config{GroupConfig: replica.GroupConfig{ReplicaCount: 1}},
				storage, &counter{}, c, p)
			require.ErrorContains(t, err, "unreadable, and a solo replica has no peer", name)
			require.ErrorContains(t, err, "keep the directory, and save what is left", name)
		}
	}
}

// R14: of a batch in the middle of the log not even the indexes are left. What lies behind it has
// no place then, and nobody else has any of it.
func TestASoloReplicaDoesNotBootOverAGap(t *testing.T) {
	t.Parallel()
	c := soloCluster(t, 1)
	c.writes(c.start(), 1, 3)
	p := c.processes[0]
	p.kill(false)
	const batch = 2 * memdisk.SectorBytes
	for _, offset := range []int64{2 * batch, 3*batch - 1} {
		require.NoError(t, p.disk.FlipBits(path.Join(datadir.Log, "0000000000000001.wal"), offset, 1))
	}
	for range 2 {
		p.boots++
		storage, err := replica.Open(p.disk, p.storageOptions())
		require.NoError(t, err)
		_, err = replica.NewHost(replica.Config{GroupConfig: replica.GroupConfig{ReplicaCount: 1}},
			storage, &counter{}, c, p)
		require.ErrorContains(t, err, "batch 3 of the log: unreadable, and a solo replica has no peer")
		p.kill(false)
	}
}

// rotBody flips a bit in the middle of the newest long batch, whose index stays legible.
func (p *process) rotBody() {
	batch := p.newestLongBatch()
	require.NoError(p.c.t, p.disk.FlipBits(batch.Path, batch.Offset+batch.Bytes/2, 1))
}

// newestLongBatch is the write of the newest batch with a body of rotLong bytes.
func (p *process) newestLongBatch() (batch memdisk.Operation) {
	for _, op := range p.disk.Operations() {
		if op.Kind == memdisk.OperationWrite && op.Bytes > rotLong && op.Bytes < 4*rotLong {
			batch = op
		}
	}
	return batch
}

// Rot of the last batch looks like what a death has torn: the log ends below it,
// and what was acknowledged from there on is gone. So it is in doubt, and no vote (R15): else the
// short log would nack what it has forgotten, and one more that never had it would cut it.
func TestALogThatEndsBelowARottenPrepareIsInDoubt(t *testing.T) {
	t.Parallel()
	c, session := started(t)
	require.Zero(t, c.request(pad(write(0, session, 1, 1, 2), rotLong)).Status)
	c.ticks(20)
	p := c.processes[2]
	require.EqualValues(t, 2, p.hosts[0].Standing().Head)
	p.rotBody()
	p.kill(false)
	p.boot()
	assert.EqualValues(t, 1, p.hosts[0].Standing().Head)
	assert.True(t, p.hosts[0].Standing().Untrusted)
	c.ticks(200)
	assert.False(t, p.hosts[0].Standing().Untrusted)
	assert.EqualValues(t, 2, p.hosts[0].Standing().CommitMin)
}

// A snapshot covers the op that rotted, and the state record above the snapshot is missing.
func TestALogGoesOnBehindARottenPrepareOfACheckpoint(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	c.config = func(config *replica.Config) { config.CheckpointOps = 8 }
	session := c.start()
	p := c.processes[2]
	p.still = replica.StateQueue
	for n := 1; n <= 11; n++ {
		request := write(0, session, n, 1, uint64(n))
		if n == 1 {
			pad(request, rotLong)
		}
		require.Zero(t, c.request(request).Status)
		c.ticks(20)
	}
	require.EqualValues(t, 12, p.hosts[0].Standing().Head)
	for p.storage.Ready(replica.StateQueue) { // The host does not hear of these writes.
		must(p.storage.Work(replica.StateQueue))
	}
	require.EqualValues(t, 8, p.storage.Groups()[0].Checkpoint.Op)
	p.rotBody()
	p.kill(false)
	p.still = 0
	p.boot()
	assert.EqualValues(t, 12, p.hosts[0].Standing().Head)
	c.ticks(200)
	assert.False(t, p.hosts[0].Standing().Untrusted)
	assert.Equal(t, uint64(11), p.value(1))
}

// logFiles returns the content of the log's files, by name.
func (p *process) logFiles() map[string][]byte {
	files := make(map[string][]byte)
	for _, name := range must(p.disk.List(datadir.Log)) {
		files[name] = must(storage.ReadFile(p.disk, path.Join(datadir.Log, name)))
	}
	return files
}

// A replica whose newest state records are gone, as somebody has put back files of its log that are
// older, knows from its superblock which log view it was in. It keeps that there, takes part in no
// quorum, and comes back with the log of the others.
func TestALostStateRecordDoesNotTakeTheLogViewBack(t *testing.T) {
	t.Parallel()
	c, session := started(t)
	p := c.processes[2]
	older := p.logFiles()
	c.processes[1].hosts[0].LeaveView()
	c.ticks(1)
	require.Equal(t, wire.View(1), c.primary(0).hosts[0].Standing().LogView)
	require.Zero(t, c.request(write(0, session, 1, 1, 2)).Status)
	require.Equal(t, wire.View(1), p.storage.Groups()[0].LogView)
	p.kill(false)
	p.removeFiles(datadir.Log)
	for name, content := range older {
		f, err := p.disk.Create(path.Join(datadir.Log, name))
		require.NoError(t, err)
		_, err = f.WriteAt(content, 0)
		require.NoError(t, err)
		require.NoError(t, f.Close())
	}
	require.NoError(t, p.disk.Remove(witness.Path)) // Only the superblock may show the loss.
	p.boot()
	assert.True(t, p.hosts[0].Standing().Untrusted)
	p.hosts[0].LeaveView() // the superblock learns of a view, with the log view of an empty log
	c.ticks(300)
	assert.False(t, p.hosts[0].Standing().Untrusted)
	assert.GreaterOrEqual(t, p.storage.Groups()[0].LogView, wire.View(1))
	assert.Equal(t, uint64(2), p.value(1))
}

// A replica whose log somebody removed has lost what it acknowledged. In view 0 its superblock
// says nothing that an empty log contradicts: it would boot trusted, and disown what others
// committed with its word (R15, R16).
func TestAReplicaWhoseLogWasRemovedDoesNotBoot(t *testing.T) {
	t.Parallel()
	c, session := started(t)
	require.Zero(t, c.request(write(0, session, 1, 1, 2)).Status)
	p := c.processes[1]
	p.kill(false)
	p.removeFiles(datadir.Log)
	_, err := replica.Open(p.disk, p.storageOptions())
	require.ErrorIs(t, err, wal.ErrGone)
	require.NotContains(t, err.Error(), "\n")
}
