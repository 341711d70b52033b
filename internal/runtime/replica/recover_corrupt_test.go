package replica_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// rotLong is the size of a body that is to rot.
const rotLong = 8 * memdisk.SectorBytes

// rots are where in the batch of one prepare bits flip; from its end if negative.
var rots = map[string][]int64{
	"body": {rotLong / 2}, "header": {300},
	"batch": {0, -1 - memdisk.SectorBytes}, // A sector of zeros is written behind it.
}

func (p *process) rotNewest(offsets []int64) { p.rotIn(p.newestLongBatch(), offsets) }

func (p *process) rotIn(batch memdisk.Operation, offsets []int64) {
	for _, at := range offsets {
		require.NoError(p.c.t, p.disk.FlipBits(batch.Path, batch.Offset+(batch.Bytes+at)%batch.Bytes, 1))
	}
}

// rebootedOverRot has four long requests and a write of 7 acknowledged, lets those rot that are
// chosen, and boots all processes anew.
func rebootedOverRot(
	t *testing.T, offsets []int64, chosen func(request, process int) bool,
) *cluster {
	c, session := started(t)
	for n := range 4 {
		require.Zero(t, c.request(longWrite(session, n+1)).Status)
		for i, p := range c.processes {
			if chosen(n, i) {
				p.rotNewest(offsets)
			}
		}
	}
	require.Zero(t, c.request(write(0, session, 5, 1, 7)).Status)
	c.reboot()
	return c
}

func longWrite(session wire.SessionNumber, number int) *wire.Request {
	request := write(0, session, number, 1, 2)
	request.Body = make([]byte, rotLong)
	return request
}

// hasSeven demands that all come to the last write.
func (c *cluster) hasSeven() {
	c.primary(0)
	c.ticks(400)
	for _, p := range c.processes {
		assert.EqualValues(c.t, 7, p.value(1))
	}
}

// R14: each op has two good copies. Spec mutant log_ends_below_rot.
func TestRotOfAnotherOpAtEachReplicaLosesNothing(t *testing.T) {
	t.Parallel()
	for name, offsets := range rots {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := rebootedOverRot(t, offsets, func(request, process int) bool { return request == process })
			for _, p := range c.processes {
				assert.Equal(t, name != "body", p.hosts[0].Standing().Untrusted)
				assert.EqualValues(t, 6, p.hosts[0].Standing().Head, "its log goes on behind the rot")
			}
			c.hasSeven()
		})
	}
}

// R12, R14: no copy is left, and a person has to decide.
func TestNoViewBeginsWithoutAnOpThatRottedEverywhere(t *testing.T) {
	t.Parallel()
	for name, offsets := range rots {
		c := rebootedOverRot(t, offsets, func(request, _ int) bool { return request == 1 })
		var lacks wire.Op
		for range 2000 {
			c.ticks(1)
			lacks = max(lacks, c.processes[1].hosts[0].Lacks())
		}
		assert.EqualValues(t, 3, lacks, name)
		for _, p := range c.processes {
			assert.Equal(t, vsr.StatusViewChange, p.hosts[0].Standing().Status, name)
			assert.EqualValues(t, 6, p.hosts[0].Standing().Head, name)
		}
	}
}

// rottenInOneBatch lets four ops share a batch, so that none of them says that another is
// committed. After so many ticks another of them rots at each process.
func rottenInOneBatch(t *testing.T, ticks int) *cluster {
	c := newCluster(t, vsr.PolicyPersisted, 1)
	session, primary := c.start(), c.primary(0).hosts[0]
	for n := range c.processes {
		primary.Request(longWrite(session, n+1))
	}
	primary.Request(write(0, session, 4, 1, 7))
	c.ticks(ticks)
	for i, p := range c.processes {
		p.rotNewest([]int64{rotLong/2 + int64(i)*rotLong})
	}
	return c
}

// R14: a later batch says that the last one with prepares was flushed.
func TestRotInTheLastPreparesOfLogsThatHaveRestedLosesNothing(t *testing.T) {
	t.Parallel()
	c := rottenInOneBatch(t, replica.RestTicks+2)
	c.reboot()
	for _, p := range c.processes {
		assert.Equal(t, 1, p.hosts[0].Standing().Doubtful)
	}
	c.hasSeven()
}

// R12, R14: nothing says that the last batch was flushed, nor that any of its ops is committed.
// Spec mutant detached_ignored.
func TestLogsThatAllEndBelowTheirRotArePutTogether(t *testing.T) {
	t.Parallel()
	for name, boots := range map[string]int{"at once": 1, "after another boot": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := rottenInOneBatch(t, 2)
			for range boots {
				c.reboot()
				for i, p := range c.processes {
					assert.EqualValues(t, 1+i, p.hosts[0].Standing().Head)
				}
				c.ticks(2)
			}
			c.hasSeven()
		})
	}
}

// R12, R14: the two that were in view 1 lose its state record, and keep its prepares.
func TestNoViewBeginsBelowWhatDetachedPreparesCallCommitted(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	session, holders := c.start(), c.processes[1:]
	c.ticks(replica.RestTicks + 30)
	c.processes[0].kill(false)
	before := []int{len(holders[0].disk.Operations()), len(holders[1].disk.Operations())}
	c.primary(0)
	c.writes(session, 1, 3)
	for i, p := range holders {
		p.rotIn(p.logWrites(before[i])[0], rots["batch"])
	}
	c.reboot()
	c.ticks(1500)
	refused := uint64(0)
	for _, p := range c.processes {
		assert.NotEqual(t, vsr.StatusNormal, p.hosts[0].Standing().Status)
		refused += p.hosts[0].Refused(vsr.RefuseDivergence)
	}
	assert.Positive(t, refused)
}

// R11, R13: all logs have a hole of more windows than a view change has ticks.
func TestANewPrimaryClosesALongHoleInTime(t *testing.T) {
	t.Parallel()
	const ticks, ops = 30, 40 * vsr.RepairWindow
	c := newCluster(t, vsr.PolicyPersisted, 1)
	c.options = func(o *replica.Options) { o.Log.FileBytes = 4 << 20 }
	c.config = func(config *replica.Config) { config.Timers.ViewChangeStatusTicks = ticks }
	session := c.start()
	for n := range ops {
		c.request(write(0, session, n+1, 1, 2))
	}
	for i, p := range c.processes {
		c.request(longWrite(session, ops+1+i))
		p.rotNewest(rots["header"])
	}
	c.request(write(0, session, ops+4, 1, 7))
	c.reboot()
	c.hasSeven()
}

// R16: the state record with which it has rejoined rots, and its vote is needed.
func TestAReplicaThatHasRejoinedIsNotWipedAgainByRot(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	session, p := c.start(), c.processes[2]
	c.reboot()
	c.primary(0)
	p.replaceDisk(9)
	p.boot()
	booted := len(p.disk.Operations())
	c.ticks(200)
	state := p.logWrites(booted)[0]
	c.request(longWrite(session, 1))
	c.processes[1].rotNewest(rots["header"])
	c.request(write(0, session, 2, 1, 7))
	p.rotIn(state, rots["batch"])
	c.reboot()
	require.Zero(t, p.hosts[0].Standing().LogView)
	assert.False(t, p.hosts[0].Wiped())
	c.hasSeven()
}
