package vsr

import "github.com/viewstamp/viewstamp/impl/wire"

// A replica on an old copy of its storage has forgotten ops and views (R40). Suppose that replicas
// 1 and 2 vote the primary of view 0 out, and commit op 5 in view 1. Replica 1 is then put back to
// view 0. If it followed the old primary again, the two would commit another op 5.
//
// So the replica distrusts its log, and takes the highest view that enough other voters report. It
// cannot have voted or acknowledged above that view. It is then a replica that has restarted with
// an untrusted log and an intact view (R15).
//
// It would not be enough to ignore the messages of lower views. The replica could then enter the
// reported view by a view change, and would trust the log that began that view. That log lacks the
// ops which the replica has acknowledged since.

// Recall restarts a replica whose storage is an old copy, with an untrusted log. The replica keeps
// what it has executed. Send it only while [Replica.CanRecall] holds. Neither the view nor the
// distrust is stored, so the host must send Recall after each boot until the replica has adopted a
// log. Spec: Core!RecallOK.
type Recall struct {
	// View is the highest view that the other voters have reported since the boot. The reports must
	// come from a nack quorum of voters that have forgotten nothing. A view below the replica's own
	// has no effect.
	View wire.View
	// Incarnation replaces Config.Incarnation. It must be new if the replica has sent a message.
	Incarnation wire.Incarnation
}

func (Recall) isInput() {}

// The events of the exchange that precedes [Recall]. The host records them, because the core of an
// old copy takes no step until then. They have no state, and Event.Incarnation names the question.
const (
	// EventAskForViews: an old copy begins to ask the others for their views.
	EventAskForViews Action = "AskForViews"
	// EventReportView: a replica reports Event.View to the old copy Event.To. Spec:
	// Core!ConfirmToWiped.
	EventReportView Action = "ReportView"
)

// CanRecall reports whether the replica waits for no write, so that it can take [Recall]. A replica
// that gets no ticks and no messages reaches that state.
func (r *Replica) CanRecall() bool {
	changesView := r.transition != nil && r.transition.phase != phaseDraining
	storesOps := len(r.appending) > 0 || len(r.filling) > 0
	return !changesView && !storesOps && !r.rebase.storing() && !r.installing()
}

// onRecall takes the new view without a write, because each boot of an old copy asks for it again.
// A wiped replica has its own rule for the views that it has forgotten (wiped.go).
func (r *Replica) onRecall(in Recall) {
	if !r.CanRecall() {
		r.violated("Recall comes while no write is in flight", "view=%d", in.View)
	}
	if r.lost.wiped {
		return
	}
	view := max(r.view, in.View)
	r.transition = &transition{view: view, voters: r.votersOf(view), apply: func(r *Replica) {
		r.status, r.config.Incarnation = StatusRecovering, in.Incarnation
		r.missing.maybeAcked = nil
		r.restoreMissing(Recovered{Untrusted: true})
		r.emit(Event{Action: ActionRestart, View: r.view, Incarnation: in.Incarnation})
	}}
	r.takeEffect()
	r.beginInEpoch()
}
