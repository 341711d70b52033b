package replica

import (
	"github.com/viewstamp/viewstamp/impl/clienttable"
	"github.com/viewstamp/viewstamp/impl/statemachine"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/lists"
)

// Refusal says why a host did not pass a request on.
type Refusal uint8

// The refusals.
const (
	RefuseNotPrimary Refusal = iota + 1 // another replica is the primary, or none is
	RefuseBusy                          // the core has no room for it now
	RefuseFull                          // the disk is full
	RefuseTooLarge                      // it does not fit into the log
	RefuseSession                       // the client table has another answer than to prepare it
	refusalCount
)

var refusalNames = [refusalCount]string{
	RefuseNotPrimary: "not_primary", RefuseBusy: "busy", RefuseFull: "disk_full",
	RefuseTooLarge: "too_large", RefuseSession: "session",
}

// String returns the name in snake_case, fit for a metric's label.
func (r Refusal) String() string { return lists.Name(refusalNames[:], r, "refusal") }

// Refusals lists them.
func Refusals() []Refusal {
	var all []Refusal
	for r := RefuseNotPrimary; r < refusalCount; r++ {
		all = append(all, r)
	}
	return all
}

// Request takes a request of a client, whose user has been authenticated and stands in it. The
// reply goes out through [Network], now or once the request has executed; there is none if the
// same request is under way, or another replica or time has to answer. The client sends again.
// The host keeps the body: nobody may change it.
func (h *Host) Request(m *wire.Request) {
	standing := h.core.Standing()
	h.noteView(standing.View)
	var answer clienttable.Answer
	switch {
	case standing.Leads && h.config.NoPreflight:
		answer.Kind = clienttable.Prepare
	case standing.Leads:
		answer = h.sessions.Judge(&h.preflight, m)
	default:
		answer = h.sessions.Answer(m)
	}
	switch answer.Kind {
	case clienttable.InFlight:
		return
	case clienttable.Prepare:
	case clienttable.Silent:
		if standing.Leads {
			return
		}
	case clienttable.SessionGiven, clienttable.Replied, clienttable.Gone, clienttable.Refused,
		clienttable.Over, clienttable.Taken, clienttable.NotAccepted:
		h.counters.Refused[RefuseSession]++
		h.reply(replyTo(m), answer)
		return
	}
	switch {
	case !standing.Leads:
		h.refuse(replyTo(m), RefuseNotPrimary)
	case h.full() || h.short(m.Operation):
		h.refuse(replyTo(m), RefuseFull)
	case len(m.Body) > h.storage.bodyMax():
		h.refuse(replyTo(m), RefuseTooLarge)
	default:
		stamped := *m
		stamped.Timestamp = h.clock.Now()
		stamped.Cluster, stamped.Group = h.storage.options.Cluster, h.config.Group
		h.preflight.Waits(statemachine.MessageOfRequest(&stamped)) // for an op, if not for long
		h.receive(&stamped)
	}
}

// refuse answers a request that is not passed on.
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
