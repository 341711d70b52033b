package detector

// 4,000 clients saturate the primary A. A heartbeat then waits 0.2 s until A reads it, so all its
// routes seem congested. A also misses half of its ticks, so its own heartbeats are rare. If A
// therefore counted as unfit, its clients would all log in at B, and saturate that node in turn.
//
// So a node whose own work waits for its processors is crowded. It takes no part in measuring round
// trips, and sends its heartbeats after half as many ticks. A pause still makes it late.

// ObserveLoad notes before each tick whether this node is crowded. The state lasts for a timeout,
// because the clients' requests come in waves.
func (d *Detector) ObserveLoad(crowded bool) {
	d.crowded = max(d.crowded-1, 0)
	if crowded {
		d.crowded = d.times.Timeout
	}
}

// Crowded reports that this node must send no echoes.
func (d *Detector) Crowded() bool { return d.crowded > 0 }

// HeartbeatTicks returns the period of this node's heartbeats. They are overdue at the peers if it
// gets under a third of its ticks, or under a sixth while it is crowded. Below that, its groups
// would soon lose their views.
func (d *Detector) HeartbeatTicks() int {
	if d.Crowded() {
		return max(d.times.Interval/2, 1)
	}
	return d.times.Interval
}
