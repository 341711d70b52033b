package testbed

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/virtual"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// certain injects every fault that has a rate.
type certain struct{}

func (certain) Inject(_ Random, _ string, _ Site, rate, _ int) bool { return rate > 0 }
func (certain) Count(string)                                        {}
func (certain) Healed() bool                                        { return false }

// recorder counts what reaches a node.
type recorder struct {
	Node
	packets, jobs int
}

func (r *recorder) Restart()                  { r.Up = true }
func (*recorder) Stop()                       {}
func (*recorder) MayLosePower() bool          { return true }
func (r *recorder) Receive(*Packet)           { r.packets++ }
func (r *recorder) Work(replica.Queue)        { r.jobs++ }
func (*recorder) Hosts(wire.GroupID) bool     { return true }
func (*recorder) Complete(replica.Completion) {}

// newPair returns a cluster of two nodes, and the second node.
func newPair(rates NetworkRates) (*Cluster, *recorder) {
	source := rand.New(rand.NewPCG(1, 0)) //nolint:forbidigo // It is seeded.
	r := Random{Random: virtual.Random{Rand: source}}
	c := New(Config{
		Schedule: new(Schedule), Rates: &rates, Injector: certain{},
		Shape: &Shape{PacketMin: 1, LinkCapacity: 3, RestartTicks: 1, KeepaliveTicks: 5},
		Links: r, Packets: r, Faults: r, Disks: r,
	})
	var last *recorder
	for range 2 {
		last = &recorder{}
		c.Add(&last.Node, last)
		last.Up, last.Disk = true, memdisk.New(1)
	}
	return c, last
}

func (c *Cluster) pass(ticks int) {
	for range ticks {
		for _, e := range c.config.Schedule.Next() {
			c.Handle(&e)
		}
	}
}

func TestEachFaultOfTheNetworkChangesWhatArrives(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		rates         NetworkRates
		command       wire.Command
		sent, arrived int
	}{
		"no fault":                  {NetworkRates{}, wire.CommandCommit, 3, 3},
		"loss":                      {NetworkRates{Lose: 1}, wire.CommandCommit, 1, 0},
		"duplicate":                 {NetworkRates{Duplicate: 1}, wire.CommandCommit, 1, 2},
		"forwarded, so not doubled": {NetworkRates{Duplicate: 1}, wire.CommandRequest, 1, 1},
		"full link":                 {NetworkRates{}, wire.CommandCommit, 5, 3},
	} {
		c, receiver := newPair(tc.rates)
		for range tc.sent {
			c.Network.Send(Packet{To: 1, Command: tc.command})
		}
		c.pass(1)
		assert.Equal(t, tc.arrived, receiver.packets, name)
	}
}

func TestAPartitionLosesPacketsAtOnceAndIsNoticedLater(t *testing.T) {
	t.Parallel()
	c, receiver := newPair(NetworkRates{})
	c.Network.Send(Packet{To: 1})
	c.Network.Isolate(1, 10)
	c.pass(4)
	assert.Zero(t, receiver.packets)
	assert.True(t, c.Network.Connected(0, 1))
	c.pass(1)
	assert.False(t, c.Network.Connected(0, 1))
	c.Network.Heal()
	assert.True(t, c.Network.Connected(0, 1))
}

func TestAPauseHoldsWorkBackAndACrashCancelsIt(t *testing.T) {
	t.Parallel()
	c, node := newPair(NetworkRates{})
	node.PausedUntil = 10
	node.WorkAfter(1, replica.WALQueue)
	c.pass(9)
	assert.Zero(t, node.jobs)
	c.pass(3)
	assert.Equal(t, 1, node.jobs)

	node.WorkAfter(5, replica.WALQueue)
	node.Crash(true)
	assert.False(t, c.Network.Connected(0, 1))
	c.pass(5)
	assert.True(t, node.Up)
	assert.Equal(t, 1, node.jobs)
}
