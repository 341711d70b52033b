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
// The numbers are those of Apache Iggy's client protocol.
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
