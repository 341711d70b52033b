package nodes

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// lastingKind is a fault that a node keeps for the whole lasting phase.
type lastingKind string

const (
	healthy          lastingKind = ""
	lastingDown      lastingKind = "lasting_down"
	lastingDeaf      lastingKind = "lasting_deaf" // It sends, but receives nothing.
	lastingMute      lastingKind = "lasting_mute" // It receives, but nothing that it sends arrives.
	lastingCutOff    lastingKind = "lasting_cut_off"
	lastingOneWay    lastingKind = "lasting_one_way" // Each direction of each link may be cut.
	lastingFlapping  lastingKind = "lasting_flapping"
	lastingHungDisk  lastingKind = "lasting_hung_disk"
	lastingSlowDisk  lastingKind = "lasting_slow_disk"
	lastingCrashLoop lastingKind = "lasting_crash_loop"
	lastingPauses    lastingKind = "lasting_pauses"
	lastingFastClock lastingKind = "lasting_fast_clock"
	lastingSlowClock lastingKind = "lasting_slow_clock"
	// The wall clock is a month ahead, or has gone back to 1970.
	lastingClockAhead lastingKind = "lasting_clock_ahead"
	lastingClockReset lastingKind = "lasting_clock_reset"
	// All that the node receives, or all that it sends, arrives later and later.
	lastingCongested lastingKind = "lasting_congested"

	// lastingPartial counts the runs in which only one healthy node reaches all the others.
	lastingPartial = "lasting_partial_partition"
	// lastingLag counts the runs in which a healthy node first misses some ops.
	lastingLag = "lasting_lag"
	// lastingRoughOnset counts the runs in which the faults begin in an unsettled cluster.
	lastingRoughOnset = "lasting_rough_onset"
)

var lastingKinds = []lastingKind{
	lastingDown, lastingDeaf, lastingMute, lastingCutOff, lastingOneWay, lastingFlapping,
	lastingHungDisk, lastingSlowDisk, lastingCrashLoop, lastingPauses, lastingFastClock,
	lastingSlowClock, lastingClockAhead, lastingClockReset, lastingCongested,
}

// hungTicks is how often work that waits for a hung disk checks whether the phase has ended.
const hungTicks = 20

// congestedTicksMax is the delay at which the queue of a congested link stops growing.
const congestedTicksMax = 500

// lastingNames lists what the phase counts in [Result].Injected.
func lastingNames() []string {
	kinds := lists.Map(lastingKinds, func(kind lastingKind) string { return string(kind) })
	return append([]string{lastingPartial, lastingLag, lastingRoughOnset}, kinds...)
}

// lastingFault is the fault of one node.
type lastingFault struct {
	// kind is healthy if the node has no fault.
	kind lastingKind
	// on is the number of ticks for which a recurring fault is active. Other faults derive their
	// strength from it.
	on int
	// off is the number of ticks until it is active again.
	off int
}

// active reports whether a recurring fault is on at a tick.
func (f lastingFault) active(now int) bool { return now%(f.on+f.off) < f.on }

// lastingFaults are the faults of all nodes and links.
type lastingFaults struct {
	// nodes has the fault of each node.
	nodes [processesMax]lastingFault
	// cut has the links that never work.
	cut testbed.Links
	// flapping has the links that fail while linkFault is active.
	flapping testbed.Links
	// linkFault is the rhythm of the flapping links.
	linkFault lastingFault
	// hub is a healthy node whose links to all healthy nodes work.
	hub int
	// partial is set if links between the healthy nodes other than the hub fail.
	partial bool
	// unnoticed is set if sockets stay connected over a failed link, as they do behind a firewall
	// that drops packets.
	unnoticed bool
	// lagging is a healthy node that at first receives nothing.
	lagging int
	// lagsUntil is the tick at which that ends, or 0 if no node lags.
	lagsUntil int
	// roughOnset reports that other trouble comes first (lasting_onset.go).
	roughOnset bool
}

// drawLastingFaults chooses a healthy view-change quorum, and a fault for every other node.
func drawLastingFaults(random random, nodes members.Nodes) lastingFaults {
	recurring := func(kind lastingKind) lastingFault {
		return lastingFault{kind: kind, on: random.Between(10, 300), off: random.Between(10, 300)}
	}
	order, quorum := random.Perm(nodes.Count()), vsr.QuorumsOf(nodes.Count()).ViewChange
	for i, place := range order {
		order[i] = int(nodes.At(uint64(place)))
	}
	f := lastingFaults{hub: order[0], linkFault: recurring(lastingFlapping)}
	for _, node := range order[quorum:] {
		f.nodes[node] = recurring(lastingKinds[random.IntN(len(lastingKinds))])
		f.cutLinksOf(node, nodes, random)
	}
	if spokes := order[1:quorum]; len(spokes) > 1 && random.Chance(1, 2) {
		f.partial = true
		for _, from := range spokes {
			for _, to := range spokes {
				f.cut[from][to] = from != to && random.Chance(2, 3)
				f.flapping[from][to] = from != to && random.Chance(1, 2)
			}
		}
	}
	if random.Chance(1, 4) {
		f.lagging, f.lagsUntil = order[quorum-1], random.Between(100, 500)
	}
	f.unnoticed = random.Chance(1, 2)
	f.roughOnset = random.Chance(1, 2)
	return f
}

// begin counts the faults, and makes their times count from now.
func (f *lastingFaults) begin(s *simulation) {
	for _, fault := range f.nodes {
		if fault.kind != healthy {
			s.result.Injected[string(fault.kind)]++
		}
	}
	if f.partial {
		s.result.Injected[lastingPartial]++
	}
	if f.lagsUntil > 0 {
		s.result.Injected[lastingLag]++
		f.lagsUntil += s.schedule.Now
	}
	s.network.NoticedAt = 0
	if f.unnoticed {
		s.network.NoticedAt = never
	}
}

// cutLinksOf cuts the links that a node's fault breaks.
func (f *lastingFaults) cutLinksOf(node int, nodes members.Nodes, random random) {
	kind := f.nodes[node].kind
	for peer := range nodes.All {
		if int(peer) == node {
			continue
		}
		inbound := kind == lastingDeaf || kind == lastingCutOff
		outbound := kind == lastingMute || kind == lastingCutOff
		if kind == lastingOneWay {
			inbound, outbound = random.Chance(1, 3), random.Chance(1, 3)
		}
		f.cut[peer][node] = f.cut[peer][node] || inbound
		f.cut[node][peer] = f.cut[node][peer] || outbound
	}
}

// apply injects the faults of the next tick.
func (f *lastingFaults) apply(s *simulation) {
	now := s.schedule.Now
	flaps := func(node int) bool {
		return f.nodes[node].kind == lastingFlapping && f.nodes[node].active(now)
	}
	for _, p := range s.processes {
		from := p.ID
		for _, peer := range s.processes {
			to := peer.ID
			broken := f.cut[from][to] || f.flapping[from][to] && f.linkFault.active(now)
			lags := to == f.lagging && now < f.lagsUntil
			s.network.Blocked[from][to] = from != to && (broken || lags || flaps(from) || flaps(to))
			if f.congests(from, to) && now%2 == 0 {
				s.network.Latency[from][to] = min(s.network.Latency[from][to]+1, congestedTicksMax)
			}
		}
		switch fault := f.nodes[from]; {
		case fault.kind == lastingDown, fault.kind == lastingCrashLoop && now%(fault.on+fault.off) == 0:
			p.Crash(false)
		case fault.kind == lastingPauses && fault.active(now) && !p.Paused():
			p.PausedUntil = now + fault.on
		}
	}
}

// congests reports whether a link leads to a congested node, or from it. The seed picks which.
func (f *lastingFaults) congests(from, to int) bool {
	sender, receiver := f.nodes[from], f.nodes[to]
	return sender.kind == lastingCongested && sender.on%2 == 1 ||
		receiver.kind == lastingCongested && receiver.on%2 == 0
}

// lastingFault returns the fault that the process has now. It is zero outside of the lasting phase.
func (p *process) lastingFault() lastingFault {
	if p.s.lasting == nil {
		return lastingFault{}
	}
	return p.s.lasting.faults.nodes[p.ID]
}

// String names the faults for the report of a failure.
func (f *lastingFaults) String() string {
	words := []string{fmt.Sprintf("hub p%d", f.hub)}
	for node, fault := range f.nodes {
		if fault.kind != healthy {
			words = append(words, fmt.Sprintf("p%d %s %d/%d", node, fault.kind, fault.on, fault.off))
		}
		for to := range f.nodes {
			if f.cut[node][to] {
				words = append(words, fmt.Sprintf("%d-/>%d", node, to))
			} else if f.flapping[node][to] {
				words = append(words, fmt.Sprintf("%d-?>%d", node, to))
			}
		}
	}
	return strings.Join(words, ", ")
}
