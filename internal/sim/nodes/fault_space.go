package nodes

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// space is the seed's choice of what makes the WAL run short of space (R17). That is small limits,
// and groups whose old records hold the oldest file while other groups keep writing.
type space struct {
	// records limits the WAL's index. Zero means a server's limit.
	records int
	// bounds limits the unsynced writes of replicated groups.
	bounds wal.Bounds
	// idleAt is the tick at which some groups become idle, or 0 if none does. They stay idle until
	// the faults have healed and the other groups' clients are answered.
	idleAt int
	// idleFrom is the first of the idle groups. All later groups are idle too.
	idleFrom wire.GroupID
	// stagger, if it is not 0, makes them become idle so many ticks apart, the last group first. The
	// other groups begin only then. For example, with idleAt 20, stagger 5 and idleFrom 2, group 4 of
	// five stops at tick 20, group 3 at 25 and group 2 at 30.
	stagger int
	// stateTicks is the longest extra time that a write of a snapshot or the superblock takes. The
	// WAL fills meanwhile.
	stateTicks int
	// padding is the most bytes that are added to a message to make it larger.
	padding int
	// cutOff drops all messages of a group while it is idle. Its stored ops then cannot commit, and
	// must not block the other groups.
	cutOff bool
	// creation is the metadata op from which clients create the last group, or 0 if it exists from
	// the start. A run with a creation has neither removal nor churn.
	creation wire.Op
	// removal is the metadata op from which clients delete the last group, or 0.
	removal wire.Op
	// churn lets the clients' chores create and delete further groups.
	churn bool
	// metadataCutAt is the tick from which all messages of the metadata group are dropped, until the
	// faults heal. Zero means never.
	metadataCutAt int
}

// metadataGroup is the first group. It holds the metadata, unless all groups have another workload.
const metadataGroup wire.GroupID = 0

// drawSpace chooses the run's space.
func (p *plan) drawSpace(random random) {
	s, groups := &p.space, len(p.shape.policies)
	s.bounds = replica.DefaultBounds()
	s.bounds.UnflushedBytes = random.Pick(2000, s.bounds.UnflushedBytes)
	// A server syncs after 10 ticks, but also commits in far less than one. Here a commit takes
	// several ticks, so only a longer bound leaves as many committed ops unsynced.
	s.bounds.UnflushedTicks = random.Pick(s.bounds.UnflushedTicks, 30, 80, 200)
	p.shape.suffix = random.Pick(0, 0, 2, 8)
	p.limits.RepairBytes = random.Pick(100, 2000, vsr.RepairBytesMax, vsr.RepairBytesMax)
	for i, w := range p.shape.workloads {
		if w == (partitionLog{}) && random.Chance(1, 3) {
			p.shape.workloads[i] = trimmedLog{}
		}
	}
	switch scarce := random.IntN(3); {
	case p.profile == SeasonRush:
	case scarce == 0:
		p.shape.logFiles, p.shape.logFileBytes = 3+groups, 32<<10
	case scarce == 1:
		s.records = 4*vsr.PipelineMax + 16*groups
	}
	switch fate := random.IntN(3); {
	case groups == 1:
	case fate == 0:
		s.idleFrom = wire.GroupID(groups - 1)
		s.idleAt, s.cutOff = random.Pick(1, random.Skewed(DefaultTicks), random.Skewed(DefaultTicks)),
			random.Chance(2, 3)
	case !p.hasMetadata():
	case fate == 1:
		s.removal = wire.Op(random.Between(2, 40))
	case p.profile == SeasonStorm:
		s.creation = wire.Op(random.Between(2, 20))
	}
	if p.profile == SeasonStorm && s.idleAt == 0 && p.hasMetadata() && random.Chance(1, 3) {
		s.churn, s.creation, s.records = true, 0, 0 // Further groups need more space.
		p.shape.logFiles = max(p.shape.logFiles, 16)
	}
	if p.profile != SeasonRush {
		s.padding = random.Pick(0, 0, 0, p.shape.logFileBytes/64)
	}
	switch p.profile {
	case SeasonCramped:
		p.cramp(random)
	case SeasonFlooded:
		p.flood(random)
	case profileCrowded:
		p.crowd()
	case SeasonStorm, SeasonRush, SeasonScattered:
	}
}

func (s *space) describe(repairBytes int) string {
	return fmt.Sprintf("records=%d unflushed<=%d,%d repair<=%d padding<=%d state<=%d "+
		"idle_from=%d idle_at=%d stagger=%d cut_off=%t creation=%d removal=%d churn=%t keeper_cut_at=%d",
		s.records, s.bounds.UnflushedBytes, s.bounds.UnflushedTicks, repairBytes, s.padding,
		s.stateTicks, s.idleFrom, s.idleAt, s.stagger, s.cutOff, s.creation, s.removal, s.churn,
		s.metadataCutAt)
}

// lastGroup returns the last group that has clients. It may be created late, or deleted.
func (s *simulation) lastGroup() wire.GroupID {
	return wire.GroupID(len(s.plan.shape.policies) - 1)
}

// isIdle reports whether a group's clients must send nothing now.
func (s *simulation) isIdle(group wire.GroupID) bool {
	space, from := &s.plan.space, s.plan.space.idleFrom
	if space.idleAt == 0 {
		return false
	}
	due := s.schedule.Now >= space.idleAt+space.stagger*int(s.lastGroup()-max(group, from))
	if group < from {
		return space.stagger > 0 && !due && !s.healed
	}
	if !due {
		return false
	}
	return !s.healed || slices.ContainsFunc(s.clients, func(other *client) bool {
		return other.group < from && other.awaitsAnswers()
	})
}

// isCutOff reports whether a group's messages are dropped now.
func (s *simulation) isCutOff(group wire.GroupID) bool {
	space := &s.plan.space
	if group == metadataGroup && space.metadataCutAt > 0 {
		return !s.healed && s.schedule.Now >= space.metadataCutAt
	}
	if s.healed && s.operator != nil {
		return false // A change of members needs every group.
	}
	return space.cutOff && group >= space.idleFrom && s.isIdle(group)
}

// slowness returns how many jobs in 1,000 of an I/O queue are slow, and their least delay in ticks.
// A flooded WAL is slow for long enough that the queued ops fill it. That happens most often while
// its replica lacks a committed op, which is when a full WAL is most dangerous.
func (p *process) slowness(lane replica.Queue) (rate, least int) {
	rate = p.s.plan.rates.SlowDisk
	if lane != replica.WALQueue || p.s.plan.profile != SeasonFlooded {
		return rate, 0
	}
	if lacksOp(p.hosts[0]) {
		rate *= 500
	}
	return rate, 300
}

// lacksOp reports whether a backup cannot execute a committed op of its log.
func lacksOp(h *replica.Host) bool {
	now := h.Standing()
	return now.Status == vsr.StatusNormal && !now.Leads &&
		now.CommitMin < min(now.CommitMax, now.Head) && now.Stop != vsr.StopAwaitingExecution
}

// walTooSmall reports whether the groups that are cut off may hold more of the WAL than it promises
// to work around. That is half of its index, or three quarters of all files but one (LogSpace.tla).
// The run must then reconnect those groups before it can require progress.
func (p *process) walTooSmall() bool {
	const (
		// opBytes covers the largest request, its index entries and its header in a state record.
		opBytes = 1000
		// stateBytes is the smallest batch, which a state record needs.
		stateBytes = 1024
	)
	plan, ops := &p.s.plan, 0
	for _, h := range p.hosts {
		if now := h.Standing(); h.Group() < plan.space.idleFrom {
			ops += plan.limits.Pipeline
		} else {
			ops += int(now.Head - now.CommitMin)
		}
	}
	bytes := ops*(opBytes+plan.space.padding) + len(p.hosts)*stateBytes
	return plan.space.records > 0 && 2*(ops+len(p.hosts)) > plan.space.records ||
		4*bytes > 3*(plan.shape.logFiles-1)*p.logFileBytes()
}

// lowSpaceTicksMax is the longest time for which a disk is short of space.
const lowSpaceTicksMax = 600

// coverTicks is how often a server whose disk is short of space makes its groups take checkpoints.
const coverTicks = 100

// injectLowSpace may make a process's disk short of space for a while. Its primaries then refuse
// sends. If the space is critical, its backups drop them too.
func (p *process) injectLowSpace() {
	s, chance := p.s, p.s.random.space
	if p.lowSpaceUntil <= s.schedule.Now &&
		s.inject(chance, "low_space", p.Site(), s.plan.rates.LowSpace, testbed.RateTicks) {
		p.lowSpaceUntil = s.schedule.Now + chance.Skewed(lowSpaceTicksMax)
		p.lowSpace = []replica.Space{replica.SpaceLow, replica.SpaceCritical}[chance.IntN(2)]
	}
}

// watchSpace does at each tick what package node does about the space on its disk.
func (p *process) watchSpace() {
	now := p.s.schedule.Now
	if now >= p.lowSpaceUntil {
		p.storage.SetSpace(replica.SpaceAmple)
		return
	}
	p.storage.SetSpace(p.lowSpace)
	if now%coverTicks == 0 {
		for _, h := range p.hosts {
			p.run(h, func() { h.Cover() })
		}
	}
}

// fillDisk leaves a disk so many free bytes for a while.
func (p *process) fillDisk(free, ticks int) {
	p.Disk.Limit(p.Disk.UsedBytes() + int64(free))
	p.fullUntil = p.s.schedule.Now + ticks
}

// freeDisk ends what fillDisk has begun.
func (p *process) freeDisk() {
	p.Disk.Limit(0)
	p.fullUntil, p.fullAt = 0, 0
}
