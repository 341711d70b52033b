package nodes

import "time"

// wallClockError is how far a wrong wall clock is ahead, in microseconds.
const wallClockError = uint64(30 * 24 * time.Hour / time.Microsecond)

// wallClock returns the time that the process reads.
func (p *process) wallClock() uint64 {
	now := p.s.Now()
	kind := p.lastingFault().kind
	if kind == lastingClockAhead {
		return now + wallClockError
	}
	if kind == lastingClockReset {
		return 1 + now/1000
	}
	return now
}

// slowdown returns how many ticks pass for each tick of the node's timers.
func (f lastingFault) slowdown() int {
	if f.kind != lastingSlowClock {
		return 1
	}
	return 2 + f.on%8
}

// speed returns how many ticks a node with a fast clock has in each tick of the run: 2 to 4.
func (f lastingFault) speed() int { return 2 + f.on%3 }

// fastestClock returns the highest speed that any process's clock can have had so far.
func (s *simulation) fastestClock() int {
	fastest := 2 // The fault "skew".
	for _, fault := range s.lastingFaults.nodes {
		if fault.kind == lastingFastClock && s.schedule.Now > s.options.Ticks {
			fastest = max(fastest, fault.speed())
		}
	}
	return fastest
}
