package vsr

// The core reads no clock, so its timeouts and retransmissions count the host's ticks. This file
// has the timers, and the work that each one triggers.

// timer counts down ticks. A timer that repeats without progress backs off exponentially, with
// jitter, so that replicas that started together do not stay in step.
type timer struct {
	base     int // ticks
	running  bool
	left     int
	attempts int // since the last progress
}

// restart arms the timer with its base interval plus jitter of up to a half.
func (t *timer) restart(r *Replica) {
	t.attempts = 0
	t.running = true
	t.left = t.base + r.rng.below(t.base/2+1)
}

func (t *timer) startIfStopped(r *Replica) {
	if !t.running {
		t.restart(r)
	}
}

// backoff arms the timer after another attempt without progress.
func (t *timer) backoff(r *Replica) {
	t.attempts++
	interval := t.base * min(1<<min(t.attempts, 4), r.backoffLimit())
	t.left = interval + r.rng.below(interval/2+1)
}

// backoffLimit returns the highest factor of a backoff. The limit is lower after [EnablePreVote]. A
// low limit speeds up repair, because a replica that fetches missing data asks its peers in turn,
// and waits one pause for each dead peer. The high limit remains the default only because recorded
// test schedules depend on its long pauses.
func (r *Replica) backoffLimit() int {
	if !r.preVote.enabled {
		return backoffMax
	}
	return backoffMaxWithPreVote
}

// progress ends the backoff, and shortens the wait to at most the base interval.
func (t *timer) progress() {
	if t.attempts > 0 {
		t.attempts, t.left = 0, min(t.left, t.base)
	}
}

// postpone lengthens the wait to at least the base interval, also if the timer has run out.
func (t *timer) postpone() { t.left = max(t.left, t.base) }

// soon makes the timer fire at the next tick, unless it is backing off.
func (t *timer) soon() {
	if t.attempts == 0 {
		t.left = min(t.left, 1)
	}
}

func (t *timer) stop() { t.running = false }

func (t *timer) due() bool { return !t.running || t.left <= 0 }

// ranOut reports whether the timer has fired, and has not been armed again.
func (t *timer) ranOut() bool { return t.running && t.left <= 0 }

func (t *timer) fired() bool {
	if !t.running {
		return false
	}
	t.left--
	return t.left <= 0
}

// skip counts several ticks at once, but never the last tick of the interval. Only fired lets the
// timer run out.
func (t *timer) skip(ticks int) {
	if t.running && t.left > 1 {
		t.left = max(t.left-ticks, 1)
	}
}

// timers holds a replica's timers. Most run according to the status; see rearm. The timer prepare
// runs while a primary has uncommitted prepares. The timer reads runs while a primary waits for
// confirmations of its view (R19). The timer transfer runs while a checkpoint is fetched, and
// preVote while the replica asks the others to agree to a view change. The timer ask limits the
// rate of RequestStartView. A timer without a period of its own in [Timers] shares that of a
// similar timer.
type timers struct {
	prepare, commit, heartbeat, viewChange, viewChangeStatus, probe, repair, ask timer
	reads, transfer, preVote                                                     timer
}

// rearm sets all timers for the status that the replica has just entered.
func (t *timers) rearm(r *Replica) {
	p := r.config.Timers
	*t = timers{
		prepare: timer{base: p.PrepareTicks}, commit: timer{base: p.CommitTicks},
		heartbeat: timer{base: p.HeartbeatTicks}, viewChange: timer{base: p.ViewChangeTicks},
		viewChangeStatus: timer{base: r.viewChangeTicks()}, probe: timer{base: p.ProbeTicks},
		repair: timer{base: p.RepairTicks}, ask: timer{base: p.ViewChangeTicks},
		transfer: timer{base: p.RepairTicks},
		reads:    timer{base: p.PrepareTicks},
		preVote:  timer{base: p.ViewChangeTicks},
	}
	switch {
	case r.isPrimary():
		t.commit.restart(r)
		if len(r.missing.faulty) > 0 {
			t.repair.restart(r)
		}
		t.commit.soon() // Announce the new primary at once.
		if len(r.pipeline) > 0 {
			t.prepare.restart(r)
			t.prepare.soon() // The backups must acknowledge the inherited ops again.
		}
	case r.status == StatusNormal:
		t.heartbeat.restart(r)
		t.repair.restart(r)
	case r.status == StatusViewChange:
		t.viewChange.restart(r)
		t.viewChangeStatus.restart(r)
		t.repair.restart(r)
	case r.status == StatusRecovering:
		t.probe.restart(r)
		t.probe.soon()
	}
}

// Skip counts ticks that have passed since the last [Tick], but that the host has not delivered.
// Whatever has become due in them happens at the next Tick. A timer that an input has restarted
// meanwhile can fire early, by at most that many ticks. The timers prepare and reads never fire
// early. Outside status normal, and while a change of view or log is being stored, the skipped
// ticks count only for the timer ask.
func (r *Replica) Skip(ticks int) {
	t, p := &r.timers, &r.preVote
	t.ask.left -= ticks
	if r.transition != nil || r.status != StatusNormal {
		return
	}
	for _, running := range [...]*timer{&t.commit, &t.heartbeat, &t.repair, &t.transfer, &t.preVote} {
		running.skip(ticks)
	}
	// The skipped ticks count for retransmission only if the primary still waits for the same work as
	// at the last Tick. Newer work may have begun after those ticks.
	if p.awaited != (awaited{}) && p.awaited == r.awaits() {
		p.stalled += ticks
		t.prepare.skip(ticks)
		t.reads.skip(ticks)
	}
}

// onTick advances the timers, and does the work of those that run out. While a change of view or
// log is being stored, only the retransmission of prepares continues.
func (r *Replica) onTick() {
	t := &r.timers
	t.ask.left--
	if t.prepare.fired() {
		if len(r.pipeline) == 0 {
			t.prepare.stop()
		} else {
			r.retransmit()
			t.prepare.backoff(r)
		}
	}
	if r.transition != nil {
		return
	}
	if r.mutantHasSecondDriver() {
		r.mutantTruncateOnStall()
	}
	if t.reads.fired() {
		r.repeatRound()
		t.reads.backoff(r)
	}
	if t.commit.fired() {
		r.sendCommit()
		t.commit.restart(r)
	}
	if t.transfer.fired() {
		r.repeatTransfer()
	}
	if t.repair.fired() {
		r.requestPrepares()
		switch {
		case r.starves():
			r.startViewChange()
		case r.lacksPrepares():
			t.repair.backoff(r)
		case r.isPrimary():
			t.repair.stop() // A primary repairs only corrupt bodies, and has none left (R13).
		default:
			t.repair.restart(r)
		}
	}
	if r.status == StatusViewChange {
		r.advanceViewChange()
	}
	if t.viewChange.fired() {
		r.repeatViewChange()
		t.viewChange.backoff(r)
	}
	if t.probe.fired() {
		t.probe.backoff(r)
		r.probe()
	}
	if r.transition == nil && (t.heartbeat.fired() || t.viewChangeStatus.fired()) {
		r.timeOut()
	}
	r.tickPreVote()
	r.tickStall()
}
