package replica

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
)

// The core returns a request's result as opaque bytes, which encode the client table's answer. This
// file turns that answer, or a refusal, into the reply that the client receives.

// Statuses of a reply to a request that has not executed here, or whose result is no longer stored.
// Most numbers are those of Apache Iggy's client protocol.
const (
	// StatusNotAccepted: this replica has not prepared the request. The client may send it again,
	// here or elsewhere.
	StatusNotAccepted uint32 = 58
	// StatusDiskFull is like StatusNotAccepted, and says that the reason is a full WAL or disk. Apache
	// Iggy has no such number.
	StatusDiskFull uint32 = 0x4000_0001
	// StatusApplied: a request of this number executed, and its reply is no longer kept.
	StatusApplied uint32 = 59
	// StatusRefused: another request executed under this number, so this one never will.
	StatusRefused uint32 = 3
	// StatusTooLarge: the request does not fit into a WAL file. Its number remains unused.
	StatusTooLarge uint32 = 4022
	// StatusUnauthorized: the client's id belongs to another user.
	StatusUnauthorized uint32 = 41
	// StatusInvalidSession: the session has ended. Its pending requests have unknown outcomes.
	StatusInvalidSession uint32 = 14001
)

// SessionBody is the body of the reply to a Register (R18). It has three numbers of 8 bytes each,
// little-endian: the number of the new session, the number of the session that created the client's
// entry in the client table, and the client's highest executed request.
func SessionBody(a clienttable.Answer) []byte {
	b := binary.LittleEndian.AppendUint64(nil, uint64(a.Session))
	b = binary.LittleEndian.AppendUint64(b, uint64(a.Born))
	return binary.LittleEndian.AppendUint64(b, uint64(a.Watermark))
}

// ParseSessionBody is the inverse of [SessionBody]. It reports false for a body of another size.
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

// onReply converts a reply of the core, in place, into the client's reply and sends it. The core's
// reply is a refusal, or holds an encoded answer of the client table.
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
		// The request is no longer in flight, so a retry must be accepted.
		h.preflight.Dropped(statemachine.MessageOfRequest(m))
		h.refuse(r, why)
		return
	}
	answer, err := statemachine.ParseAnswer(result)
	if err != nil {
		panic(fmt.Sprintf("replica: parse a result that this host encoded: %v", err))
	}
	// If the log has lost the op that opened the request's session, or the session's previous request,
	// the session must end (rollback.go).
	if h.isOrphaned(m, answer) {
		answer.Kind = clienttable.Over
	}
	answer.Body = slices.Clone(answer.Body) // The network keeps it.
	h.reply(r, answer)
}

// reply sends the client table's answer. A repeated answer has the same bytes, except for the
// replica and the view.
func (h *Host) reply(r *wire.Reply, a clienttable.Answer) {
	switch a.Kind {
	case clienttable.Replied:
		r.Op, r.Commit, r.Body = a.Op, a.Op, a.Body
		h.send(r, 0)
	case clienttable.SessionGiven: // A session's number is the op of its Register.
		r.Op, r.Commit, r.Body = wire.Op(a.Session), wire.Op(a.Session), SessionBody(a)
		h.send(r, 0)
	case clienttable.Gone: // It has executed, and its reply is no longer kept.
		h.send(r, StatusApplied)
	case clienttable.Refused:
		h.send(r, StatusRefused)
	case clienttable.Over: // The session has ended.
		h.send(r, StatusInvalidSession)
	case clienttable.Taken: // The client's id belongs to another user.
		h.send(r, StatusUnauthorized)
	case clienttable.NotAccepted:
		h.send(r, StatusNotAccepted)
	case clienttable.Silent, clienttable.Prepare, clienttable.InFlight:
		// A later commit or a retry brings the reply.
	}
}

func replyTo(m *wire.Request) *wire.Reply {
	return &wire.Reply{
		Client: m.Client, Number: m.Number, Operation: m.Operation, RequestChecksum: m.RequestChecksum,
	}
}

func (h *Host) send(r *wire.Reply, status uint32) {
	r.Cluster, r.Group = h.storage.options.Cluster, h.config.Group
	r.View, r.Replica, r.Status = h.core.View(), h.config.Replica, status
	h.counters.Replies++
	h.network.Reply(r)
}
