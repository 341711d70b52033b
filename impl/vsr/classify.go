package vsr

import "github.com/viewstamp/viewstamp/impl/wire"

// Admission classifies an incoming prepare (R8). A prepare at or below the log's head may be a
// duplicate, or may bring a body that the replica lacks. Op numbers alone cannot tell the two
// apart, and only the duplicate may be dropped (iggy#4075).
type Admission uint8

// The classes.
const (
	AdmitNext          Admission = iota + 1 // extends the log: store it, then acknowledge
	AdmitFill                               // a missing body of the log: store it, then acknowledge
	RefuseGap                               // beyond the next op: repair fetches the ops between
	RefuseDuplicate                         // stored already: acknowledge again
	RefuseStoring                           // being stored: the acknowledgement will follow
	RefuseConflict                          // another prepare is at this op: never acknowledge
	RefuseOldView                           // prepared in an older view, and not in the log
	RefuseNewerView                         // the view has moved on: ask for its log
	RefuseNotNormal                         // in a view change or recovering
	RefuseIsPrimary                         // a primary makes its own prepares
	RefuseTransferring                      // a checkpoint is being installed: repair follows
	RefuseReleased                          // committed, and at or below the log's base
)

var admissionNames = [...]string{
	AdmitNext: "next", AdmitFill: "fill", RefuseGap: "gap", RefuseDuplicate: "duplicate",
	RefuseStoring: "storing", RefuseConflict: "conflict", RefuseOldView: "old_view",
	RefuseNewerView: "newer_view", RefuseNotNormal: "not_normal",
	RefuseIsPrimary: "is_primary", RefuseTransferring: "transferring",
	RefuseReleased: "released",
}

// String returns the name as in traces and scenarios.
func (a Admission) String() string {
	if a >= 1 && int(a) < len(admissionNames) {
		return admissionNames[a]
	}
	return "invalid"
}

// arrival holds the facts on which the classification of a prepare depends.
type arrival struct {
	status        Status
	primary       bool
	installing    bool      // a checkpoint is being installed
	view          wire.View // of the replica
	preparedIn    wire.View // of the prepare
	base          wire.Op   // of the log
	head          wire.Op   // of the log
	appending     wire.Op   // the op of the last prepare being appended, or else head
	op            wire.Op   // of the prepare
	sameIdentity  bool      // this exact prepare is in the log or is being appended
	stored        bool      // its body is stored
	storing       bool      // its body is being stored
	parentMatches bool      // its parent is the head (or the last being stored)
}

// classify is the decision table of R8; the first match wins. The table checks status and view,
// then the op's position, then the prepare's identity, and last whether its body is stored.
// a.appending is the log's head as it will be once the pending appends are stored.
func classify(a arrival) Admission {
	switch {
	case a.preparedIn > a.view:
		return RefuseNewerView
	case a.status != StatusNormal:
		return RefuseNotNormal
	case a.primary:
		return RefuseIsPrimary
	case a.installing:
		return RefuseTransferring
	case a.op <= a.base:
		return RefuseReleased
	case a.op <= a.appending && !a.sameIdentity && a.preparedIn < a.view:
		return RefuseOldView // superseded by a view change
	case a.op <= a.appending && !a.sameIdentity:
		return RefuseConflict
	case a.storing:
		return RefuseStoring
	case a.op <= a.head && a.stored:
		return RefuseDuplicate
	case a.op <= a.head:
		return AdmitFill
	case a.preparedIn < a.view:
		return RefuseOldView // above the log of this view: no replica adopted it
	case a.op > a.appending+1:
		return RefuseGap
	case !a.parentMatches:
		return RefuseConflict
	}
	return AdmitNext
}

func (r *Replica) classify(h *wire.PrepareHeader) Admission {
	id := h.ID()
	nextOp, parent := r.next()
	a := arrival{
		status: r.status, primary: r.isPrimary(), installing: r.installing(),
		view: r.view, preparedIn: h.View,
		base: r.log.base.Op, head: r.log.head(), appending: nextOp - 1, op: h.Op,
		sameIdentity: r.log.contains(id), stored: r.bodies.has(id),
		storing:       r.isFilling(id),
		parentMatches: h.Parent == parent,
	}
	for i := range r.appending {
		if r.appending[i].prepare.Header.ID() == id {
			a.sameIdentity, a.storing = true, true
		}
	}
	return classify(a)
}
