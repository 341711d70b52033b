package nodes

import (
	"cmp"
	"fmt"
	"slices"

	faultplan "github.com/viewstamp/viewstamp/impl/sim/nodes/internal/plan"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/lists"
	"github.com/viewstamp/viewstamp/internal/testbed"
)

// shape is what a run is like apart from its faults.
type shape struct {
	testbed.Shape
	replicas      int
	laneTicks     int // longest usual time until the disk serves a lane
	clients       int
	keys          int // of each group
	thinkTicks    int // longest pause of a client between requests
	reads         int // of 10 things that a client does
	patience      int // ticks until a client sends again
	capacity      int // of the client tables
	policies      []vsr.Policy
	workloads     []workload
	checkpointOps int // ops between two checkpoints; negative: when the log fills
	chunkBytes    int // of a checkpoint that is sent
	suffix        int // headers in votes; 0: as the core likes
	// A run fills many files of the write-ahead log, so that they must be let go and used again.
	logFiles, logFileBytes int
	// stateEvery is how many ops apart states are compared: it costs a snapshot.
	stateEvery  wire.Op
	noPreflight bool // every request that reaches a primary gets an op
}

// plan is what a seed has chosen.
type plan struct {
	rates   faultplan.Rates
	shape   shape
	timers  vsr.Timers
	limits  vsr.Limits
	gathers bool // replica.Config.Gather
	atlas   atlas
	space   space
	front   front
	season  Season
	// modelled says that the model of traces has all that happens in the run.
	modelled bool
	upgrade  upgrade
	// lasting reports that the run has a phase with lasting faults, if it has enough nodes.
	lasting bool
	// votersMin is the fewest voters that the operator leaves, or 0 if the members are fixed.
	votersMin int
}

// planFor lets the seed's random source choose.
func planFor(o Options, chances *chances) plan {
	random := chances.shape
	pick := random.Pick
	p := plan{timers: vsr.Timers{
		PrepareTicks: 10, CommitTicks: 20, HeartbeatTicks: pick(60, 100, 100),
		ViewChangeTicks: 20, ViewChangeStatusTicks: 100, ProbeTicks: 10,
		RepairTicks: pick(10, 20),
	}, shape: shape{replicas: pick(1, 2, 3, 3, 3, 3, 4, 5, 6)}}
	p.shape.draw(random, chances.weather)
	p.shape.reads = pick(0, 2, 5)
	if o.Writes {
		p.shape.reads = 0
	}
	groups := pick(1, 1, 2, 3, 5)
	p.season = seasonOf(&o)
	if p.season == SeasonCramped {
		groups, p.shape.replicas = chances.season.Between(8, groupsMax), chances.season.Pick(1, 3, 3)
	}
	if p.season == SeasonScattered {
		p.shape.replicas = max(2, p.shape.replicas)
	}
	if p.season == SeasonFlooded {
		groups, p.shape.replicas = 1, max(3, p.shape.replicas)
		o.Workload = cmp.Or(o.Workload, "partition")
	}
	smallest := pick(8, 16)
	mixed := random.Chance(1, 2)
	for range groupsMax {
		policy := vsr.PolicyPersisted
		if mixed && random.Chance(1, 2) {
			policy = vsr.PolicyReplicated
		}
		p.shape.policies = append(p.shape.policies, policy)
		p.shape.workloads = append(p.shape.workloads, workloads[random.IntN(len(workloads))])
	}
	set(&groups, o.Groups)
	if o.focusesOnPlanes() {
		groups = max(groups, 2)
	}
	set(&p.shape.clients, o.Clients)
	set(&p.shape.replicas, o.Replicas)
	if groups <= 2 { // each group needs room for its state records
		p.shape.logFiles = min(p.shape.logFiles, smallest)
	}
	p.shape.policies, p.shape.workloads = p.shape.policies[:groups], p.shape.workloads[:groups]
	if groups > 1 {
		p.shape.workloads[0], p.shape.policies[0] = catalogue{}, vsr.PolicyPersisted
	}
	if w := workloadNamed(o.Workload); w != nil {
		p.shape.workloads = slices.Repeat([]workload{w}, groups)
	}
	p.atlas = drawAtlas(random, p.shape.replicas, p.replicated())
	p.upgrade = upgradeOf(&o)
	p.lasting = p.upgrade == upgradeDone && !o.Calm && len(o.Only) == 0
	p.drawTrouble(&o, chances)
	p.drawMembers(&o, chances.members)
	p.drawFront(chances.names, o.Calm)
	p.drawActors(chances.names, &o)
	return p
}

// draw lets the seed choose the delays and the sizes. The pinned digests depend on the order.
func (s *shape) draw(random, weather random) {
	pick, between := random.Pick, random.Between
	s.PacketMin, s.PacketMean, s.LinkCapacity = between(1, 3), between(0, 9), between(8, 64)
	s.Mode = testbed.PartitionMode(between(1, int(testbed.ModeIsolate)))
	s.Symmetric, s.PartitionTicks, s.WholeTicks = random.Chance(1, 2), between(20, 80), between(0, 60)
	s.laneTicks, s.DoneTicks, s.RestartTicks = pick(1, 3, 8), pick(1, 1, 4), pick(20, 100, 300)
	s.keys, s.thinkTicks, s.patience = between(1, 3), pick(1, 5, 20), pick(40, 80, 150)
	s.capacity, s.clients = pick(3, 16, 16, 64), pick(1, 3, 3, 6, 12)
	s.noPreflight = random.Chance(1, 4)
	s.checkpointOps, s.chunkBytes = pick(8, 16, 64, -1), pick(100, 1000, 1<<20)
	s.stateEvery, s.logFiles, s.logFileBytes = 8, pick(16, 24, 64), pick(32<<10, 64<<10)
	s.Unpartition, s.ClogTicks = weather.Pick(1, 1, 2, 5, 10), weather.Pick(50, 200, 200, 400)
}

// drawTrouble lets the seed choose what makes life hard in a run of that shape.
func (p *plan) drawTrouble(o *Options, chances *chances) {
	random := chances.shape
	if o.Calm {
		p.calm()
	} else {
		p.rates.Draw(random.Between, o.Only, false)
		p.rates.Draw(chances.moments.Between, o.Only, true)
	}
	p.drawLimits(random, o.Calm)
	if crowd := random.Pick(0, 0, 24, 48, 96); !o.Calm && o.Clients == 0 {
		p.gather(crowd)
	}
	switch p.season {
	case SeasonRush:
		p.hasten(chances.season, 8)
		p.rush()
	case SeasonCramped, SeasonFlooded:
		p.hasten(chances.season, 1)
	case SeasonScattered:
		p.scatter(chances.season)
	case SeasonStorm:
	}
	if random.Chance(1, 7) && !o.Calm && p.season == SeasonStorm && !o.focusesOnPlanes() {
		p.keepToModel(o.Only)
	}
	if !o.Calm && !p.modelled {
		p.drawSpace(chances.space)
	}
	if p.season != SeasonStorm { // What was asked for counts more than what the season likes.
		set(&p.shape.clients, o.Clients)
		p.rates.KeepOnly(o.Only)
	}
	if !o.Calm && len(p.rates.On()) == 0 { // The seed has chosen none of those that were asked for.
		p.switchOn(o.Only)
	}
}

// words says all of it; the rates only if chance decides on faults, and no script.
func (p *plan) words(scripted bool) []string {
	words := []string{"season=" + p.season.String()}
	if p.upgrade != upgradeDone {
		words = append(words, "upgrade="+string(p.upgrade))
	}
	for i := range faultplan.Features {
		if rate := *faultplan.Features[i].Rate(&p.rates); rate > 0 && !scripted {
			words = append(words, fmt.Sprintf("%s=%d", faultplan.Features[i].Name, rate))
		}
	}
	if p.votersMin > 0 {
		words = append(words, fmt.Sprint("voters>=", p.votersMin))
	}
	if p.modelled {
		words = append(words, "modelled")
	}
	if p.space != (space{}) {
		words = append(words, p.space.words(p.limits.RepairBytes))
	}
	return append(words, p.shape.words(len(p.shape.policies), p.replicated()),
		fmt.Sprintf("heartbeat=%d repair=%d", p.timers.HeartbeatTicks, p.timers.RepairTicks),
		p.limitWords(), p.front.words(), p.atlas.words())
}

// keepToModel leaves out what the model of traces lacks, if anything remains.
func (p *plan) keepToModel(only []string) {
	lacks := func(name string) bool { return !slices.Contains(modelled, name) }
	if p.shape.replicas > modelledReplicasMax || slices.ContainsFunc(only, lacks) ||
		!slices.ContainsFunc(p.rates.On(), func(name string) bool { return !lacks(name) }) {
		return
	}
	p.modelled = true
	p.rates.KeepOnly(modelled)
	if len(only) == 0 { // Few runs are modelled, and only they compare recovery with the model.
		p.rates.Kill = max(p.rates.Kill, 6)
	}
	p.atlas = atlas{}
	// A log that no run fills half: else it would ask for a checkpoint.
	p.shape.checkpointOps, p.shape.logFiles, p.shape.logFileBytes = 1<<20, 64, 4<<20
	p.shape.clients = min(p.shape.clients, modelledClientsMax)
	p.shape.suffix = 1 << 20 // the model's votes carry whole logs
}

// set takes a number that somebody has asked for.
func set(field *int, asked int) {
	if asked != 0 {
		*field = asked
	}
}

// calm is the shape of a run without faults: nothing waits longer than it must.
func (p *plan) calm() {
	s := &p.shape
	s.PacketMin, s.PacketMean, s.LinkCapacity = 1, 0, 1<<20
	s.laneTicks, s.DoneTicks, s.RestartTicks, s.thinkTicks = 1, 1, 1, 1
	s.keys, s.patience, s.capacity = max(3, s.clients/2), 200, max(64, 2*s.clients)
	s.stateEvery = 32
	s.noPreflight, s.checkpointOps, s.chunkBytes, s.logFiles = false, 4096, 1<<20, 64
	s.logFileBytes = 1 << 20
}

func (s *shape) words(groups, replicated int) string {
	return fmt.Sprintf("replicas=%d groups=%d replicated=%d clients=%d keys=%d reads=%d/10 "+
		"packet=%d+%d capacity=%d partition=%s symmetric=%t stable>=%d/%d unpartition=%d/100 "+
		"clog<=%d lane<=%d done<=%d restart<=%d "+
		"think<=%d patience=%d table=%d preflight=%t checkpoint=%d chunk=%d files=%dx%d %v",
		s.replicas, groups,
		replicated, s.clients, s.keys, s.reads,
		s.PacketMin, s.PacketMean, s.LinkCapacity, s.Mode, s.Symmetric,
		s.PartitionTicks, s.WholeTicks, s.Unpartition, s.ClogTicks,
		s.laneTicks, s.DoneTicks, s.RestartTicks,
		s.thinkTicks, s.patience, s.capacity, !s.noPreflight, s.checkpointOps,
		s.chunkBytes, s.logFiles, s.logFileBytes, s.workloads)
}

// replicated counts the groups of that policy.
func (p *plan) replicated() int {
	n := 0
	for _, policy := range p.shape.policies {
		if policy == vsr.PolicyReplicated {
			n++
		}
	}
	return n
}

// FeatureNames lists the kinds of fault that a seed can switch on.
func FeatureNames() []string {
	return lists.Map(faultplan.Features, func(f faultplan.Feature) string { return f.Name })
}
