package replica

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Replicating a request that will not execute wastes an op, and a full disk must refuse requests
// before they enter the log. The host therefore checks each request against the client table and
// the free space, and gives the core only those that pass.

// Refusal is the reason why a host did not accept a request.
type Refusal uint8

// The refusals.
const (
	RefuseNotPrimary Refusal = iota + 1 // another replica is the primary, or none is
	RefuseBusy                          // the core refused it, as for a full queue
	RefuseFull                          // the disk is full
	RefuseTooLarge                      // it does not fit into the log
	RefuseSession                       // the client table answers it without an op
	refusalCount
)

var refusalNames = [refusalCount]string{
	RefuseNotPrimary: "not_primary", RefuseBusy: "busy", RefuseFull: "disk_full",
	RefuseTooLarge: "too_large", RefuseSession: "session",
}

// String returns the name in snake_case, suitable for a metric's label.
func (r Refusal) String() string { return lists.Name(refusalNames[:], r, "refusal") }

// Refusals lists all reasons.
func Refusals() []Refusal { return lists.Span(RefuseNotPrimary, refusalCount-1) }

// Request handles a client's request, in which the caller has set the authenticated user. The reply
// goes out through [Network], at once or after the request has executed. The call causes no reply
// if the same request is in flight, or if the client table cannot answer yet; the client then
// retries. The host keeps the body, so the caller must not change it.
func (h *Host) Request(m *wire.Request) {
	summary := h.Standing()
	h.noteView(summary.View)
	var answer clienttable.Answer
	switch {
	case summary.Leads && h.config.NoPreflight:
		answer.Kind = clienttable.Prepare
	case summary.Leads:
		answer = h.sessions.Judge(&h.preflight, m)
		if h.mayBeOrphaned(m, answer, summary.Head) {
			answer = clienttable.Answer{Kind: clienttable.Prepare}
		}
	default:
		answer = h.sessions.Answer(m)
	}
	switch answer.Kind {
	case clienttable.InFlight:
		return
	case clienttable.Prepare:
	case clienttable.Silent:
		if summary.Leads {
			return
		}
	case clienttable.SessionGiven, clienttable.Replied, clienttable.Gone, clienttable.Refused,
		clienttable.Over, clienttable.Taken, clienttable.NotAccepted:
		h.counters.Refused[RefuseSession]++
		h.reply(replyTo(m), answer)
		return
	}
	switch {
	case !summary.Leads:
		h.refuse(replyTo(m), RefuseNotPrimary)
	case h.full() || h.refusesForSpace(m.Operation):
		h.refuse(replyTo(m), RefuseFull)
	case len(m.Body) > h.storage.bodyMax():
		h.refuse(replyTo(m), RefuseTooLarge)
	default:
		stamped := *m
		if admit := h.config.Admit; admit != nil {
			if status := admit(&stamped); status != 0 {
				h.send(replyTo(m), status)
				return
			}
		}
		stamped.Timestamp = h.clock.Now()
		stamped.Cluster, stamped.Group = h.storage.options.Cluster, h.config.Group
		h.preflight.Waits(statemachine.MessageOfRequest(&stamped)) // Detects retries while it is queued.
		h.receive(&stamped)
	}
}

func (h *Host) refuse(r *wire.Reply, why Refusal) {
	h.counters.Refused[why]++
	status := StatusNotAccepted
	switch why {
	case RefuseTooLarge:
		status = StatusTooLarge
	case RefuseFull:
		status = StatusDiskFull
	case RefuseNotPrimary, RefuseBusy, RefuseSession, refusalCount:
	}
	h.send(r, status)
}
