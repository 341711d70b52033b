package broker

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

func TestAPurgeOfTheMetadataBecomesAnOpOfThePartition(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	require.Zero(t, c.do(protocol.OperationPurgeTopic, topic))
	w.pass(100)
	for _, p := range w.processes {
		assert.Zero(t, p.messages(), "process %d", p.id)
	}
}

// R17: a boot begins below the creation, and the partition's records are not rubbish meanwhile.
func TestAGroupThatTheMetadataIsYetToCreateIsKept(t *testing.T) {
	t.Parallel()
	w, _ := withTopic(t)
	p := w.processes[2]
	p.boot()
	require.NoError(t, p.applyChanges(t.Context()))
	require.Nil(t, p.Group(firstPartition))
	require.Equal(t, []wire.GroupID{firstPartition}, p.storage.Unclaimed())
	w.pass(200)
	assert.Equal(t, 1, p.messages())
}

// The metadata executes creation and removal at once, so that no change tells of the group.
func TestWhatIsLeftOfARemovedGroupIsGivenUpAfterABoot(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	require.Zero(t, c.do(protocol.OperationDeleteTopic, topic))
	w.pass(60)
	p := w.processes[2]
	require.Nil(t, p.Group(firstPartition))
	p.boot()
	require.Equal(t, []wire.GroupID{firstPartition}, p.storage.Unclaimed())
	w.pass(200)
	assert.Empty(t, p.storage.Unclaimed())
}

// R15: damage says nothing of a group that began after it. Its doubt, beside a replica that has
// lost its disk, would stop the group.
func TestAGroupIsNotInDoubtOfDamageFromBeforeItsCreation(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	c, p := w.processes[0].connect(), w.processes[2]
	w.pass(50)
	const file = datadir.Log + "/0000000000000001.wal"
	sectors := (len(bytes.TrimRight(p.disk.Contents(file, false), "\x00"))-1)/wal.SectorBytes + 1
	require.NoError(t, p.disk.FlipBits(file, int64(sectors*wal.SectorBytes), 1))
	p.boot()
	require.True(t, p.meta.group.Host().Doubts())
	c.createTopic()
	w.pass(200)
	p.boot()
	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool { return m.GroupID() == firstPartition }
	w.pass(200)
	assert.False(t, p.Group(firstPartition).Host().Doubts())
}
