package replicatetest

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/storage/memdisk"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/virtual"
)

// links has a value for each sender and receiver.
type links [vsr.ReplicaCountMax][vsr.ReplicaCountMax]bool

// faults has the rates that the seed has chosen, and the state of the network. The zero value has
// no faults.
type faults struct {
	// intervalTicks is the mean time between two faults. None begins before quietUntil.
	intervalTicks, quietUntil int
	// lossPercent of the messages are lost, and slowPercent of the messages and disk jobs are slow.
	lossPercent, slowPercent int
	// breaksConnections reports that a node notices a cut link at once.
	breaksConnections bool
	cut               links
}

func drawFaults(r virtual.Random) faults {
	return faults{
		intervalTicks: r.Pick(40, 80, 160), lossPercent: r.Pick(0, 0, 1, 5),
		slowPercent: r.Pick(0, 1, 5), breaksConnections: r.Chance(1, 2),
	}
}

func (s *simulation) messageTicks() int {
	if s.random.Chance(s.faults.slowPercent, 100) {
		return s.random.Skewed(50)
	}
	return 1
}

// diskTicks lets commands run between a Freeze and the writing of its snapshot.
func (s *simulation) diskTicks(queue replica.Lane) int {
	if queue == replica.LaneData || s.random.Chance(s.faults.slowPercent, 100) {
		return s.random.Skewed(16)
	}
	return 1
}

// injectFault is called at each tick of the first phase.
func (s *simulation) injectFault() {
	r := s.random
	if s.schedule.Now < s.faults.quietUntil || !r.Chance(1, s.faults.intervalTicks) {
		return
	}
	n := s.pickVictim()
	switch r.IntN(12) {
	case 0:
		n.crash(r.Chance(1, 2))
	case 1:
		n.boot.crashInDiskOperation()
	case 2:
		if r.Chance(1, 2) {
			for _, n := range s.nodes {
				n.crash(true)
			}
		}
	case 3:
		n.boot.shutDown()
	case 4:
		s.counts.pauses++
		n.boot.pausedUntil = s.schedule.Now + r.Skewed(300)
	case 5, 6:
		s.partition(n)
	case 7:
		s.loseDisk(n)
	case 8:
		s.isolateOnlyCopy()
	default:
		s.faults.cut = links{}
	}
}

// pickVictim prefers the primary.
func (s *simulation) pickVictim() *node {
	n := s.pickNode()
	if primary := n.boot.engine.Status().Primary; primary >= 0 && s.random.Chance(1, 3) {
		return s.nodes[primary]
	}
	return n
}

// crashInDiskOperation lets the process die at one of its next disk operations. A write may tear.
func (b *boot) crashInDiskOperation() {
	if b.over {
		return
	}
	r := b.sim.random
	left := r.IntN(8)
	fault := memdisk.Fault{
		Err: errCrashed, After: r.Chance(1, 2), Bytes: memdisk.SectorBytes * r.IntN(4),
	}
	b.disk.Inject(func(memdisk.Operation) *memdisk.Fault {
		left--
		switch {
		case b.doomed:
			return &memdisk.Fault{Err: errCrashed}
		case left >= 0:
			return nil
		}
		b.doomed = true
		return &fault
	})
}

// shutDown lets a node hand over the primary's role before it stops.
func (b *boot) shutDown() {
	b.engine.Runtime().Leave()
	b.sim.schedule.After(b.sim.random.Between(5, 30), func() {
		if !b.over {
			b.crash(false)
		}
	})
}

// partition replaces the cut links. It separates a node, and of five nodes often a second one, from
// the others. Some partitions cut only one direction, or only some of those links.
func (s *simulation) partition(n *node) {
	s.counts.partitions++
	minority := []*node{n}
	if len(s.nodes) > 3 {
		minority = append(minority, s.pickNode())
	}
	kind := s.random.IntN(6)
	deaf, mute, partial := kind != 0, kind != 1, kind == 2
	s.faults.cut = links{}
	for _, inside := range minority {
		for _, outside := range s.nodes {
			if !slices.Contains(minority, outside) && (!partial || s.random.Chance(1, 2)) {
				s.faults.cut[outside.id][inside.id], s.faults.cut[inside.id][outside.id] = deaf, mute
			}
		}
	}
}

// loseDisk replaces a node's disk, unless another one is still being replaced.
func (s *simulation) loseDisk(n *node) {
	if slices.ContainsFunc(s.nodes, func(other *node) bool { return other.replaced }) {
		return
	}
	s.counts.lostDisks++
	n.crash(false)
	n.format(!s.app.lostDiskIsNew)
	n.replaced = true
}

// isolateOnlyCopy aims at the hardest case of a lost disk, which independent faults rarely reach.
// One backup lags. Another one loses its disk, and the primary is cut off. With three nodes, only
// the primary then has the last committed ops.
func (s *simulation) isolateOnlyCopy() {
	primary := s.pickNode().boot.engine.Status().Primary
	if primary < 0 {
		return
	}
	backups := slices.Delete(slices.Clone(s.nodes), primary, primary+1)
	s.random.Shuffle(len(backups), func(i, j int) { backups[i], backups[j] = backups[j], backups[i] })
	lag := s.random.Between(10, 60)
	s.faults.quietUntil = s.schedule.Now + lag + 250
	s.partition(backups[0])
	s.schedule.After(lag, func() {
		if s.schedule.Now < faultTicks {
			s.loseDisk(backups[1])
			s.partition(s.nodes[primary])
		}
	})
}

// heal ends all faults. Nodes that are down or paused come back by themselves.
func (s *simulation) heal() {
	s.faults = faults{}
	for _, n := range s.nodes {
		if n.disk != nil {
			n.disk.Inject(nil)
		}
	}
}
