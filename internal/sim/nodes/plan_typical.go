package nodes

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// In most runs a crowd of clients submits directly to the groups, and keeps the metadata busy. A
// client with a connection then finishes a handful of sends in the whole run. And because all
// groups of a node share one WAL, each sync for the metadata also syncs the partitions, so that a
// power loss finds no acknowledged op to take.
//
// A typical cluster is the opposite. Its metadata is quiet, and its clients send through the
// brokers. One storm in three imitates that. Half of those have outages: their partitions have the
// replicated policy, and each era has blackouts.

const (
	// quietFactor is how much longer the clients of quiet metadata pause between two requests.
	quietFactor = 50
	// typicalClients is the number of clients of each group.
	typicalClients = 4
)

// drawTypical decides whether the run is such a storm, unless the options ask for something else.
func (p *plan) drawTypical(o *Options, random random) {
	p.typical = random.Chance(1, 3) && o.leavesAllOpen() && p.profile == SeasonStorm && !p.onPlanes
	p.outages = random.Chance(1, 2) && p.typical
}

// prepareTypical changes the plan of such a storm, after everything else has been drawn.
func (p *plan) prepareTypical(random random) {
	s := &p.shape
	for group := 1; group < len(s.policies); group++ {
		if s.workloads[group] == (register{}) {
			s.workloads[group] = partitionLog{}
		}
	}
	s.shortenDelays()
	s.clients, s.thinkTicks = typicalClients*len(s.policies), min(s.thinkTicks, 5)
	s.capacity += 2 * max(s.clients-p.clients.connections, 0)
	p.clients.connections = s.clients - 1
	if random.Chance(1, 2) { // An eviction matters most to the sessions of brokers and producers.
		p.switchOn([]string{"evict"})
	}
	if p.outages {
		p.prepareOutages(random)
	}
}

// prepareOutages lets the partitions have many committed ops that no node has synced.
func (p *plan) prepareOutages(random random) {
	s := &p.shape
	for group := 1; group < len(s.policies); group++ {
		s.policies[group] = vsr.PolicyReplicated
	}
	s.checkpointOps = max(s.checkpointOps, 16)
	s.logFileBytes = max(s.logFileBytes, 128<<10) // Each new file costs a sync.
	p.space = space{bounds: wal.Bounds{UnflushedTicks: random.Pick(80, 200), UnflushedBytes: 1 << 20}}
	p.clients.actors = 0
	// One client of each group needs no login, and so reaches a new primary before any other.
	p.clients.connections -= len(s.policies)
	if random.Chance(1, 2) {
		p.keepTornBodies()
	}
	p.switchOn([]string{blackoutFault.name})
}

// keepTornBodies makes the bodies so large that a power loss can tear one between two intact
// indexes. It puts off the checkpoints, so that the boots of later eras still find those records.
func (p *plan) keepTornBodies() {
	p.space.padding, p.shape.checkpointOps, p.shape.logFileBytes = 2000, -1, 1<<20
	p.settings.liveFiles = 0
	p.settings.prepareBytes *= 8 // A server has memory for several prepares.
}

// thinkTicks returns the longest pause between two requests of a group's clients.
func (s *simulation) thinkTicks(group wire.GroupID) int {
	if s.plan.typical && group == metadataGroup && !s.healed {
		return quietFactor * s.plan.shape.thinkTicks
	}
	return s.plan.shape.thinkTicks
}
