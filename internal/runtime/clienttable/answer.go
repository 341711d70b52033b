package clienttable

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// AnswerKind is the kind of a replica's response to a client.
type AnswerKind uint8

const (
	// Silent means that the replica sends nothing, because it cannot know the answer, or not yet.
	Silent AnswerKind = iota + 1
	// Prepare means that the message must be executed to get an answer. It is never sent to a client.
	Prepare
	// SessionGiven answers a Register, the request that opens a session. It has three fields of the
	// client's row in the table. Session is the new session, Born the session that created the row,
	// and Watermark the highest request number that has executed. If Born is at or below the client's
	// previous session, the row has existed throughout, so Watermark shows which pending requests have
	// executed. Otherwise their outcome is unknown.
	SessionGiven
	// Replied means that the request has executed. The answer has its reply, which never changes.
	Replied
	// Gone means that a request with this number has executed, and its reply is no longer kept. That
	// request may have had other bytes, so the outcome is unknown.
	Gone
	// Refused means that a different request has executed under this number, so this request never
	// will.
	Refused
	// Over means that the session has ended. Its pending requests have unknown outcomes.
	Over
	// Taken means that the client's id belongs to another user.
	Taken
	// InFlight means that the same message is already prepared. The client gets the answer when that
	// op has executed.
	InFlight
	// NotAccepted means that the primary does not prepare the message now. This is not final: the
	// message may still be in some log, and the client may send it again at any time.
	NotAccepted
)

var answerKindNames = [...]string{
	Silent:       "silent",
	Prepare:      "prepare",
	SessionGiven: "session",
	Replied:      "reply",
	Gone:         "gone",
	Refused:      "refused",
	Over:         "over",
	Taken:        "taken",
	InFlight:     "in_flight",
	NotAccepted:  "not_accepted",
}

// String is the kind in snake_case.
func (k AnswerKind) String() string { return lists.Name(answerKindNames[:], k, "answer") }

// Answer is a replica's response to a client's message. The comment of each field names the kinds
// that use it. For other kinds the field is zero.
type Answer struct {
	Kind AnswerKind
	// Session is the new session (SessionGiven), the session in which the request executed (Replied),
	// or the session that the message named (Gone, Refused, Over).
	Session wire.SessionNumber
	// Born and Watermark are those of the row (SessionGiven).
	Born      wire.SessionNumber
	Watermark wire.RequestNumber
	// Number is the request's number (Replied, Gone, Refused).
	Number wire.RequestNumber
	// Checksum identifies the request that executed (Replied), or the request that never will
	// (Refused). A client accepts the answer only if the checksum matches its own request.
	Checksum wire.Checksum
	// Op is the op at which the request executed (Replied).
	Op wire.Op
	// Body is the state machine's result (Replied). It is shared with the table, and must not be
	// changed.
	Body []byte
	// Reason is why the message is not prepared (NotAccepted).
	Reason Reason
}

// Answer returns the answer to a message, based on the ops up to [Table.Op]. Its kind is [Prepare]
// if the message must be executed first, and [Silent] if this replica cannot answer. It changes
// nothing and allocates nothing.
//
// Answers other than Silent and Prepare stay true, so any replica may send them at any time, even
// if it lags. (SessionGiven stays true only until the client's next Register.) A primary asks its
// [Preflight] instead, which also knows the messages in flight. In a table for Apache Iggy's
// clients ([Upstream]), Registers have no numbers, so those of one client cannot be told apart.
// SessionGiven then describes the Register that opened the present session, and says nothing about
// a newly arrived Register.
//
// Source: R18; Sessions!AnswerFrom.
func (t *Table) Answer(m Message) Answer {
	switch m.kind() {
	case Register:
		return t.answerRegister(&m)
	case Request, Logout:
	case Resize, Other:
		return Answer{Kind: Prepare}
	}
	w := t.rows[m.Client]
	if w == nil || w.Session != m.Session {
		return t.over(&m)
	}
	if m.Kind == Logout {
		return Answer{Kind: Prepare}
	}
	return t.answerRequest(w, &m)
}

func (t *Table) answerRegister(m *Message) Answer {
	w := t.rows[m.Client]
	switch {
	case w == nil:
		return Answer{Kind: Prepare}
	case w.Owner != m.User:
		return Answer{Kind: Taken}
	case m.Number > w.Registration:
		return Answer{Kind: Prepare}
	case m.Number < w.Registration:
		return Answer{Kind: Silent}
	}
	return Answer{
		Kind: SessionGiven, Session: w.Session, Born: w.Born, Watermark: w.BoundWatermark,
	}
}

// over answers a message that names a session which the table does not have. A session's number is
// the op of its Register. If this replica has executed that op, the session must have ended.
// Otherwise the replica may only be lagging, and stays silent. Source: Sessions!Over.
func (t *Table) over(m *Message) Answer {
	if m.Session > wire.SessionNumber(t.op) {
		return Answer{Kind: Silent}
	}
	return Answer{Kind: Over, Session: m.Session}
}

// answerRequest answers a request of the row's present session. Source: Sessions!AnswerRequest.
func (t *Table) answerRequest(w *row, m *Message) Answer {
	if t.executes(w, m) {
		return Answer{Kind: Prepare}
	}
	if m.Number > w.Watermark {
		return Answer{Kind: Silent} // Requests with lower numbers must execute first.
	}
	reply := w.cached(m.Number)
	switch {
	case reply != nil && !t.config.Shape.sameBytes(reply.Checksum, m.Checksum):
		return Answer{
			Kind: Refused, Session: m.Session, Number: m.Number, Checksum: m.Checksum,
		}
	case reply == nil || reply.Omitted:
		return Answer{Kind: Gone, Session: m.Session, Number: m.Number}
	}
	return replied(reply)
}

// replied turns a stored reply into an answer. A retry therefore gets the same answer.
func replied(r *Reply) Answer {
	return Answer{
		Kind: Replied, Session: r.Session, Number: r.Number, Checksum: r.Checksum,
		Op: r.Op, Body: r.Body,
	}
}

// sameBytes compares the checksums of two requests. Apache Iggy's clients may leave theirs zero,
// which matches any checksum. Such a client may get the reply to another process's request.
func (s Shape) sameBytes(a, b wire.Checksum) bool {
	return a == b || s == Upstream && (a.IsZero() || b.IsZero())
}
