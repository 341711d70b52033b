package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/faultplan"
)

// Season is the profile of a run: a combination of settings that independent random choices would
// almost never produce.
type Season string

// The profiles.
const (
	// SeasonStorm has faults so often that a group is without a primary half of the time.
	SeasonStorm Season = "storm"
	// SeasonRush has a fast network, the most clients, and time between its faults. The faults then
	// meet full batches, large checkpoints and replicas that are far behind.
	SeasonRush Season = "rush"
	// SeasonCramped has many groups in a WAL with few files or a small index. Most of the groups
	// become idle (R17).
	SeasonCramped Season = "cramped"
	// SeasonScattered corrupts the logs of all processes, each at different ops (R12, R14).
	SeasonScattered Season = "scattered"
	// SeasonFlooded has large ops that fill a small WAL. It has no crashes, because a restart would
	// hide that a replica is stuck waiting for space (R17).
	SeasonFlooded Season = "flooded"
	// profileCrowded has so many busy groups that an event loop gives them their ticks in batches,
	// and that they take turns at checkpoints, moves and fetches.
	profileCrowded Season = "crowded"
)

var profiles = []Season{
	SeasonStorm, SeasonRush, SeasonCramped, SeasonScattered, SeasonFlooded,
	profileCrowded,
}

// String returns the name.
func (s Season) String() string { return string(s) }

// profileOf draws the profile of a run. A rush and a crowded run each take as long as several
// storms, so they are the rarest.
//
// Options that set groups, clients or faults select a storm, unless they name a profile or a fault
// that needs one.
func profileOf(o *Options, random random) Season {
	switch drawn := random.IntN(32); {
	case o.Calm:
	case o.Season != "":
		return o.Season
	case slices.Contains(o.Only, rotScattered):
		return SeasonScattered
	case o.Groups != 0 || o.Clients != 0 || len(o.Only) > 0 || o.Workload == workloadPlanes:
	case drawn == 0:
		return SeasonRush
	case drawn == 1:
		return SeasonFlooded
	case drawn == 2:
		return profileCrowded
	case drawn < 7:
		return SeasonCramped
	case drawn < 11 && o.Replicas != 1:
		return SeasonScattered
	}
	return SeasonStorm
}

// rush sets up the largest number of clients, with limits that let them share ops.
func (p *plan) rush() {
	p.growClients(clientsMax)
	s := &p.shape
	s.keys, s.reads = clientsMax, min(s.reads, 1)
	s.logFileBytes, s.chunkBytes = 256<<10, 64<<10
	s.checkpointOps, s.stateEvery = 16*s.checkpointOps, 64
	p.limits = vsr.Limits{Pipeline: 8, BatchRequests: clientsMax, Queue: clientsMax}
}

// crowd gives each of many groups one client, whose pauses are too short for the group to sleep.
func (p *plan) crowd() {
	s := &p.shape
	s.clients, s.thinkTicks, s.logFiles, s.logFileBytes = len(s.policies), 30, 64, 64<<10
	p.space = space{bounds: p.space.bounds}
}

// flood sets up large ops in a small WAL. It keeps only the faults that leave a replica behind or
// change its view.
func (p *plan) flood(random random) {
	p.growClients(24)
	r, s := &p.rates, &p.shape
	r.KeepOnly([]string{"clog", "filter"})
	r.Lose, r.SlowDisk, r.Partition, r.LeaveView = 1, 1, 20, random.Pick(0, 10)
	s.logFiles, s.logFileBytes, s.reads = 3+len(s.policies), 32<<10, 0
	p.limits.Pipeline, p.limits.Queue, p.limits.BatchRequests = 8, 256, 1
	p.space = space{bounds: p.space.bounds, padding: s.logFileBytes / 8}
}

// speedUp lets a run commit enough ops to fill its WAL. It minimizes the delays, disables most
// kinds of fault, and divides the rates of the others by seldom. The faults of links keep their
// rates.
func (p *plan) speedUp(random random, seldom int) {
	s := &p.shape
	s.PacketMin, s.PacketMean, s.diskTicks, s.DoneTicks, s.thinkTicks = 1, 0, 1, 1, 1
	s.RestartTicks, s.LinkCapacity = min(s.RestartTicks, 100), 64
	for i := range faultplan.Features {
		r, f := &p.rates, &faultplan.Features[i]
		if f.Name == faultplan.Member {
			continue
		}
		rate, stays := f.Rate(r), random.Chance(1, 3) || slices.Contains(faultplan.Always, f.Name)
		switch cramped := p.profile == SeasonCramped; {
		case rate == &r.Partition || rate == &r.Clog || rate == &r.Filter:
		case cramped && (rate == &r.Kill || rate == &r.PowerLoss): // Boots reveal early releases.
			*rate = 2 * f.Base
		case cramped && (rate == &r.CrashInMove || rate == &r.CrashWhenFull):
			*rate = f.Base << random.Between(1, f.Doublings)
		case stays || cramped && f.Late:
			*rate = (*rate + seldom - 1) / seldom
		default:
			*rate = 0
		}
	}
}

// cramp sets up a small WAL with two busy groups, and other groups that hold its oldest file.
func (p *plan) cramp(random random) {
	s, shape, groups := &p.space, &p.shape, len(p.shape.policies)
	shape.logFiles, shape.logFileBytes = max(4, 2+groups/4), 32<<10
	shape.clients, shape.capacity, shape.reads = groups, 16, min(shape.reads, 2)
	p.limits.Pipeline = min(p.limits.Pipeline, 2)
	s.idleFrom, s.cutOff, s.records, s.removal = 2, true, 0, 0
	switch random.Pick(0, 1, 1, 1, 2, 3, 3, 3, 4) {
	case 0: // The idle groups never write a record.
		s.idleAt = 1
	case 1: // They fill the oldest file before the two begin, and the index is the first limit.
		s.idleAt, s.stagger, s.records = 20, random.Between(3, 8), 64+6*groups
		shape.logFiles, shape.logFileBytes, shape.checkpointOps = 16, 256<<10, -1
	case 2: // All groups are idle, and the state records of many boots fill the index.
		s.idleFrom, s.idleAt, s.cutOff, s.records = 0, 1, false, max(48, 6*groups)
		shape.logFileBytes, p.rates.Kill = 256<<10, 80
	case 4: // All are busy, and the last holds the oldest file while it has no host after a boot.
		s.idleAt, s.cutOff, s.creation, s.metadataCutAt = 0, false, 3, random.Between(30, 60)
		shape.checkpointOps, p.rates.LeaveView = -1, 400
		if !p.hasMetadata() {
			s.creation = 0
		}
	default: // The idle groups' state records need more than the reserved space.
		s.idleAt, s.cutOff, s.stateTicks = DefaultTicks*2/3, random.Chance(1, 2), random.Pick(0, 12)
	}
}
