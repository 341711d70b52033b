package nodes

import (
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// A check of progress that first heals every fault cannot see a half-broken node that stops the
// healthy ones. In the lasting phase a view-change quorum is healthy, and all other nodes and links
// keep their faults. Each group must still answer its clients, and its view must stay put.

const (
	// lastingTicksMax limits the phase. It covers the time until the faulty nodes have lost their
	// groups, and then the steady rounds of requests.
	lastingTicksMax = 6000
	// steadyTicks is how long all views must stay put while clients are answered. It spans several
	// periods of every recurring fault, and several rebalances.
	steadyTicks = 700
	// steadyRounds is how many rounds of requests must be answered in that time.
	steadyRounds = 2
	// roundPauseMax bounds the pause between two rounds. It is long enough for groups to fall asleep.
	roundPauseMax = 400
	// viewsPerNode bounds how far a group's view may rise in the phase, for each node. A failover or
	// a move to the preferred node can pass over every node once.
	viewsPerNode = 6
)

// lastingPhase is the state of that phase.
type lastingPhase struct {
	// faults are the faults of this phase.
	faults lastingFaults
	// began is the tick at which the faults began.
	began int
	// firstViews has each group's highest view at the healthy nodes when the phase began.
	firstViews map[wire.GroupID]wire.View
	// views has each group's highest view at those nodes since then.
	views map[wire.GroupID]wire.View
	// steadySince is the tick of the last view change.
	steadySince int
	// rounds counts the rounds that have finished since then.
	rounds int
	// nextRound is when the next round of requests begins, or 0 during a round.
	nextRound int
	// draining reports that the rounds wait for the ops which a rough onset has left in flight.
	draining bool
}

// hasLastingPhase reports whether the run can tolerate a faulty node, and promises to.
func (s *simulation) hasLastingPhase() bool {
	nodes := len(s.processes)
	return s.plan.lasting && s.atHighestLevel() && vsr.QuorumsOf(nodes).ViewChange < nodes
}

// runLastingPhase injects the lasting faults, and returns once the healthy quorum has served
// steadily or the run has failed.
func (s *simulation) runLastingPhase() {
	if s.operator != nil { // The members may be others than at the start.
		s.lastingFaults = drawLastingFaults(s.random.lasting, s.nodes())
	}
	s.plan.space.cutOff = false // It would cut the links of idle groups within the healthy quorum.
	if s.lastingFaults.roughOnset {
		s.runRoughOnset()
	}
	phase := &lastingPhase{
		faults: s.lastingFaults, began: s.schedule.Now, views: map[wire.GroupID]wire.View{},
	}
	s.lasting = phase
	phase.faults.begin(s)
	phase.watchViews(s)
	phase.firstViews, phase.steadySince = maps.Clone(phase.views), s.schedule.Now
	phase.nextRound = s.schedule.Now + s.random.lasting.Between(1, roundPauseMax)
	phase.draining = phase.faults.roughOnset
	s.beginPhase()
	for s.result.Failure == nil {
		phase.faults.apply(s)
		s.tick()
		phase.watchViews(s)
		owed := phase.watchClients(s)
		steady := s.schedule.Now-phase.steadySince >= steadyTicks
		if steady && phase.rounds >= steadyRounds {
			break
		}
		if overdue := s.overdue(lastingTicksMax); overdue != "" {
			s.fail(FailStalled, "%s with a healthy quorum (%s): %s, and a view last changed "+
				"at tick %d; %s", overdue, &phase.faults, owed, phase.steadySince, s.describeReplicas())
		}
	}
	s.lasting = nil
}

// watchViews notes each view change at a healthy node, and fails the run if there are too many.
func (l *lastingPhase) watchViews(s *simulation) {
	for _, p := range s.processes {
		if l.faults.nodes[p.ID].kind != healthy {
			continue
		}
		for _, h := range p.hosts {
			group, view := h.Group(), h.Standing().View
			if known, seen := l.views[group]; seen && view <= known {
				continue
			}
			l.views[group] = view
			first, existed := l.firstViews[group]
			// A new partition begins in the first view of its preferred node. That is no failover.
			if placing := !existed && view <= s.preferredView(group); !placing {
				l.steadySince, l.rounds = s.schedule.Now, 0
			}
			if existed && view > first+wire.View(viewsPerNode*len(s.processes)) {
				s.fail(FailStalled, "group %d: its view rose from %d to %d despite a healthy quorum "+
					"(%s); %s", group, first, view, &l.faults, s.describeReplicas())
			}
		}
	}
}

// preferredView returns the first view of the newest epoch that a group's preferred node leads.
func (s *simulation) preferredView(group wire.GroupID) wire.View {
	preferred := s.nodes().At(uint64(group - 1))
	var epoch members.Epoch
	if s.operator != nil {
		epoch = s.operator.Members().Target()
	}
	if epoch.Number == 0 {
		return wire.View(preferred)
	}
	return epoch.ViewLedBy(preferred)
}

// beginRound makes each client send some more requests.
func (s *simulation) beginRound() {
	for _, c := range s.clients {
		c.answered = 0
	}
}

// watchClients begins and ends the rounds of requests. It returns what the round still lacks.
func (l *lastingPhase) watchClients(s *simulation) string {
	if l.draining {
		return l.watchOpsInFlight(s)
	}
	if l.nextRound > 0 {
		if s.schedule.Now >= l.nextRound {
			l.nextRound = 0
			s.beginRound()
		}
		return "all clients were answered"
	}
	// The clients of an idle group wait for the others, so one of those is the better report.
	if i := slices.IndexFunc(s.clients, func(c *client) bool {
		return c.awaitsAnswers() && !s.isIdle(c.group)
	}); i >= 0 {
		c := s.clients[i]
		return fmt.Sprintf("client %d of group %d has %d of %d requests answered", i, c.group,
			c.answered, healedRequests)
	}
	l.rounds++
	l.nextRound = s.schedule.Now + s.random.lasting.Between(1, roundPauseMax)
	if l.rounds > steadyRounds {
		l.nextRound += steadyTicks / 2 // Further rounds add little, and a crowd's rounds are costly.
	}
	return "all clients were answered"
}
