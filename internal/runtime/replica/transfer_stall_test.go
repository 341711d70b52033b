package replica_test

import (
	"bytes"
	"encoding/binary"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

func (p *process) HasBacklog(wire.ReplicaID) bool { return p.c.backlog }

// purge drops all messages, and sends enough further ones for a checkpoint.
func (c *partitions) purge() {
	m := c.message()
	m.Operation = partition.OperationPurge
	m.Body = binary.LittleEndian.AppendUint64(nil, uint64(c.next)) // The generation must rise.
	require.Zero(c.t, c.request(m).Status)
	c.send(25)
}

// segmentBytes is what the segments of a process take on its disk.
func (p *process) segmentBytes() (sum int64) {
	for _, name := range must(p.disk.List(datadir.Segments(1))) {
		if path.Ext(name) == ".log" {
			file := must(p.disk.Open(path.Join(datadir.Segments(1), name)))
			sum += must(file.Size())
			require.NoError(p.c.t, file.Close())
		}
	}
	return sum
}

// halfFetched returns a cluster whose process 2 has 30 messages of its own, and has fetched a part
// of the 600 that it has missed. The others log to the buffer.
func halfFetched(t *testing.T) (*partitions, *bytes.Buffer) {
	t.Helper()
	c := withMessages(t, 30)
	c.configure(func(config *replica.Config) { config.Grows = partition.Sends })
	log := c.logged()
	away := c.processes[2]
	c.kill(false)
	c.processes[0].boot()
	c.processes[1].boot()
	c.send(600)
	c.ticks(60)
	away.boot()
	c.until = func() bool { return away.hosts[1].Usage().Fetched > 200*messageBytes }
	for i := 0; i < 1000 && !c.until(); i++ {
		c.ticks(1)
	}
	require.True(t, c.until())
	c.until = nil
	return c, log
}

func (c *partitions) pinned() (sum int64) {
	for _, p := range c.processes[:2] {
		sum += p.hosts[1].Usage().Pinned
	}
	return sum
}

func dropsData(m wire.Message) bool {
	chunk, is := m.(*wire.CheckpointChunk)
	return is && !chunk.IsOffer()
}

// receiving lets time pass in which process 2 sees the bytes of chunks arrive. It then stays with
// its sender.
func (c *partitions) receiving(ticks int) {
	chunk := wire.Preview{Command: wire.CommandCheckpointChunk, Group: 1}
	for range ticks {
		for sender := range wire.ReplicaID(2) {
			c.processes[2].hosts[1].Arriving(sender, chunk)
		}
		c.ticks(1)
	}
}

const stallWarning = "a peer makes no progress"

func TestAPinEndsIfItsPeerMakesNoProgress(t *testing.T) {
	t.Parallel()
	c, log := halfFetched(t)
	c.processes[2].storage.SetSpace(replica.SpaceCritical)
	c.receiving(1000)
	require.NotContains(t, log.String(), stallWarning, "the pin holds nothing back yet")
	c.purge()
	require.Greater(t, c.pinned(), int64(600*messageBytes))
	c.receiving(500)
	assert.Zero(t, c.pinned())
	for _, p := range c.processes[:2] {
		assert.Less(t, p.segmentBytes(), int64(60*messageBytes))
	}
	assert.Regexp(t, stallWarning+".* replica=2", log.String())
}

func TestAPinOutlastsAChunkOnASlowLink(t *testing.T) {
	t.Parallel()
	for _, ticks := range []int{100, 2000, 20_000} {
		c, log := halfFetched(t)
		c.drop, c.backlog = dropsData, true
		c.purge()
		c.receiving(ticks)
		require.Positive(t, c.pinned(), "a chunk takes %d ticks", ticks)
		assert.NotContains(t, log.String(), stallWarning)

		c.processes[0].storage.SetSpace(replica.SpaceLow)
		c.processes[1].storage.SetSpace(replica.SpaceLow)
		c.receiving(1)
		assert.Zero(t, c.pinned(), "a sender without space does not wait")
		c.drop = nil
		c.ticks(3000)
		assert.Equal(t, must(c.poll(c.processes[0])), must(c.poll(c.processes[2])))
	}
}

func TestAPurgeFreesAReplicaThatHasNoRoomToCatchUp(t *testing.T) {
	t.Parallel()
	for name, restrict := range map[string]func(p *process, limit int64){
		"a disk that reports its space": func(p *process, limit int64) {
			p.storage.SetSpace(replica.SpaceAmple)
			if p.segmentBytes() >= limit {
				p.storage.SetSpace(replica.SpaceCritical)
			}
		},
		"a quota": func(p *process, limit int64) {
			isFull := p.segmentBytes() >= limit
			p.fail(storage.ErrFull, func(op memdisk.Operation) bool {
				return isFull && op.Kind == memdisk.OperationWrite && strings.HasSuffix(op.Path, ".log")
			})
		},
	} {
		for _, restarts := range []bool{false, true} {
			c, _ := halfFetched(t)
			away := c.processes[2]
			limit := away.segmentBytes()
			wait := func(ticks int) {
				for range ticks {
					restrict(away, limit)
					c.receiving(1)
				}
			}
			wait(1000)
			require.True(t, away.storage.LacksRoom(), name)
			if restarts {
				away.kill(false)
				away.disk.Inject(nil)
				away.boot()
				wait(100)
			}
			c.purge()
			c.send(600) // This is too much for a transfer in critical space.
			c.purge()
			wait(1500)
			assert.False(t, away.storage.LacksRoom(), name)
			assert.Equal(t, c.processes[0].segmentBytes(), away.segmentBytes(), name)
			assert.Equal(t, replica.Usage{Messages: away.segmentBytes()}, away.hosts[1].Usage(), name)
		}
	}
}

func TestObsoleteBytesGoBeforeTheTransferEnds(t *testing.T) {
	t.Parallel()
	for _, restarts := range []bool{false, true} {
		c, _ := halfFetched(t)
		away := c.processes[2]
		own := away.hosts[1].Usage().Messages
		if restarts {
			away.kill(false)
			away.boot()
		}
		away.storage.SetSpace(replica.SpaceCritical)
		c.purge()
		c.send(600)
		c.ticks(1500)
		assert.Zero(t, away.hosts[1].Counters().Installed)
		assert.InDelta(t, own, away.segmentBytes(), 10*messageBytes, "its own checkpoint stays")

		away.storage.SetSpace(replica.SpaceAmple)
		c.ticks(1000)
		assert.Equal(t, must(c.poll(c.processes[0])), must(c.poll(away)))
	}
}

func TestAReplicaWithoutRoomStoresNoPreparesDuringItsTransfer(t *testing.T) {
	t.Parallel()
	c, _ := halfFetched(t)
	away := c.processes[2]
	away.storage.SetSpace(replica.SpaceCritical)
	c.receiving(1000)
	require.True(t, away.storage.LacksRoom())

	away.storage.SetSpace(replica.SpaceAmple) // As after the removal of obsolete segments.
	c.drop = dropsData
	head := away.hosts[1].Standing().Head
	c.send(5)
	assert.Equal(t, head, away.hosts[1].Standing().Head)
	c.drop = nil
	c.ticks(3000)
	assert.Equal(t, c.processes[0].hosts[1].Standing().Head, away.hosts[1].Standing().CommitMin)
}
