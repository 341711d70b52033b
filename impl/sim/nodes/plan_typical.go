package nodes

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// All groups of a node share one WAL, so each sync for the metadata also syncs the partitions. In
// most runs the metadata is so busy that a power loss finds no acknowledged op to take. A typical
// cluster is the opposite. Its metadata is quiet, and its partitions have the replicated policy.
// One storm in six imitates that, and has blackouts in every era.

// quietFactor is how much longer the clients of quiet metadata pause between two requests.
const quietFactor = 50

// drawOutages decides whether the run is such a storm, unless the options ask for something else.
func (p *plan) drawOutages(o *Options, random random) {
	p.outages = random.Chance(1, 6) && o.leavesAllOpen() && p.season == SeasonStorm && !p.onPlanes
}

// prepareOutages changes the plan of such a storm, after everything else has been drawn.
func (p *plan) prepareOutages(random random) {
	s := &p.shape
	for group := 1; group < len(s.policies); group++ {
		s.policies[group] = vsr.PolicyReplicated
		if s.workloads[group] == (register{}) {
			s.workloads[group] = partitionLog{}
		}
	}
	s.checkpointOps, s.clients = max(s.checkpointOps, 16), max(s.clients, 2*len(s.policies))
	s.logFileBytes = max(s.logFileBytes, 128<<10) // Each new file costs a sync.
	p.space = space{bounds: wal.Bounds{UnflushedTicks: random.Pick(80, 200), UnflushedBytes: 1 << 20}}
	connections := min(s.clients-1, random.Pick(3, 6, 12))
	s.capacity += 2 * max(connections-p.clients.connections, 0)
	p.clients.connections, p.clients.actors = connections, 0
	p.switchOn([]string{blackoutFault.name})
}

// thinkTicks returns the longest pause between two requests of a group's clients.
func (s *simulation) thinkTicks(group wire.GroupID) int {
	if s.plan.outages && group == metadataGroup && !s.healed {
		return quietFactor * min(s.plan.shape.thinkTicks, 5)
	}
	return s.plan.shape.thinkTicks
}
