package diskfaults

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/traces"
)

const (
	clusterName = "single faults"
	nodeCount   = 3
	// The clients use the node caller. The faults strike the victim, and the third node lags at times.
	caller, victim, laggard = 0, 1, 2

	tickTime = 10 * time.Millisecond
	// roundsPerTick is how many messages or pieces of disk work can follow each other in one tick.
	roundsPerTick = 4
	// patienceTicks is how long anything may take, which is two minutes.
	patienceTicks = 12_000
)

var clusterID = wire.ClusterIDOf(clusterName)

// cluster is three whole nodes in virtual time. Its network loses what is sent to a node that is
// down, and repairs if the run says so. It has no random choices, so a sweep tries the same cases
// each time.
type cluster struct {
	system *System
	nodes  [nodeCount]*node
	// now is the current tick.
	now int
	// validator judges each event of each replica by Core.
	validator *corecheck.Checker
	// acknowledged has the acknowledged writes of each group, for each client in order.
	acknowledged [][]string
	// failure is the first violation, or the first error of a node other than the victim.
	failure error
	// losesRepairs makes the network lose repaired prepares, also those that another node relays.
	losesRepairs bool
	// observer sees what the victim does.
	observer observer
}

// observer has the callbacks of a cluster. Each may be nil.
type observer struct {
	// event gets each event of the victim's replicas, after the validator.
	event func(wire.GroupID, *vsr.Event)
	// opened is called when the victim has recovered its storage, before any replica boots.
	opened func()
	// worked is called after each piece of the victim's disk work.
	worked func()
	// prepared gets each prepare that any node sends.
	prepared func(*wire.PrepareHeader)
}

// newCluster returns formatted nodes that are down.
func newCluster(system *System) (*cluster, error) {
	c := &cluster{
		system: system, validator: corecheck.New(nodeCount),
		acknowledged: make([][]string, system.groups),
	}
	for id := range c.nodes {
		c.nodes[id] = &node{cluster: c, id: id, kernel: 1}
		if err := c.nodes[id].format(); err != nil {
			return nil, fmt.Errorf("format node %d: %w", id, err)
		}
	}
	return c, nil
}

// killedCopy returns a cluster whose nodes have all just been killed. It is valid until c moves on.
// The seed decides what a power loss tears.
func (c *cluster) killedCopy(seed uint64) *cluster {
	copied := &cluster{
		system: c.system, now: c.now, validator: c.validator.Clone(), acknowledged: c.acknowledged,
	}
	copied.validator.Margin = math.MaxInt32 // Forgetting would change what the copy shares.
	for id, n := range c.nodes {
		copied.nodes[id] = &node{
			cluster: copied, id: id, disk: n.disk.Clone(seed), boots: n.boots, kernel: n.kernel,
			files: n.files,
		}
	}
	return copied
}

// end stops all nodes, and frees their disks.
func (c *cluster) end() {
	c.observer = observer{}
	for _, n := range c.nodes {
		n.kill()
		n.disk.Discard()
	}
}

func (c *cluster) fail(format string, args ...any) {
	if c.failure == nil {
		c.failure = fmt.Errorf(format, args...)
	}
}

func (c *cluster) failed() bool { return c.failure != nil }

// tick lets one tick pass.
func (c *cluster) tick() {
	c.now++
	for _, n := range c.nodes {
		n.tick()
	}
	for round, busy := 0, true; busy && round < roundsPerTick; round++ {
		busy = false
		for _, n := range c.nodes {
			busy = n.iterate() || busy
		}
	}
}

// pass lets so many ticks pass.
func (c *cluster) pass(ticks int) {
	for ; ticks > 0 && !c.failed(); ticks-- {
		c.tick()
	}
}

// await lets time pass until a condition holds. The cluster fails if it does not hold in time.
func (c *cluster) await(what string, holds func() bool) {
	for limit := c.now + patienceTicks; !c.failed() && !holds(); c.tick() {
		if c.now == limit {
			c.fail("two minutes have passed before %s", what)
		}
	}
}

// observe validates an event of a replica.
func (c *cluster) observe(id int, group wire.GroupID, e *vsr.Event) {
	if e.Action == vsr.EventRefuse {
		return
	}
	event := record.Event(id, *e)
	c.validate(group, &event)
	if id == victim && c.observer.event != nil {
		c.observer.event(group, e)
	}
}

// excuse tells the validator that a fault has struck a group of the victim, and which prepares it
// can have destroyed.
func (c *cluster) excuse(fault string, group wire.GroupID, prepares []string) {
	event := record.Fault(victim, fault)
	event.Choices = &traces.Choices{Faulty: prepares}
	c.validate(group, &event)
}

func (c *cluster) validate(group wire.GroupID, e *traces.Event) {
	if c.failed() {
		return
	}
	e.Group = strconv.FormatUint(uint64(group), 10)
	if why := c.validator.Add(e); why != "" {
		c.fail("Core does not allow %s: %s", traces.Describe(*e), why)
	}
}

// Now implements groups.Clock.
func (c *cluster) Now() uint64 { return uint64(c.now) * uint64(tickTime/time.Microsecond) }

// WithTimeout implements groups.Clock.
func (c *cluster) WithTimeout(
	ctx context.Context, limit time.Duration,
) (context.Context, context.CancelFunc) {
	return &deadline{Context: ctx, cluster: c, at: c.now + int(limit/tickTime)}, func() {}
}

// deadline is a context that ends at a tick. The tasks of a node poll its Err.
type deadline struct {
	context.Context
	cluster *cluster
	at      int
}

// Err implements context.Context.
func (d *deadline) Err() error {
	if d.cluster.now >= d.at {
		return context.DeadlineExceeded
	}
	return d.Context.Err()
}
