package diskfaults

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/diskeval"
	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/traces"
)

// trial is one case: a copy of the cluster, whose victim boots after one fault.
type trial struct {
	*cluster
	// boots has the event with which each replica of the victim has first booted, or nil.
	boots []*vsr.Event
}

// healTicks is how long a node that is ready again may take to release its damaged WAL file.
const healTicks = 50

// newTrial kills a copy of the run's cluster, and applies a fault. It returns what is left of the
// victim's disk too. before is that disk without the fault.
func (r *run) newTrial(f *fault, before diskimage.Image, seed uint64) (*trial, *diskeval.Disk) {
	t := &trial{cluster: r.killedCopy(seed), boots: make([]*vsr.Event, r.system.groups)}
	if err := f.strike(t.nodes[victim]); err != nil {
		t.fail("%w", err)
	}
	disk := r.diskOf(t.cluster)
	t.excuseLosses(f, before, disk)
	t.observer.event = func(group wire.GroupID, e *vsr.Event) {
		if t.boots[group] == nil {
			t.boots[group] = new(*e)
		}
	}
	return t, disk
}

// excuseLosses tells the validator exactly what a fault can have destroyed. A power loss excuses
// nothing in a persisted group.
func (c *cluster) excuseLosses(f *fault, before diskimage.Image, after *diskeval.Disk) {
	if f == nil {
		return
	}
	prepares := map[wire.GroupID][]string{}
	for _, lost := range diskimage.Destroyed(after.Fates) {
		named := prepares[lost.Group]
		if lost.Kind != diskimage.State {
			named = append(named, lost.Head.String())
		}
		prepares[lost.Group] = named
	}
	for _, group := range slices.Sorted(maps.Keys(prepares)) {
		if f.kind != powerLost {
			c.excuse(traces.FaultLog, group, prepares[group])
		} else if !c.system.isPersisted(group) {
			c.excuse(traces.FaultCache, group, prepares[group])
		}
	}
	for group := range wire.GroupID(c.system.groups) {
		struck := func(name string) bool {
			return isOfCheckpoint(name, group) && after.Image.Differs(before, name)
		}
		if f.kind != powerLost && slices.ContainsFunc(before.Names(), struck) {
			c.excuse(traces.FaultSnapshot, group, nil)
		}
	}
}

// isOfCheckpoint reports whether a file is a snapshot, a segment or a state file of a group.
func isOfCheckpoint(name string, group wire.GroupID) bool {
	return strings.HasPrefix(name, datadir.Snapshots(group)) ||
		strings.HasPrefix(name, datadir.Segments(group))
}

// refusal returns the error with which the victim has ended, or nil.
func (c *cluster) refusal() error { return c.nodes[victim].refusal }

// boot starts the victim, and the other nodes unless it refuses. It returns when each of its
// replicas has booted. A broker may first need its peers to learn of its partitions.
func (t *trial) boot() {
	t.nodes[victim].start()
	if t.hasBooted() {
		return
	}
	t.startPeers()
	t.await("the node runs all its groups", t.hasBooted)
}

func (t *trial) hasBooted() bool { return t.refusal() != nil || !slices.Contains(t.boots, nil) }

func (t *trial) startPeers() {
	for _, n := range t.nodes {
		if n.id != victim && n.boot == nil {
			n.start()
		}
	}
}

// distrusts reports whether a replica has booted with an untrusted log.
func (t *trial) distrusts() bool {
	untrusted := func(e *vsr.Event) bool { return e != nil && e.After.Untrusted }
	return slices.ContainsFunc(t.boots, untrusted)
}

// catchUp requires that all nodes become ready, and then hold each acknowledged write. If the
// victim has distrusted a log, its next boot must no longer do so.
func (t *trial) catchUp() {
	t.startPeers()
	t.awaitReady()
	for _, n := range t.nodes {
		t.awaitWrites(n)
	}
	if t.failed() || t.refusal() != nil || !t.distrusts() {
		return
	}
	t.pass(healTicks)
	first := slices.Clone(t.boots)
	defer func() { t.boots = first }()
	clear(t.boots)
	t.nodes[victim].kill()
	if t.boot(); t.refusal() != nil {
		t.fail("the node refuses to boot again after its repair: %w", t.refusal())
	} else if t.distrusts() {
		t.fail("the node distrusts its log again at the next boot after its repair")
	}
}

// awaitReady waits for all nodes that are up, unless the victim ends first.
func (c *cluster) awaitReady() {
	lags := func(n *node) bool { return n.boot != nil && !n.isReady() }
	c.await("all nodes are ready", func() bool {
		return c.refusal() != nil || !slices.ContainsFunc(c.nodes[:], lags)
	})
}

// runTasks runs a function in several tasks of a node, and waits for their ends.
func (c *cluster) runTasks(what string, b *boot, count int, task func() error) {
	running := count
	for range count {
		b.tasks.Spawn(func() {
			if err := task(); err != nil && !b.Stopped() {
				c.fail("before %s: %w", what, err)
			}
			running--
		})
	}
	c.await(what, func() bool { return running == 0 || c.refusal() != nil })
}

// awaitWrites waits until a node's own replicas return each acknowledged write. A read may first
// have to find a corrupt segment, which the node then repairs.
func (c *cluster) awaitWrites(n *node) {
	b := n.boot
	for group, texts := range c.acknowledged {
		if c.failed() || c.refusal() != nil {
			return
		}
		what := fmt.Sprintf("node %d returns each acknowledged write of group %d", n.id, group)
		c.runTasks(what, b, 1, func() error {
			for ; !b.Stopped(); b.Wait(b.lifetime, nil, tickTime) {
				if held, err := b.software.read(b.lifetime, wire.GroupID(group)); err == nil &&
					containsAll(held, texts) {
					break
				}
			}
			return nil
		})
	}
}

// containsAll reports whether some bytes contain each text. The texts are mostly in their order.
func containsAll(held []byte, texts []string) bool {
	rest := held
	for _, text := range texts {
		if i := bytes.Index(rest, []byte(text)); i >= 0 {
			rest = rest[i:]
		} else if !bytes.Contains(held, []byte(text)) {
			return false
		}
	}
	return true
}
