package replicatetest

import (
	"context"
	"io"
	"slices"

	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
)

// stuckTicksMax is the longest time for which a machine hangs. A node gives up the primary's role
// once its machine has hung for 300 ticks.
const stuckTicksMax = 500

// backupTicks is the mean time between two backups of the state. It is also the timeout of each, so
// that backups do not pile up. Backups are needed to test the Snapshot of a machine on disk, which
// takes few other snapshots.
const backupTicks = 100

// checkpointTicks is the same for the calls of Checkpoint. They are rarer, because each shortens
// the log that a restart replays.
const checkpointTicks = 400

// faults has the rates that the seed has chosen. The zero value has no faults.
type faults struct {
	network testbed.NetworkRates
	// rate is how often each kind of fault hits a node, per testbed.RateTicks.
	rate int
	// slowPercent of the disk jobs and of the commands are slow.
	slowPercent int
	// quietUntil is the tick before which injectFaults begins no fault, so that none disturbs the
	// scenario of isolateOnlyCopy.
	quietUntil int
}

// buildCluster lets the seed choose the hardware and the rates of its faults.
func (s *simulation) buildCluster() {
	r := testbed.Random{Random: s.random, Whether: s.random.Rand}
	rate, slow := r.Pick(6, 12, 24), r.Pick(0, 1, 5)
	s.faults = faults{rate: rate, slowPercent: slow, network: testbed.NetworkRates{
		Lose: r.Pick(0, 0, 10, 50), Duplicate: r.Pick(0, 10), Delay: 5 * slow,
		Partition: 3 * rate, Clog: rate, Filter: rate,
	}}
	s.cluster = testbed.New(testbed.Config{
		Schedule: &s.schedule, Rates: &s.faults.network, Injector: s,
		Links: r, Packets: r, Faults: r, Disks: r,
		Shape: &testbed.Shape{
			PacketMin: 1, LinkCapacity: 256, ClogTicks: 100, RestartTicks: 300,
			Mode:      testbed.PartitionMode(r.Between(1, int(testbed.ModeIsolate))),
			Symmetric: r.Chance(2, 3), PartitionTicks: 80, Unpartition: 1,
			KeepaliveTicks: r.Pick(0, faultTicks),
		},
	})
}

// Inject implements testbed.Injector.
func (s *simulation) Inject(r testbed.Random, kind string, _ testbed.Site, rate, outOf int) bool {
	hit := r.Chance(rate, outOf)
	if hit {
		s.Count(kind)
	}
	return hit
}

// Count implements testbed.Injector.
func (s *simulation) Count(kind string) {
	switch kind {
	case "killed":
		s.counts.crashes++
	case "power_lost":
		s.counts.crashes++
		s.counts.powerLosses++
	case "partition":
		s.counts.partitions++
	case "pause":
		s.counts.pauses++
	}
}

// Healed implements testbed.Injector.
func (s *simulation) Healed() bool { return s.faults == faults{} }

// diskTicks returns how long a job of an I/O queue takes.
func (s *simulation) diskTicks(queue replica.Queue) int {
	if queue == replica.SegmentQueue || s.random.Chance(s.faults.slowPercent, 100) {
		return s.random.Skewed(16)
	}
	return 1
}

// stand blocks the calling task for some ticks, such as within a call of the node's machine. It
// does nothing while the node is still starting.
func (b *boot) stand(ticks int) {
	if s := b.sim; b.lifetime != nil && ticks > 0 {
		s.tasks.Wait(b.lifetime, nil, s.schedule.Now, s.schedule.Now+ticks)
	}
}

// delayCommands simulates the duration of a call that applies commands. Some such calls are slow.
func (b *boot) delayCommands(commands int) {
	s := b.sim
	b.stand(commands * b.commandTicks)
	if s.random.Chance(s.faults.slowPercent, 100) {
		b.stand(s.random.Skewed(16))
	}
	b.stand(b.stuckUntil - s.schedule.Now)
}

func (b *boot) delayState() { b.stand(b.sim.random.Skewed(16)) }

// failsSnapshot reports whether the writer of a snapshot fails. It never fails while the node is
// starting, because the node could not try again then.
func (b *boot) failsSnapshot() bool {
	fails := b.lifetime != nil && !b.sim.Healed() && b.sim.random.Chance(1, 16)
	if fails {
		b.sim.counts.failedCalls++
	}
	return fails
}

// failStorage usually returns nil. With a small probability it returns an error of the machine's
// own disk, which stops the node. b.doomed then marks the process as dead.
func (b *boot) failStorage() error {
	if !b.sim.random.Chance(b.sim.faults.rate/3, testbed.RateTicks) {
		return nil
	}
	b.sim.counts.failedCalls++
	b.doomed = true
	return errInjected
}

// injectFaults is called at each tick of the phase with faults.
func (s *simulation) injectFaults() {
	const diskOperations = 8
	if s.schedule.Now < s.faults.quietUntil {
		return
	}
	if s.random.Chance(1, backupTicks) {
		s.pickNode().boot.backUp()
	}
	if s.random.Chance(1, checkpointTicks) {
		s.pickNode().boot.checkpoint()
	}
	n, rate := s.pickFaultyNode(), s.faults.rate
	s.cluster.Network.ChangeLinks()
	s.cluster.InjectCrashOfAll(0, rate/2)
	n.InjectCrash(rate/2, rate/2)
	n.InjectPause(rate)
	due := func() bool { return s.random.Chance(rate, testbed.RateTicks) }
	switch {
	case due() && n.Up:
		// Kill the process at one of its next diskOperations operations on the disk.
		n.FailOperation(true, diskOperations, &n.boot.doomed)
	case due():
		n.boot.shutDown()
	case due():
		s.loseDisk(n)
	case due():
		s.isolateOnlyCopy()
	case due() && n.Up:
		s.counts.stuck++
		n.boot.stuckUntil = s.schedule.Now + s.random.Between(100, stuckTicksMax)
	}
}

// pickFaultyNode picks the node for the next fault, with a bias towards the primary.
func (s *simulation) pickFaultyNode() *node {
	n := s.pickNode()
	primary := n.boot.engine.Status().Primary
	if primary >= 0 && !s.computers[primary].Vacant && s.random.Chance(1, 3) {
		return s.computers[primary]
	}
	return n
}

// backUp starts a backup, whose bytes it discards. That takes a snapshot at an arbitrary op, so
// that the snapshot overlaps with commands, reads and checkpoints.
func (b *boot) backUp() {
	if !b.running() {
		return
	}
	b.sim.spawn(func() {
		ctx, cancel := context.WithTimeout(b.lifetime, backupTicks*tick)
		defer cancel()
		_, _ = b.engine.Backup(ctx, io.Discard) // A fault may hit it. The machine checks the bytes.
	})
}

// checkpoint starts a checkpoint on demand, at an op at which the peers take none.
func (b *boot) checkpoint() {
	if !b.running() {
		return
	}
	b.sim.spawn(func() {
		ctx, cancel := context.WithTimeout(b.lifetime, checkpointTicks*tick)
		defer cancel()
		_ = b.engine.Checkpoint(ctx) // A fault may hit it. A later boot checks the snapshot.
	})
}

// shutDown lets a node hand over the primary's role before it stops.
func (b *boot) shutDown() {
	b.engine.Runtime().Leave()
	b.sim.cluster.After(b.sim.random.Between(5, 30), func() {
		if !b.over() {
			b.Crash(false)
		}
	})
}

// loseDisk replaces a member's disk, unless another disk is still being replaced. It does nothing
// in a run that may have fewer than three voters, because such a cluster does not survive a lost
// disk.
func (s *simulation) loseDisk(n *node) {
	list := s.operator.ListFor(&n.Node)
	replacing := slices.ContainsFunc(s.nodes, func(other *node) bool { return other.replaced })
	if replacing || list == nil || s.votersMin < 3 {
		return
	}
	s.counts.lostDisks++
	n.Crash(false)
	if s.app.lostDiskIsNew {
		n.format()
	} else {
		n.join(list)
	}
	n.replaced = true
}

// isolateOnlyCopy stages the hardest case of a lost disk, which independent faults rarely reach. It
// first cuts off one backup replica, which then lags. Then a second backup replica loses its disk,
// and the primary is cut off. With three nodes, only the primary then has the last committed ops.
func (s *simulation) isolateOnlyCopy() {
	const isolatedTicks = 250
	primary := s.pickNode().boot.engine.Status().Primary
	backups := slices.DeleteFunc(s.voters(), func(n *node) bool { return n.ID == primary })
	if primary < 0 || len(backups) < 2 {
		return
	}
	s.random.Shuffle(len(backups), func(i, j int) { backups[i], backups[j] = backups[j], backups[i] })
	lag := s.random.Between(10, 60)
	s.faults.quietUntil = s.schedule.Now + lag + isolatedTicks
	s.cluster.Network.Isolate(backups[0].ID, lag)
	s.cluster.After(lag, func() {
		if !s.Healed() {
			s.loseDisk(backups[1])
			s.cluster.Network.Isolate(primary, isolatedTicks)
		}
	})
}

// heal ends all faults. Nodes that are down or paused come back by themselves.
func (s *simulation) heal() {
	s.faults = faults{}
	s.cluster.Network.Heal()
	for _, n := range s.nodes {
		if n.Disk != nil {
			n.Disk.Inject(nil)
		}
	}
}
