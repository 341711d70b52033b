package nodes

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// These checks concern the promises that name a time. A fault may pause a process or change the
// speed of its ticks, so each check says which time it counts.

// checkTimestamp requires that no clock has moved a timestamp ahead by more than 2 s (R28). A node
// counts its own ticks between two reports of a peer's clock, so fast ticks add to that.
func (c *checker) checkTimestamp(h *wire.PrepareHeader) {
	extra := 0
	for _, p := range c.s.computers {
		extra = max(extra, p.extraTicks)
	}
	allowed := 2*time.Second + time.Duration(extra)*tickTime
	if now := c.s.Now(); h.Timestamp > now+uint64(allowed.Microseconds()) {
		c.s.fail(FailPromise, "group %d: op %d has timestamp %d, but the time is %d", h.Group, h.Op,
			h.Timestamp, now)
	}
}

// checkExpiryTime requires that a broker's op which deletes expired messages goes by an age that
// the topic has had, and by a time that has truly passed (R28).
func (m *partitionMachine) checkExpiryTime(p *wire.Prepare) {
	s, h := m.check.s, &p.Header
	expires := h.Operation == partition.OperationExpire || retains(h.Operation)
	if !expires || !h.Client.IsZero() || s.plan.upgrade != upgradeDone {
		return // Below feature level 2 the op has no time of its own.
	}
	age, at := binary.LittleEndian.Uint64(p.Body), binary.LittleEndian.Uint64(p.Body[len(p.Body)-8:])
	if ages := m.check.groups[m.group].expiries.ages; !slices.Contains(ages, age) || at > s.Now() {
		s.fail(FailPromise, "group %d: op %d deletes the messages of age %d at time %d, but they "+
			"expire at age %d and the time is %d", m.group, h.Op, age, at, ages[len(ages)-1], s.Now())
	}
}

// checkSyncBegins runs at each tick of a process's own clock. Once a write has stayed unsynced for
// the configured time, the WAL's queue must have a job.
func (c *checker) checkSyncBegins(p *process) {
	t, most := &p.wal, c.s.plan.space.bounds.UnflushedTicks
	if oldest := t.oldestUnsynced(); most == 0 || oldest == 0 || oldest != t.unsyncedBatch {
		t.unsyncedBatch, t.unsyncedTicks = oldest, 0
		return
	}
	t.unsyncedTicks++
	if t.unsyncedTicks >= most && !p.storage.Ready(replica.WALQueue) && len(p.unsyncedPrepares()) > 0 {
		c.s.fail(FailBound, "process %d: has begun no sync of batch %d within %d ticks", p.ID,
			t.unsyncedBatch, most)
	}
}

// oldestUnsynced returns the first unsynced batch that extends a log, or 0.
func (t *walRecord) oldestUnsynced() (sequence uint64) {
	extends := func(x walread.Record) bool { return x.Kind == wal.KindPrepare && !x.Fill }
	synced := max(t.syncedSequence, t.newest.Synced)
	for i := len(t.live) - 1; i >= 0 && t.live[i].Sequence > synced; i-- {
		if slices.ContainsFunc(t.live[i].Records, extends) {
			sequence = t.live[i].Sequence
		}
	}
	return sequence
}

// checkDeadline requires that a broker answers a request by its deadline. ticks leaves out the
// pauses of the process.
func (c *checker) checkDeadline(p *process, ticks int) {
	// A group notices the deadline at its next tick, which a slow clock or a crowded loop delays.
	const lateTicksMax = 30
	if limit := c.s.plan.deadlineTicks(); ticks > limit+lateTicksMax {
		c.s.fail(FailBound, "process %d: answers a client after %d ticks, but its deadline is %d", p.ID,
			ticks, limit)
	}
}

// checkRecordedInTime requires that a process stores a member list or a feature level that it has
// executed, as soon as its disk has space (R25, R30). It must not wait for a further op.
func (c *checker) checkRecordedInTime(p *process) {
	m, isMetadata := p.sessions(metadataGroup).Machine().(*metadataMachine)
	list, l := p.hostOf(metadataGroup).ExecutedMembers(), p.incarnation
	owesList := list != nil && list.Supersedes(p.broker.Members())
	owesLevel := isMetadata && !p.runtime().Holds(m.Levels().Proposed)
	l.unrecordedTicks++
	// watchDisk resets the count at each attempt to record a level, so those must go on while the
	// disk is full.
	isWatched := !owesList && c.s.plan.rates.FullAt > 0
	if !owesList && !owesLevel || p.fullUntil > 0 && !isWatched || l.stalledTasks > 0 {
		l.unrecordedTicks = min(l.unrecordedTicks, 0)
	}
	if owesList && p.fullUntil > 0 { // The task for levels may pause after a write of that list too.
		l.unrecordedTicks = -int(groups.RetryPause / tickTime)
	}
	ticksMax := 2 * shortDeadlineTicks // The task for lists may first wait 2 s for a retirement.
	if !owesList {
		ticksMax = 2 * int(groups.RejoinPause/tickTime)
	}
	if l.unrecordedTicks > ticksMax {
		c.s.fail(FailStalled, "process %d: has not stored what it executed %d ticks ago; member list: "+
			"%t, feature level: %t", p.ID, ticksMax, owesList, owesLevel)
	}
}
