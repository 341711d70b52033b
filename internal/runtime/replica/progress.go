package replica

import (
	"math"
	"math/bits"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A replica in status normal may still lack much of its group's data. An operator must know that
// before stopping another node. This file tracks how far the replica has caught up.

// Progress reports how far a replica is from holding all data of its group.
type Progress struct {
	vsr.Holdings
	// Target is the op that the replica must execute before it has caught up. It starts as the head of
	// the log that the replica adopted last. That log contains every committed op that the replica, or
	// a lost disk in its place, has ever acknowledged. The first commit number from the primary, or an
	// installed checkpoint, may raise it.
	Target wire.Op
	// Unconfirmed reports that the replica does not know yet whether its group has committed ops above
	// Target. That is so after a backup has adopted a log, and after a start with an empty log
	// (Config.Confirm).
	Unconfirmed bool
	// Corrupt reports that a segment or the snapshot is corrupt, and has not been repaired yet.
	Corrupt bool
	// Halted reports that the group went on without an op that this replica has executed, or that the
	// replica's state differs from its peers' state. The replica keeps its state and takes no part in
	// the group any more.
	Halted bool
}

// progress is what a host tracks for [Progress].
type progress struct {
	target      wire.Op
	unconfirmed bool
	// confirmedBy has one bit for each peer that has answered askForConfirmation.
	confirmedBy uint8
	corrupt     bool
	// ticks counts the calls of askForConfirmation, which asks once in each heartbeat period.
	ticks int
	// repairedAt is the time at which repair last delivered an op.
	repairedAt uint64
}

// confirmRound is the round number of the ConfirmView messages that the host itself sends. The core
// sends that message too, with rounds from 1, so this number keeps the answers apart.
const confirmRound = math.MaxUint64

// Progress returns how far the replica is from holding all data of its group.
func (h *Host) Progress() Progress {
	p := &h.progress
	return Progress{
		Holdings: h.core.Holdings(), Target: p.target, Unconfirmed: p.unconfirmed,
		Corrupt: p.corrupt || h.repair.snapshot > 0,
		Halted:  h.Halted(),
	}
}

// Halted is [Progress].Halted. It is false for a replica whose snapshot is unreadable, which
// reports Corrupt instead.
func (h *Host) Halted() bool { return h.phase.is(halted) && h.repair.snapshot == 0 }

// adopted records the target once a change of view or log has taken effect. A backup may have
// received the view's initial log, which can be long out of date. The backup therefore stays
// unconfirmed until the primary has sent it a commit number.
func (h *Host) adopted() {
	if summary := h.core.Standing(); summary.Status == vsr.StatusNormal {
		h.progress.target, h.progress.unconfirmed = summary.Head, !summary.Leads
		h.config.Log.Info("view started", "group", h.config.Group, "view", summary.View,
			"primary", summary.Primary, "op", summary.Head)
	}
}

// askForConfirmation lets the primary of a new, empty log ask whether its view is still current.
// The others may have elected a successor and filled the log while this process was down.
func (h *Host) askForConfirmation() {
	p, summary := &h.progress, h.core.Standing()
	due := p.ticks%h.config.Timers.CommitTicks == 0
	p.ticks++
	if !due || !summary.Leads {
		return
	}
	m := &wire.ConfirmView{
		Cluster: h.storage.options.Cluster, Group: h.config.Group, View: summary.View,
		Replica: h.config.Replica, Incarnation: h.storage.options.Incarnation, Round: confirmRound,
	}
	for to := range h.config.voters(summary.View).All {
		if to != h.config.Replica {
			h.sendTo(to, m)
		}
	}
}

// confirm checks a message for evidence of which ops the group has committed. At a backup, the
// evidence is the primary's commit number. At the primary, it is a quorum that confirms the view.
func (h *Host) confirm(m wire.Message) {
	p, summary := &h.progress, h.core.Standing()
	if m.InView() != summary.View || summary.Status != vsr.StatusNormal {
		return
	}
	switch m := m.(type) { //nolint:gochecksumtype // No other message is evidence.
	case *wire.Commit:
		if m.Replica == summary.Primary {
			p.target, p.unconfirmed = max(p.target, m.Commit), false
		}
	case *wire.ConfirmViewOK:
		if summary.Leads && m.Incarnation == h.storage.options.Incarnation {
			p.confirmedBy |= 1 << m.Replica
			p.unconfirmed = 1+bits.OnesCount8(p.confirmedBy) <
				vsr.QuorumsOf(h.config.voters(summary.View).Count()).Replication
		}
	}
}

// CheckQuery starts a repair if the last query of the state machine found corruption. A caller that
// queries the state machine directly calls it after a failed query.
func (h *Host) CheckQuery() { h.CheckRead(h.sessions.Unreadable()) }
