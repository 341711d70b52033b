package nodes

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/faultplan"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A seed first chooses a plan: the size of the cluster, its settings, its load and its faults. A
// run lasts only a few thousand ticks, so most sizes are far below a server's. With a server's WAL,
// for example, no run would ever release a file. A value that a Pick repeats is that much more
// likely.

// shape is the seed's choice of a run's sizes and delays.
type shape struct {
	testbed.Shape
	// replicas is the initial number of processes.
	replicas int
	// diskTicks is the longest time that a job of an I/O queue takes, unless the disk is slow.
	diskTicks int
	// clients is the number of clients, without the actors.
	clients int
	// keys is the number of registers or consumers in each group.
	keys int
	// thinkTicks is a client's longest pause between two requests.
	thinkTicks int
	// reads is how many of 10 requests are reads.
	reads int
	// resendTicks is how long a client waits for a reply before it resends.
	resendTicks int
	// capacity is the number of rows in each client table.
	capacity int
	// policies has the durability policy of each group that has clients.
	policies []vsr.Policy
	// workloads has the workload of each of those groups.
	workloads []workload
	// checkpointOps is the number of ops between two checkpoints. If it is negative, a checkpoint is
	// taken only when the WAL fills.
	checkpointOps int
	// chunkBytes is the size of a chunk in a state transfer.
	chunkBytes int
	// suffix is how many headers a vote carries. Zero means the core's default.
	suffix int
	// logFiles limits the files of a WAL.
	logFiles int
	// logFileBytes is their size. It is small, so that a run must release and recycle files.
	logFileBytes int
	// stateEvery is the number of ops between two comparisons of the replicas' states. Each costs a
	// snapshot.
	stateEvery wire.Op
	// noPreflight gives an op to every request that reaches a primary, even to a duplicate.
	noPreflight bool
}

// plan is everything that a seed chooses before the run begins.
type plan struct {
	// era is the present era.
	era
	// laterEras are those that have not begun.
	laterEras []era
	// age is zero for a new cluster.
	age age
	// settings says how the nodes are configured.
	settings settings
	// shape has the sizes and delays.
	shape shape
	// timers are the protocol's timeouts.
	timers vsr.Timers
	// limits are the limits of the pipeline, batches and repairs.
	limits vsr.Limits
	// gathers is replica.Config.Gather.
	gathers bool
	// faultLimits says which processes may lose acknowledged data.
	faultLimits faultLimits
	// space says what makes the WAL run short of space.
	space space
	// clients says how the clients reach the brokers.
	clients clientPlan
	// profile is the run's profile.
	profile Season
	// modelled is set if the run uses only the features of VSR.tla.
	modelled bool
	// upgrade says which nodes hold the highest feature level.
	upgrade upgrade
	// upgradeAt is the tick from which an operator raises the level, or 0 if none does.
	upgradeAt int
	// onPlanes is set if the run is made for its actors (workload_planes.go).
	onPlanes bool
	// typical is set if the run has quiet metadata, and clients with connections (plan_typical.go).
	typical bool
	// outages is set if such a run is made for power losses at all nodes.
	outages bool
	// lasting reports that the run has a phase with lasting faults, if it has enough nodes and
	// has reached the highest level.
	lasting bool
	// votersMin is the fewest voters that the operator leaves in this era, or 0 if the members are
	// fixed.
	votersMin int
}

// planFor draws the plan for a seed. The options override its choices.
func planFor(o Options, chances *randomSources) plan {
	random := chances.shape
	pick := random.Pick
	// The timers are short, so that a run has many view changes. Three nodes are the usual cluster.
	// The other sizes have other quorums, and one node has no peer to repair from.
	p := plan{timers: vsr.Timers{
		PrepareTicks: 10, CommitTicks: 20, HeartbeatTicks: pick(60, 100, 100),
		ViewChangeTicks: 20, ViewChangeStatusTicks: 100, ProbeTicks: 10,
		RepairTicks: pick(10, 20),
	}, shape: shape{replicas: pick(1, 2, 3, 3, 3, 3, 4, 5, 6)}}
	p.shape.draw(random, chances.links)
	p.shape.reads = pick(0, 2, 5)
	if o.Writes {
		p.shape.reads = 0
	}
	p.drawGroups(&o, chances)
	p.faultLimits = drawFaultLimits(random, p.shape.replicas)
	p.drawUpgrade(&o, chances.settings)
	p.lasting = !o.Calm && len(o.Only) == 0
	p.drawFaults(&o, chances)
	p.drawMembers(&o, chances.members)
	p.drawClients(chances.brokers, o.Calm)
	p.drawActors(chances.brokers, &o)
	p.drawEras(&o, chances.eras)
	p.drawAge(chances.age)
	p.settings.skipsSync = drawSkipsSync(chances.syncs)
	if p.typical {
		p.prepareTypical(chances.settings)
	}
	if p.onPlanes && len(o.Only) == 0 && !o.Calm {
		p.rates.Lag = max(p.rates.Lag, 40) // A fence matters only if some metadata lags (R22).
	}
	if p.upgradeAt > 0 && !p.modelled && len(o.Only) == 0 { // Only such a run records a level.
		p.switchOn([]string{fullAtPoint.name})
	}
	return p
}

// drawGroups chooses the profile, and with it the number of nodes and the groups.
func (p *plan) drawGroups(o *Options, chances *randomSources) {
	random := chances.shape
	// One group gets furthest in a run. Several share a WAL, and can block each other.
	groups := random.Pick(1, 1, 2, 3, 5)
	p.profile, p.settings = profileOf(o, chances.settings), drawSettings(chances.settings, o.Calm)
	p.drawFocus(o, chances.settings)
	p.drawTypical(o, chances.settings)
	if p.profile == profileCrowded {
		groups, p.shape.replicas = chances.profile.Between(crowdedGroups+1, groupsMax), 3
	}
	if p.profile == SeasonCramped {
		groups = chances.profile.Between(8, crampedGroups)
		p.shape.replicas = chances.profile.Pick(1, 3, 3)
	}
	if p.profile == SeasonScattered {
		p.shape.replicas = max(2, p.shape.replicas)
	}
	if p.profile == SeasonFlooded {
		groups, p.shape.replicas = 1, max(3, p.shape.replicas)
		o.Workload = cmp.Or(o.Workload, "partition")
	}
	fewFiles := random.Pick(8, 16)
	// A third of the runs have only persisted groups, in which no power loss excuses a lost op.
	mixed := random.Chance(2, 3)
	for range groupsMax {
		policy := vsr.PolicyPersisted
		if mixed && random.Chance(2, 3) {
			policy = vsr.PolicyReplicated
		}
		p.shape.policies = append(p.shape.policies, policy)
		p.shape.workloads = append(p.shape.workloads, workloads[random.IntN(len(workloads))])
	}
	groups = cmp.Or(o.Groups, groups)
	if p.onPlanes || p.typical {
		groups = max(groups, 2)
	}
	p.shape.clients = cmp.Or(o.Clients, p.shape.clients)
	p.shape.replicas = cmp.Or(o.Replicas, p.shape.replicas)
	if groups <= 2 { // More groups need more files for their state records.
		p.shape.logFiles = min(p.shape.logFiles, fewFiles)
	}
	p.shape.policies, p.shape.workloads = p.shape.policies[:groups], p.shape.workloads[:groups]
	p.shape.policies[0] = vsr.PolicyPersisted // A broker's first group has no other.
	if groups > 1 {
		p.shape.workloads[0] = metadataWorkload{}
	}
	if w := workloadNamed(o.Workload); w != nil {
		p.shape.workloads = slices.Repeat([]workload{w}, groups)
	}
}

// draw chooses the delays and sizes. The pinned digests depend on the order of the draws.
func (s *shape) draw(random, links random) {
	pick, between := random.Pick, random.Between
	// Frames overtake each other, and a burst overflows the smaller links.
	s.PacketMin, s.PacketMean, s.LinkCapacity = between(1, 3), between(0, 9), between(8, 64)
	s.Mode = testbed.PartitionMode(between(1, int(testbed.ModeIsolate)))
	// The heartbeat timeout is 60 or 100 ticks. Partitions and restarts can be shorter or longer, so
	// that some end within a view and others cause a view change.
	s.Symmetric, s.PartitionTicks, s.WholeTicks = random.Chance(1, 2), between(20, 80), between(0, 60)
	s.diskTicks, s.DoneTicks, s.RestartTicks = pick(1, 3, 8), pick(1, 1, 4), pick(20, 100, 300)
	// With more keys, clients would seldom read each other's writes, and a stale read would pass.
	s.keys, s.thinkTicks, s.resendTicks = between(1, 3), pick(1, 5, 20), pick(40, 80, 150)
	// A table of three rows has to evict sessions that are in use.
	s.capacity, s.clients = pick(3, 16, 16, 64), pick(1, 3, 3, 6, 12)
	// The primary's own filter would hide a client table that executes a duplicate (R18).
	s.noPreflight = random.Chance(1, 4)
	// Frequent checkpoints force state transfers, and small chunks let a fault interrupt one.
	s.checkpointOps, s.chunkBytes = pick(8, 16, 64, -1), pick(100, 1000, 1<<20)
	s.stateEvery, s.logFiles, s.logFileBytes = 8, pick(16, 24, 64), pick(32<<10, 64<<10)
	s.Unpartition, s.ClogTicks = links.Pick(1, 1, 2, 5, 10), links.Pick(50, 200, 200, 400)
}

// quickPacketMean is the most that PacketMean is after [shape.shortenDelays].
const quickPacketMean = 2

// shortenDelays makes the network and the disks quick, and the clients patient.
func (s *shape) shortenDelays() {
	s.PacketMean, s.diskTicks = min(s.PacketMean, quickPacketMean), min(s.diskTicks, 3)
	s.resendTicks = max(s.resendTicks, 100)
}

// drawFaults chooses the faults, limits and load for a run of the plan's shape and profile.
func (p *plan) drawFaults(o *Options, chances *randomSources) {
	random := chances.shape
	if o.Calm {
		p.calm()
	} else {
		p.rates.Draw(random.Between, o.Only, false)
		p.rates.Draw(chances.timing.Between, o.Only, true)
	}
	p.drawLimits(random, o.Calm)
	// Requests wait and share an op only if there are more clients than places in the pipeline.
	if crowd := random.Pick(0, 0, 24, 48, 96); !o.Calm && o.Clients == 0 && !p.typical {
		p.growClients(crowd)
	}
	switch p.profile {
	case SeasonRush:
		p.speedUp(chances.profile, 8)
		p.rush()
	case SeasonCramped, SeasonFlooded:
		p.speedUp(chances.profile, 1)
	case profileCrowded:
		p.speedUp(chances.profile, 2)
	case SeasonScattered:
		p.scatter(chances.profile)
	case SeasonStorm:
	}
	// A few storms keep to VSR.tla, so that their traces can be validated against that module too.
	if random.Chance(1, 6) && !o.Calm && p.profile == SeasonStorm && !p.onPlanes && !p.typical {
		p.keepToModel(o.Only)
	}
	if !o.Calm && !p.modelled {
		p.drawSpace(chances.space)
	}
	if p.profile != SeasonStorm { // The options override the profile.
		p.shape.clients = cmp.Or(o.Clients, p.shape.clients)
		p.rates.KeepOnly(o.Only)
	}
	if !o.Calm && len(p.rates.On()) == 0 { // The seed has enabled none of the requested faults.
		p.switchOn(o.Only)
	}
}

// describe returns the plan as Result.Features. A scenario omits the rates, which it does not use.
func (p *plan) describe(scripted bool) []string {
	words := []string{"season=" + p.profile.String()}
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
	for i := range p.laterEras {
		words = append(words, p.laterEras[i].describe(i+2, scripted))
	}
	if p.upgradeAt > 0 {
		words = append(words, fmt.Sprint("upgrade_at=", p.upgradeAt))
	}
	if p.isOld() {
		words = append(words, p.age.describe())
	}
	if p.sparse {
		words = append(words, "sparse")
	}
	if p.typical {
		words = append(words, "typical")
	}
	if p.outages {
		words = append(words, "outages")
	}
	if p.modelled {
		words = append(words, "modelled")
	}
	if p.space != (space{}) {
		words = append(words, p.space.describe(p.limits.RepairBytes))
	}
	return append(words, p.shape.describe(len(p.shape.policies), p.replicated()),
		fmt.Sprintf("heartbeat=%d repair=%d suffix=%d", p.timers.HeartbeatTicks, p.timers.RepairTicks,
			p.shape.suffix),
		p.describeLimits(), p.settings.describe(), p.clients.describe(), p.faultLimits.describe())
}

// keepToModel limits the run to the features of VSR.tla. It does nothing if no fault would remain,
// or if the options ask for more.
func (p *plan) keepToModel(only []string) {
	lacks := func(name string) bool { return !slices.Contains(modelledFaults, name) }
	if p.shape.replicas > modelledReplicasMax || slices.ContainsFunc(only, lacks) ||
		!slices.ContainsFunc(p.rates.On(), func(name string) bool { return !lacks(name) }) {
		return
	}
	p.modelled = true
	p.rates.KeepOnly(modelledFaults)
	if len(only) == 0 { // Few runs are modelled, and only they compare recovery with the model.
		p.rates.Kill = max(p.rates.Kill, 6)
	}
	p.faultLimits = faultLimits{}
	// The model has no checkpoints, so the WAL is too large for a run to fill half of it.
	p.shape.checkpointOps, p.shape.logFiles, p.shape.logFileBytes = 1<<20, 64, 4<<20
	p.shape.clients = min(p.shape.clients, modelledClientsMax)
	p.shape.suffix = 1 << 20 // The model's votes carry whole logs.
}

// calm sets the shape of a run without faults, with the shortest delays.
func (p *plan) calm() {
	s := &p.shape
	s.PacketMin, s.PacketMean, s.LinkCapacity = 1, 0, 1<<20
	s.diskTicks, s.DoneTicks, s.RestartTicks, s.thinkTicks = 1, 1, 1, 1
	s.keys, s.resendTicks, s.capacity = max(3, s.clients/2), 200, max(64, 2*s.clients)
	s.stateEvery = 32
	s.noPreflight, s.checkpointOps, s.chunkBytes, s.logFiles = false, 4096, 1<<20, 64
	s.logFileBytes = 1 << 20
}

func (s *shape) describe(groups, replicated int) string {
	return fmt.Sprintf("replicas=%d groups=%d replicated=%d clients=%d keys=%d reads=%d/10 "+
		"packet=%d+%d capacity=%d partition=%s symmetric=%t stable>=%d/%d unpartition=%d/100 "+
		"clog<=%d lane<=%d done<=%d restart<=%d "+
		"think<=%d patience=%d table=%d preflight=%t checkpoint=%d chunk=%d files=%dx%d %v",
		s.replicas, groups,
		replicated, s.clients, s.keys, s.reads,
		s.PacketMin, s.PacketMean, s.LinkCapacity, s.Mode, s.Symmetric,
		s.PartitionTicks, s.WholeTicks, s.Unpartition, s.ClogTicks,
		s.diskTicks, s.DoneTicks, s.RestartTicks,
		s.thinkTicks, s.resendTicks, s.capacity, !s.noPreflight, s.checkpointOps,
		s.chunkBytes, s.logFiles, s.logFileBytes, s.workloads)
}

// replicated counts the groups that have the policy replicated.
func (p *plan) replicated() int {
	return lists.Count(p.shape.policies, func(q vsr.Policy) bool { return q == vsr.PolicyReplicated })
}

// FeatureNames lists the kinds of fault that a seed can enable.
func FeatureNames() []string {
	return lists.Map(faultplan.Features, func(f faultplan.Feature) string { return f.Name })
}
