package nodes

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// In a settled cluster all logs are equal, so a healthy quorum has nothing to recover from. Real
// faults also begin in the middle of other trouble. A rough onset leaves gaps in logs, unfinished
// view changes and stalled primaries, which the quorum must then resolve without the other nodes.

const (
	// Links fail at random for up to turmoilTicksMax. All then fail for up to blackoutTicksMax, which
	// is longer than a primary keeps its heartbeats without progress.
	turmoilTicksMax, blackoutTicksMax = 200, 400
	// onsetKillOdds is of how many ticks of the turmoil one kills a node.
	onsetKillOdds = 300
)

// runRoughOnset disturbs all nodes and links under load. It loses no stored data. It leaves the
// clients cut off, because a new request could hide that the ops in flight are stuck.
func (s *simulation) runRoughOnset() {
	s.result.Injected[lastingRoughOnset]++
	random := s.random.lasting
	changeOdds := random.Pick(2, 10, 50)
	s.network.NoticedAt = never
	for range s.ticks(random.Between(10, turmoilTicksMax)) {
		if random.Chance(1, changeOdds) {
			s.blockLinks(func(int) bool { return random.Chance(1, 3) })
		}
		if random.Chance(1, onsetKillOdds) {
			s.processes[random.IntN(len(s.processes))].killIfUndamaged()
		}
		s.beginRound()
	}
	// A healthy node misses the last ops, which nodes that are about to fail can still commit.
	s.blockLinks(func(to int) bool { return to == s.lastingFaults.hub })
	for range s.ticks(random.Pick(0, 5, 20, 40)) {
		s.beginRound()
	}
	s.cutClients(true)
	for range s.ticks(random.Pick(random.IntN(blackoutTicksMax), blackoutTicksMax)) {
		s.blockLinks(func(int) bool { return true })
	}
}

func (s *simulation) cutClients(cut bool) {
	for _, p := range s.processes {
		s.network.ClientsCut[p.ID] = cut
	}
}

// watchOpsInFlight lets the clients in again once each healthy replica has executed its log. It
// returns what is still missing.
func (l *lastingPhase) watchOpsInFlight(s *simulation) string {
	for _, p := range s.processes {
		if l.faults.nodes[p.ID].kind != healthy {
			continue
		}
		for _, h := range p.hosts {
			now := h.Standing()
			if now.CommitMin < now.Head && !s.gone(h.Group()) && !l.servedByFaultyPrimary(s, h) {
				return fmt.Sprintf("process %d, group %d has not executed its log", p.ID, h.Group())
			}
		}
	}
	l.draining = false
	s.cutClients(false)
	return "the ops in flight were executed"
}

// servedByFaultyPrimary reports whether a faulty node leads a replica's group, and has executed its
// log. Such a primary keeps its view while it reaches a quorum, which need not include the replica.
func (l *lastingPhase) servedByFaultyPrimary(s *simulation, of *replica.Host) bool {
	serves := func(h *replica.Host) bool {
		now := h.Standing()
		return h.Group() == of.Group() && now.Leads && now.View >= l.views[h.Group()] &&
			now.CommitMin == now.Head
	}
	return slices.ContainsFunc(s.processes, func(p *process) bool {
		return p.Up && l.faults.nodes[p.ID].kind != healthy && slices.ContainsFunc(p.hosts, serves)
	})
}

// ticks lets a tick pass after each of n iterations, or until the run has failed.
func (s *simulation) ticks(n int) func(yield func() bool) {
	return func(yield func() bool) {
		for i := 0; i < n && s.result.Failure == nil && yield(); i++ {
			s.tick()
		}
	}
}

// killIfUndamaged spares a node whose boot would find damage from the first phase. Its log would
// become untrusted, and the promise of progress needs a quorum of trusted logs (R15).
func (p *process) killIfUndamaged() {
	if !p.unseenDamage && !p.damage.lasting {
		p.Crash(false)
	}
}

// blockLinks decides for each direction of each link whether it loses its packets.
func (s *simulation) blockLinks(blocked func(to int) bool) {
	for _, from := range s.processes {
		for _, to := range s.processes {
			s.network.Blocked[from.ID][to.ID] = from != to && blocked(to.ID)
		}
	}
}
