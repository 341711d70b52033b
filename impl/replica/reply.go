package replica

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/clienttable"
	"github.com/viewstamp/viewstamp/impl/statemachine"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Statuses of a reply to a request that has not executed here, or whose outcome is not kept.
// The numbers are upstream's (client protocol, section 5).
const (
	// StatusNotAccepted: this replica has not prepared the request, which refuses nothing.
	// The client may send it again, here or elsewhere.
	StatusNotAccepted uint32 = 58
	// StatusDiskFull is StatusNotAccepted with the reason that the log has no room. The number is
	// ours.
	StatusDiskFull uint32 = 0x4000_0001
	// StatusApplied: a request of this number executed, and its reply is no longer kept.
	StatusApplied uint32 = 59
	// StatusRefused: other bytes executed under this number; these never will.
	StatusRefused uint32 = 3
	// StatusTooLarge: the request does not fit into the log, here or elsewhere. It refuses nothing
	// else: its number is free.
	StatusTooLarge uint32 = 4022
	// StatusUnauthorized: the client's id belongs to another user.
	StatusUnauthorized uint32 = 41
	// StatusInvalidSession: the session has ended. What was open in it has an unknown outcome.
	StatusInvalidSession uint32 = 14001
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
func (r Refusal) String() string {
	if r == 0 || r >= refusalCount {
		return fmt.Sprintf("refusal(%d)", uint8(r))
	}
	return refusalNames[r]
}

// Refusals lists them.
func Refusals() []Refusal {
	var all []Refusal
	for r := RefuseNotPrimary; r < refusalCount; r++ {
		all = append(all, r)
	}
	return all
}

// SessionBody is the body of the reply to a Register: session, born and watermark (R18), 8
// bytes each, little-endian.
func SessionBody(a clienttable.Answer) []byte {
	b := binary.LittleEndian.AppendUint64(nil, uint64(a.Session))
	b = binary.LittleEndian.AppendUint64(b, uint64(a.Born))
	return binary.LittleEndian.AppendUint64(b, uint64(a.Watermark))
}

// ParseSessionBody is the inverse of [SessionBody]; false if it is none.
func ParseSessionBody(b []byte) (session, born wire.SessionNumber, watermark wire.RequestNumber,
	ok bool,
) {
	if len(b) != 24 {
		return 0, 0, 0, false
	}
	u64 := binary.LittleEndian.Uint64
	return wire.SessionNumber(u64(b)), wire.SessionNumber(u64(b[8:])),
		wire.RequestNumber(u64(b[16:])), true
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
	case h.full():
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

// onReply takes a reply of the core: a result, which is an answer of the sessions, or a denial. The
// client's is made in its place.
func (h *Host) onReply(r *wire.Reply) {
	status, result := r.Status, r.Body
	m := &wire.Request{
		Client: r.Client, Number: r.Number, Operation: r.Operation, RequestChecksum: r.RequestChecksum,
	}
	*r = *replyTo(m)
	if status != 0 {
		why := RefuseBusy
		if status == vsr.ReplyNotPrimary {
			why = RefuseNotPrimary
		}
		h.preflight.Dropped(statemachine.MessageOfRequest(m))
		h.refuse(r, why)
		return
	}
	answer, err := statemachine.ParseAnswer(result)
	if err != nil {
		panic(fmt.Sprintf("replica: a result of this host: %v", err)) // it was made by execute
	}
	answer.Body = slices.Clone(answer.Body) // The network keeps it.
	h.reply(r, answer)
}

// reply tells a client an answer. The same answer has the same bytes whenever it is given, but
// for the replica that gives it and its view.
func (h *Host) reply(r *wire.Reply, a clienttable.Answer) {
	switch a.Kind {
	case clienttable.Replied:
		r.Op, r.Commit, r.Body = a.Op, a.Op, a.Body
		h.send(r, 0)
	case clienttable.SessionGiven:
		r.Op, r.Commit, r.Body = wire.Op(a.Session), wire.Op(a.Session), SessionBody(a)
		h.send(r, 0)
	case clienttable.Gone:
		h.send(r, StatusApplied)
	case clienttable.Refused:
		h.send(r, StatusRefused)
	case clienttable.Over:
		h.send(r, StatusInvalidSession)
	case clienttable.Taken:
		h.send(r, StatusUnauthorized)
	case clienttable.NotAccepted:
		h.send(r, StatusNotAccepted)
	case clienttable.Silent, clienttable.Prepare, clienttable.InFlight:
	}
}

// replyTo begins a reply with what names its request.
func replyTo(m *wire.Request) *wire.Reply {
	return &wire.Reply{
		Client: m.Client, Number: m.Number, Operation: m.Operation, RequestChecksum: m.RequestChecksum,
	}
}

// send ends a reply with who gives it.
func (h *Host) send(r *wire.Reply, status uint32) {
	r.Cluster, r.Group = h.storage.options.Cluster, h.config.Group
	r.View, r.Replica, r.Status = h.core.View(), h.config.Replica, status
	h.counters.Replies++
	h.network.Reply(r)
}
