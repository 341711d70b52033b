package vsr

import "github.com/viewstamp/viewstamp/impl/wire"

// Refusal is the reason why the core ignored an input. Every refusal is counted and traced.
type Refusal uint8

// The refusals.
const (
	RefuseCluster      Refusal = iota + 1 // another cluster's message (R20)
	RefuseGroup                           // another group's message (R20)
	RefuseSender                          // not one of the other replicas (R20)
	RefuseCommand                         // a command that the core does not handle
	RefuseInTransition                    // a change of view or log is not durable yet
	RefuseNotPrimary                      // a message for the primary, at another replica
	RefuseQueueFull                       // a request, but the queue is full
	RefuseTooLarge                        // a request with too large a body
	RefuseOperation                       // a request whose operation is not for the log
	RefuseUnderWay                        // a request that waits or is in the pipeline
	RefuseStale                           // a message of an older view
	RefuseNewer                           // a message of a newer view; the replica requests its log
	RefuseStatus                          // a message that does not apply in this status
	RefuseUnknownOp                       // names an op outside the pipeline, or no stored checkpoint
	RefusePrepare                         // a prepare; its class gives the reason (R8)
	RefuseUnsolicited                     // an unwanted StartView (R4), or checkpoint chunk or offer
	RefuseRepeated                        // a duplicate, such as of a vote
	RefuseBrokenLog                       // a log that does not begin at its base, or is no hash chain
	RefuseDivergence                      // a log without an op that was executed here
	RefuseTooLong                         // uncommitted ops beyond any pipeline
	RefuseTooManyReads                    // the limit of waiting reads is reached
	RefuseViewChanged                     // a read or request that waited when the view ended
	RefuseOtherRound                      // a confirmation for another round (R19, R4)
	RefuseWiped                           // a view change, but the disk was lost (R16)
	refusalCount
)

var refusalNames = [refusalCount]string{
	RefuseCluster: "cluster", RefuseGroup: "group", RefuseSender: "sender",
	RefuseCommand: "command", RefuseInTransition: "in_transition",
	RefuseNotPrimary: "not_primary", RefuseQueueFull: "queue_full",
	RefuseTooLarge: "too_large", RefuseOperation: "operation", RefuseUnderWay: "under_way",
	RefuseStale: "stale", RefuseNewer: "newer", RefuseStatus: "status",
	RefuseUnknownOp: "unknown_op", RefusePrepare: "prepare",
	RefuseUnsolicited: "unsolicited", RefuseRepeated: "repeated",
	RefuseBrokenLog: "broken_log", RefuseDivergence: "divergence",
	RefuseTooLong:      "too_long",
	RefuseTooManyReads: "too_many_reads", RefuseViewChanged: "view_changed",
	RefuseOtherRound: "other_round", RefuseWiped: "wiped",
}

// String returns the name as in traces and metrics.
func (f Refusal) String() string {
	if f >= 1 && f < refusalCount {
		return refusalNames[f]
	}
	return "invalid"
}

// Refusals lists all reasons.
func Refusals() []Refusal {
	var out []Refusal
	for f := RefuseCluster; f < refusalCount; f++ {
		out = append(out, f)
	}
	return out
}

// refuseOwn counts the refusal of an input that is not a message.
func (r *Replica) refuseOwn(reason Refusal) {
	r.refused[reason]++
	r.emit(Event{Action: EventRefuse, Stutter: true, Reason: reason, View: r.view})
}

func (r *Replica) refuse(reason Refusal, m wire.Message) {
	r.refused[reason]++
	if !r.config.RecordEvents {
		return
	}
	r.emit(Event{
		Action: EventRefuse, Stutter: true, Reason: reason, View: m.InView(),
		From: m.From(), HasFrom: m.From() != wire.NoReplica,
	})
}
