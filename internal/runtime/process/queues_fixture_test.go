package process

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/disktest"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// inTime bounds the waits of these tests. Only failures reach it.
const inTime = time.Minute

// take receives from a channel, and fails the test if that takes too long.
func take[T any](t *testing.T, from <-chan T, what string) (value T) {
	t.Helper()
	select {
	case value = <-from:
	case <-time.After(inTime):
		require.FailNow(t, "timed out", what)
	}
	return value
}

// fixture is a process without sockets. It has no ticks, because a tick would make a worker
// serve an I/O queue that was forgotten, and hide that bug.
type fixture struct {
	*Process
	memory *memdisk.Disk
	disk   *disktest.Gated
}

var testCluster = wire.ClusterIDOf("test")

func storageOptions(incarnation uint64) replica.Options {
	return replica.Options{
		Cluster: testCluster, Incarnation: wire.Incarnation{Lo: incarnation},
		Log: wal.Config{FileBytes: 16 << 20},
	}
}

// walConfig is the configuration with which a test opens the WAL again.
func walConfig(incarnation uint64) wal.Config {
	c := wal.DefaultConfig(datadir.Log)
	c.FileBytes, c.Incarnation = 16<<20, wire.Uint128{Lo: incarnation}
	return c
}

// newFixture opens a storage. Nothing runs until the test calls startShards.
func newFixture(t *testing.T, shards int) *fixture {
	t.Helper()
	b := &fixture{Process: &Process{}, memory: memdisk.New(1)}
	b.disk = disktest.NewGated(b.memory)
	require.NoError(t, replica.Format(b.disk, testCluster))
	var err error
	b.storage, err = replica.Open(b.disk, storageOptions(1))
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	b.stop = stop
	b.work, b.ctx = errgroup.WithContext(ctx)
	for range shards {
		b.shards = append(b.shards, newShard(time.Hour))
	}
	return b
}

// end stops the workers, and requires that none has failed.
func (b *fixture) end(t *testing.T) {
	t.Helper()
	b.stop()
	require.NoError(t, b.work.Wait())
}

// appending has groups without hosts.
type appending struct {
	*fixture
	appenders []*replica.Appender
	ops       []wire.Op
}

func newAppending(t *testing.T, shards, groups int) *appending {
	t.Helper()
	b := &appending{fixture: newFixture(t, shards), ops: make([]wire.Op, groups)}
	for g := range groups {
		a, err := b.storage.NewAppender(replica.GroupConfig{
			Group: wire.GroupID(g), ReplicaCount: 1, Fresh: true,
		})
		require.NoError(t, err)
		b.appenders = append(b.appenders, a)
	}
	b.startShards()
	return b
}

// append appends a group's next prepare in its event loop.
func (b *appending) append(t *testing.T, g int) {
	t.Helper()
	assert.NoError(t, b.ShardOf(wire.GroupID(g)).Do(b.ctx, func() { b.ask(g) }))
}

// ask appends a group's next prepare.
func (b *appending) ask(g int) {
	b.ops[g]++
	p := &wire.Prepare{Header: wire.PrepareHeader{
		Group: wire.GroupID(g), Op: b.ops[g], Operation: wire.OperationRegister,
	}, Body: []byte("body")}
	p.Seal()
	b.appenders[g].Append(p)
}

// hosting has groups of one replica, with hosts.
type hosting struct {
	*fixture
	hosted []*hostedGroup
	// heard has, for each shard, the ops whose completions its hosts got. The shard's lock guards it.
	heard [][]loggedOp
}

// loggedOp is a prepare in the log.
type loggedOp struct {
	group wire.GroupID
	id    wire.PrepareID
}

// hostedGroup is a group with the replies to its clients.
type hostedGroup struct {
	id      wire.GroupID
	shard   *Shard
	host    *replica.Host
	replies chan *wire.Reply
	clients uint64 // The shard's lock guards it.
}

// Send implements replica.Network. The group has no other replica.
func (*hostedGroup) Send(wire.GroupID, wire.ReplicaID, wire.Message) {}

// Reply implements replica.Network.
func (g *hostedGroup) Reply(m *wire.Reply) { g.replies <- m }

func (*hostedGroup) HasBacklog(wire.ReplicaID) bool { return false }

// newHosting boots a host for each group.
func newHosting(
	t *testing.T, shards, groups, checkpointOps int,
	machine func(g wire.GroupID, disk storage.Disk) statemachine.Machine,
) *hosting {
	t.Helper()
	b := &hosting{fixture: newFixture(t, shards), heard: make([][]loggedOp, shards)}
	for id := range wire.GroupID(groups) {
		g := &hostedGroup{id: id, shard: b.ShardOf(id), replies: make(chan *wire.Reply, inboxEvents)}
		var err error
		g.host, err = replica.NewHost(replica.Config{
			GroupConfig:   replica.GroupConfig{Group: id, ReplicaCount: 1, Fresh: true},
			CheckpointOps: checkpointOps,
			OnEvent: func(e vsr.Event) {
				if e.Action == vsr.ActionClientRequest { // The primary's own prepare is stored.
					s := int(id) % shards
					b.heard[s] = append(b.heard[s], loggedOp{id, wire.PrepareID{
						Op: e.Op, Checksum: e.Checksum,
					}})
				}
			},
		}, b.storage, machine(id, b.disk), systemClock{}, g)
		require.NoError(t, err)
		g.shard.groups[id] = hosted{host: g.host}
		b.hosted = append(b.hosted, g)
	}
	b.startShards()
	return b
}

func registers(wire.GroupID, storage.Disk) statemachine.Machine {
	return statemachine.NewRegister()
}

// ask registers a new client in the group's event loop. Each Register gets an op of its own.
func (b *hosting) ask(t *testing.T, id int) {
	t.Helper()
	g := b.hosted[id]
	assert.NoError(t, g.shard.Do(b.ctx, func() {
		g.clients++
		g.host.Request(&wire.Request{
			Cluster: testCluster, Group: g.id, Client: wire.ClientID{Lo: g.clients}, Number: 1,
			Operation: wire.OperationRegister,
		})
	}))
}

// answered waits for the reply to one of the group's requests. Its op is then stored.
func (b *hosting) answered(t *testing.T, id int) {
	t.Helper()
	require.Zero(t, take(t, b.hosted[id].replies, "a reply").Status)
}
