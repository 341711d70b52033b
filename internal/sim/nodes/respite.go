package nodes

import "fmt"

// Suppose that a queue never retries after a full disk. The next crash restarts that queue, and the
// next request may wake it. A storm has plenty of both, so the bug is gone long before the run
// checks for progress. Two things keep it in sight.
//
// A respite heals all faults soon after a rare one, and the era goes on once the cluster has
// recovered. In a silence the clients send nothing until the cluster has recovered by itself, and
// every replica has finished its work.

const (
	// respitesMax limits the respites of a run, because each takes some hundred ticks.
	respitesMax = 3
	// respiteDelayMax is the longest time from a rare fault to its respite. It lets the crash at a
	// point happen, and a write find the disk full several times.
	respiteDelayMax = 100
	// readPauseTicks is the shortest time between two reports of a broker.
	readPauseTicks = 10
)

// The events that Result.Injected counts.
const (
	respiteName = "respite"
	silenceName = "silence"
)

// planRespite runs after a fault at a point or a full disk, and may schedule a respite. It always
// does if the point is rare.
func (s *simulation) planRespite(rare bool) {
	chance, taken := s.random.eras, s.result.Injected[respiteName]
	due := taken < respitesMax && (rare || taken == 0 && chance.Chance(1, 2))
	if due && s.respiteAt == 0 && s.plan.profile == SeasonStorm {
		s.respiteAt = s.schedule.Now + chance.Skewed(respiteDelayMax)
	}
}

// takeRespiteIfDue waits for the cluster to recover, and then lets the era go on.
func (s *simulation) takeRespiteIfDue() {
	if s.respiteAt == 0 || s.schedule.Now < s.respiteAt {
		return
	}
	s.result.Injected[respiteName]++
	s.healAndWait()
	s.resumeFaults()
}

// drawSilence decides whether the clients wait for the cluster to recover. They do in each respite,
// and after half of the eras. A group that is cut off while it is idle returns only after the other
// clients are answered, so its run has no silence.
func (s *simulation) drawSilence() {
	drawn := s.respiteAt != 0 || s.random.eras.Chance(1, 2)
	s.silent = drawn && !s.options.Calm && s.plan.space.idleAt == 0
	if s.silent {
		s.result.Injected[silenceName]++
	}
}

// unfinishedWork describes a replica that is still busy, or returns "". For example, its checkpoint
// may be in flight.
func (s *simulation) unfinishedWork() string {
	for _, p := range s.processes {
		for _, h := range p.hosts {
			// Brokers report to the metadata's primary by reads, and those may overlap without a pause.
			isRead := s.schedule.Now-s.check.groups[h.Group()].readAt <= readPauseTicks
			if !h.Idle() && !(isRead && h.Standing().Leads) {
				return fmt.Sprintf("process %d, group %d: busy without clients", p.ID, h.Group())
			}
		}
	}
	return ""
}
