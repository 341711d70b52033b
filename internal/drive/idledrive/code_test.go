package idledrive

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/models/idle"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// These tests run three production nodes. Node 0 leads, and node 1 is the module's backup. The
// network cuts node 1 off now and then, loses its messages, and repeats old reports and grants.
//
// Each commit, report, grant, sleep and change of a verdict must be a step of the model. The code
// differs in two ways that only keep replicas awake for longer: any input wakes a replica, and a
// backup catches up op by op. The model's state follows the code in both.

const primary, backup wire.ReplicaID = 0, 1

type packet struct {
	from, to wire.ReplicaID
	message  wire.Message
}

// comparison is one run of the nodes beside the model.
type comparison struct {
	t      *testing.T
	random *rand.Rand
	config idle.Config
	state  idle.State
	nodes  [3]*node
	// inFlight arrives at the next tick. old has all reports and grants so far.
	inFlight, old []packet
	// isCut is set while the backup's node has no link, and isLossy while it loses the messages of
	// the watched group.
	isCut, isLossy bool
	requests       uint64
	// alter is a negative control. It changes a message that is repeated.
	alter func(*comparison, *wire.Commit)
	taken map[idle.ActionKind]int
	// difference is the first step that the model does not allow.
	difference string
}

func newComparison(t *testing.T, seed uint64, taken map[idle.ActionKind]int) *comparison {
	t.Helper()
	c := &comparison{
		t: t, config: idle.Config{MaxOp: 7}, taken: taken,
		random: rand.New(rand.NewPCG(seed, 0)), //nolint:forbidigo // The seed determines the run.
	}
	for id := range wire.ReplicaID(len(c.nodes)) {
		c.nodes[id] = newNode(t, id, func(to wire.ReplicaID, m wire.Message) {
			c.send(packet{id, to, m})
		})
	}
	return c
}

func (c *comparison) take(k idle.ActionKind) {
	before := c.state
	c.taken[k]++
	if !c.config.Step(&c.state, k) {
		c.difference = cmp.Or(c.difference, fmt.Sprintf("%s is not enabled in %+v", k, before))
	}
}

func (c *comparison) send(p packet) {
	c.inFlight = append(c.inFlight, p)
	m, is := p.message.(*wire.Commit)
	if !is || m.Kind != wire.CommitIdle || p.from+p.to != primary+backup {
		return
	}
	c.old = append(c.old, p)
	c.followProgress()
	if p.from == backup {
		c.state.BackupAsleep = false
		c.take(idle.Report)
		assert.Equal(c.t, wire.Op(c.state.Executed), m.Commit)
	} else {
		c.take(idle.Grant)
		assert.Equal(c.t, wire.Op(c.state.Commit), m.Commit)
	}
}

func (c *comparison) followProgress() {
	for wire.Op(c.state.Commit) < c.nodes[primary].host().Standing().CommitMin {
		c.take(idle.Commit)
	}
	c.state.Executed = uint8(c.nodes[backup].host().Standing().CommitMin)
}

// followSchedule is called when a node's schedule has reviewed its groups.
func (c *comparison) followSchedule(id wire.ReplicaID) {
	c.followProgress()
	peer, judge, sleep := backup, idle.JudgeBackup, idle.PrimarySleep
	suspects, asleep := &c.state.BackupSuspect, &c.state.PrimaryAsleep
	if id == backup {
		peer, judge, sleep = primary, idle.JudgePrimary, idle.BackupSleep
		suspects, asleep = &c.state.PrimarySuspect, &c.state.BackupAsleep
	}
	if *suspects == c.nodes[id].runtime.Reaches(peer) {
		c.take(judge)
	}
	if !c.nodes[id].isAsleep() {
		*asleep = false
	} else if !*asleep {
		c.take(sleep)
	}
}

func (c *comparison) deliver(p packet) {
	meetsBackup := p.from == backup || p.to == backup
	if meetsBackup && (c.isCut || c.isLossy && p.message.GroupID() == watched && c.oneIn(2)) {
		return
	}
	c.nodes[p.to].runtime.Receive(p.from, p.message)
}

func (c *comparison) oneIn(n int) bool { return c.random.IntN(n) == 0 }

// disturb draws what happens before a tick.
func (c *comparison) disturb() {
	c.isCut, c.isLossy = c.isCut != c.oneIn(300), c.isLossy != c.oneIn(200)
	if int(c.requests) < c.config.MaxOp && c.oneIn(300) {
		c.requests++
		c.nodes[primary].host().Request(&wire.Request{
			Cluster: wire.ClusterIDOf("c"), Group: watched, Client: wire.ClientID{Lo: c.requests},
			Operation: wire.OperationRegister,
		})
	}
	if len(c.old) > 0 && c.oneIn(30) { // It has waited in a buffer, so it passes a cut too.
		p := c.old[c.random.IntN(len(c.old))]
		m := *p.message.(*wire.Commit)
		if c.alter != nil {
			c.alter(c, &m)
		}
		c.nodes[p.to].runtime.Receive(p.from, &m)
	}
}

// run returns the first difference between the nodes and the model, or "".
func (c *comparison) run() string {
	for range 2500 {
		c.disturb()
		arriving := c.inFlight
		c.inFlight = nil
		for _, p := range arriving {
			c.deliver(p)
		}
		for id, n := range c.nodes {
			n.ticks++
			due := n.schedule.Due()
			if wire.ReplicaID(id) <= backup {
				c.followSchedule(wire.ReplicaID(id))
			}
			for _, g := range due {
				g.Tick()
			}
			n.work(c.t)
		}
		if c.difference != "" || c.nodes[primary].host().Standing().View > 0 {
			break // The module has one view.
		}
	}
	return c.difference
}

func TestTheNodesTakeOnlyStepsOfTheModel(t *testing.T) {
	t.Parallel()
	seeds, taken := longtest.Size[uint64](100, 5), map[idle.ActionKind]int{}
	for seed := range seeds {
		assert.Empty(t, newComparison(t, seed, taken).run(), "seed %d", seed)
	}
	t.Log(taken)
	for _, k := range idle.ActionNames.All() {
		if k != idle.Heartbeat {
			assert.Greater(t, taken[k], int(seeds), "the nodes seldom take %s", k)
		}
	}
}

// The negative control: the primary takes an old report for a current one.
func TestAGrantForAnOldReportIsNoStepOfTheModel(t *testing.T) {
	t.Parallel()
	difference := ""
	for seed := uint64(0); seed < 20 && difference == ""; seed++ {
		c := newComparison(t, seed, map[idle.ActionKind]int{})
		c.alter = func(c *comparison, m *wire.Commit) {
			if m.Replica == backup {
				m.Commit = wire.Op(c.state.Commit)
			}
		}
		difference = c.run()
	}
	assert.Contains(t, difference, "Grant is not enabled")
}
