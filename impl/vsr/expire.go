package vsr

// A model checker that drives real cores cannot count ticks, because each remaining tick would make
// another state. It chooses instead which timer expires next, and erases all counts after each
// step.

// Timer names a timer of a replica.
type Timer uint8

// The timers that retransmit or retry. To end a view, a model checker sends [LeaveView].
const (
	// TimerNone expires no timer. The tick only runs the work that every tick does.
	TimerNone Timer = iota + 1
	TimerPrepare
	TimerCommit
	TimerViewChange
	TimerRepair
	TimerProbe
	TimerReads
	TimerTransfer
)

// Expire is a tick at which only the named timer runs out, whatever its count. Attempts is how
// often the timer has run out before without progress. Expire is for model checkers; a host sends
// [Tick].
type Expire struct {
	Timer    Timer
	Attempts int
}

func (Expire) isInput() {}

// neverTicks is more ticks than a model checker ever sends.
const neverTicks = 1 << 30

func (r *Replica) onExpire(in Expire) {
	r.ForgetTime()
	if t := r.timers.named(in.Timer); t != nil && t.running {
		t.left, t.attempts = 1, in.Attempts
	}
	if in.Timer == TimerRepair {
		r.rotation.asked = in.Attempts
	}
	r.onTick()
}

// ForgetTime resets all state that depends only on elapsed ticks: remaining intervals, backoff,
// jitter and the rotation of repair peers. A model checker calls it after each Step, so that states
// which differ only in timing become equal. It also lifts the rate limit on RequestStartView.
func (r *Replica) ForgetTime() {
	t := &r.timers
	for _, timer := range t.all() {
		timer.left, timer.attempts = neverTicks, 0
	}
	t.ask.running = false
	r.rng, r.rotation = jitter{}, peerRotation{}
	r.preVote.stalled, r.viewChangeDoublings = 0, 0
}

// ResumeTime ends [Replica.ForgetTime]: each running timer begins again, so that a model checker
// can go on with [Tick].
func (r *Replica) ResumeTime() {
	r.rng = newJitter(r.config)
	for _, timer := range r.timers.all() {
		if timer.running {
			timer.restart(r)
		}
	}
}

func (t *timers) all() []*timer {
	return []*timer{
		&t.prepare, &t.commit, &t.heartbeat, &t.viewChange, &t.viewChangeStatus, &t.probe,
		&t.repair, &t.ask, &t.reads, &t.transfer, &t.preVote,
	}
}

func (t *timers) named(name Timer) *timer {
	switch name {
	case TimerNone:
	case TimerPrepare:
		return &t.prepare
	case TimerCommit:
		return &t.commit
	case TimerViewChange:
		return &t.viewChange
	case TimerRepair:
		return &t.repair
	case TimerProbe:
		return &t.probe
	case TimerReads:
		return &t.reads
	case TimerTransfer:
		return &t.transfer
	}
	return nil
}
