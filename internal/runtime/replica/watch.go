package replica

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// A group that cannot start a view fails silently: its replicas just keep trying. The host logs
// such an outage, with its likely cause and what the operator can do. This file also logs the start
// of a repair.

// outageViews is the number of view-change timeouts after which an outage is logged.
const outageViews = 5

// outage tracks a period in which the replica is not in status normal, so that each reason for it
// is logged once.
type outage struct {
	ticks int
	// lacks is the last op whose body this replica lacked as primary-elect, and lacksIn is the view
	// that it could not start.
	lacks   wire.Op
	lacksIn wire.View
	// diverged is the core's count of RefuseDivergence when the outage began. The count rises when the
	// core refuses a new view's log that lacks a committed op.
	diverged                                 uint64
	loggedWaits, loggedLacks, loggedDiverged bool
}

// watchOutage logs a group that cannot start a view. After more faults than the protocol tolerates,
// the outage is permanent, and only an operator can end it (R12, R13, R15, R16).
func (h *Host) watchOutage() {
	o, log, group := &h.outage, h.config.Log, h.config.Group
	limit := outageViews * h.config.Timers.ViewChangeStatusTicks
	if h.Stop() != vsr.StopNotNormal {
		if o.ticks >= limit {
			log.Info("the group has a primary again", "group", group, "view", h.core.View())
		}
		*o = outage{diverged: h.core.Refused(vsr.RefuseDivergence)}
		return
	}
	o.ticks++
	if o.ticks == limit {
		now := h.core.Standing()
		text := "the group has no primary; it needs a quorum, so start the nodes that are down, " +
			"or, if they run, check that each node is at its listed address"
		if h.group.awaitsRoom.Load() {
			text = "this replica cannot follow a view change, because it has no room to store the view; " +
				"free space on the disk of its data directory, or enlarge that disk"
		} else if now.Wiped {
			text = "the group has no primary; this replica replaces a lost disk and does not count, " +
				"so a quorum of the other nodes must run with their data; if the cluster has never " +
				"held data, move all directories aside, make new ones and format them without --replace"
		} else if now.Untrusted {
			text += "; this replica's log is untrusted, and does not count"
		}
		log.Warn(text+advice.AskStatus, "group", group, "status", now.Status.String(),
			"view", now.View, "untrusted", now.Untrusted, "wiped", now.Wiped)
	}
	if op, view := h.core.Lacks(), h.core.View(); op != 0 {
		// Log the op only when it has blocked this replica in two different views.
		if op == o.lacks && view != o.lacksIn {
			h.logLacking(op)
		}
		o.lacks, o.lacksIn = op, view
	}
	if h.core.Refused(vsr.RefuseDivergence) > o.diverged && !o.loggedDiverged {
		o.loggedDiverged = true
		log.Error("the group cannot start a view: the merged logs lack a committed op; start all "+
			"replicas, or see 'viewstamp give-up --help'", "group", group)
	}
}

// HasLostOp reports that the group cannot start a view, because no replica has supplied an op that
// may be committed. It stays true until a view starts.
func (h *Host) HasLostOp() bool { return h.outage.loggedLacks || h.outage.loggedDiverged }

// logLacking logs an op whose missing body has kept this replica, as primary-elect, from starting
// two views. The op may be lost, or a bad network may merely delay it. So the message points to
// 'viewstamp give-up' only if there is evidence of lost data: a damaged WAL, a failed read, or a
// merge in which no replica has a body.
func (h *Host) logLacking(op wire.Op) {
	o, log := &h.outage, h.config.Log.With("group", h.config.Group, "op", op)
	report := h.storage.Report()
	corrupt := slices.ContainsFunc(report.Discarded, func(d wal.Discard) bool {
		return d.Reason == wal.Corrupt
	})
	lost := corrupt || report.Contradiction != "" || h.readFailed || len(h.core.Blocked()) > 0
	switch {
	case lost && !o.loggedLacks:
		o.loggedLacks = true
		log.Error("the group cannot start a view: no replica has supplied an op that may be " +
			"committed; start all replicas, or see 'viewstamp give-up --help'")
	case !lost && !o.loggedWaits:
		o.loggedWaits = true
		log.Warn("the group cannot start a view yet: an op has not arrived from the other " +
			"replicas; start all replicas, and check the network and their logs")
	}
}

// repairGap is the pause, in microseconds, after which a repaired op counts as the start of a new
// repair, and is logged.
const repairGap = 5_000_000

// logRepair logs the first op of a repair.
func (h *Host) logRepair(op wire.Op) {
	now := h.clock.Now()
	if now-h.progress.repairedAt > repairGap {
		h.config.Log.Info("repairing the log from another replica", "group", h.config.Group, "op", op)
	}
	h.progress.repairedAt = now
}
