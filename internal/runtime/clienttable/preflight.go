package clienttable

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Reason says why the primary has answered a message with NotAccepted, and has not prepared it.
type Reason uint8

const (
	// GapBefore means that a request with a lower number must come first.
	GapBefore Reason = iota + 1
	// BeyondWindow means that so many requests are in flight that the table could not keep all their
	// replies. It keeps only the last Config.Ring replies of each client.
	BeyondWindow
	// SessionEnding means that a Register or Logout of this client is in flight.
	SessionEnding
	// NumberInFlight means that a different message with this number is in flight, or a message with a
	// higher number, which would execute first.
	NumberInFlight
)

var reasonNames = [...]string{
	GapBefore:      "gap_before",
	BeyondWindow:   "beyond_window",
	SessionEnding:  "session_ending",
	NumberInFlight: "number_in_flight",
}

// String is the reason in snake_case.
func (r Reason) String() string { return lists.Name(reasonNames[:], r, "reason") }

// Preflight tracks the messages that a primary has accepted and not yet executed. With it the
// primary avoids preparing a message that would be ignored, and can tell a retrying client to wait.
// It is only an optimization: the table enforces R18 at execution, whatever a Preflight has let
// through or forgotten.
//
// A lookup scans only the in-flight messages of one client. The zero value is empty. It is not safe
// for concurrent use.
type Preflight struct {
	// flights has each client's in-flight messages, oldest first. It has no empty slices.
	flights map[wire.ClientID][]flight
	// spare holds emptied slices of flights for reuse.
	spare [][]flight
	// newest is the highest op passed to Prepared. count is the number of messages in flight.
	newest wire.Op
	count  int
}

// flight is a message in flight. Its op is 0 until it is prepared.
type flight struct {
	op      wire.Op
	message Message
}

// Waits records a message that the primary has accepted and not yet given an op. The message may
// later share an op with others.
func (p *Preflight) Waits(m Message) { p.add(flight{0, m}) }

// Dropped forgets a waiting message that will not be prepared, and whose client gets a refusal. The
// match ignores the message's session.
func (p *Preflight) Dropped(m Message) {
	p.remove(m.Client, func(f *flight) bool {
		return f.op == 0 && f.message.Kind == m.Kind && f.message.Number == m.Number &&
			f.message.Checksum == m.Checksum
	})
}

// Prepared records that a message was prepared at op, with or without an earlier call of Waits. A
// new primary also calls it for the prepares that it inherited.
//
// An op repeats if several messages share it. Prepared panics if op is lower than an earlier op.
func (p *Preflight) Prepared(op wire.Op, m Message) {
	if op < p.newest {
		panic(fmt.Sprintf("clienttable: op %d is noted as prepared after op %d", op, p.newest))
	}
	p.newest = op
	flights := p.flights[m.Client]
	for i := range flights {
		if f := &flights[i]; f.op == 0 && f.message.same(&m) {
			f.op = op
			return
		}
	}
	p.add(flight{op, m})
}

// Executed forgets a message that was executed at op, whether it was recorded as waiting or as
// prepared. It also forgets the client's messages that were prepared before op, because their ops
// have executed too.
func (p *Preflight) Executed(op wire.Op, m Message) {
	p.remove(m.Client, func(f *flight) bool {
		return f.op != 0 && f.op < op || f.op <= op && f.message.same(&m)
	})
}

// Restored must be called when the client table has been replaced by the table in a checkpoint at
// op. Even a primary may install a peer's checkpoint, and that checkpoint may cover ops which the
// primary prepared itself (R21). Restored forgets the messages prepared up to op. It also forgets
// all waiting messages, because the checkpoint may cover them. If such a message is prepared after
// all, [Preflight.Prepared] records it again.
func (p *Preflight) Restored(op wire.Op) {
	for client := range p.flights { //nolint:maporder // Each by itself.
		p.remove(client, func(f *flight) bool { return f.op <= op })
	}
}

// Reset forgets all messages. Call it when the replica stops being the primary, or begins a view.
func (p *Preflight) Reset() {
	clear(p.flights)
	p.newest, p.count = 0, 0
}

// Len returns the number of messages in flight.
func (p *Preflight) Len() int { return p.count }

func (p *Preflight) add(f flight) {
	if p.flights == nil {
		p.flights = make(map[wire.ClientID][]flight)
	}
	flights := p.flights[f.message.Client]
	if n := len(p.spare); flights == nil && n > 0 {
		flights, p.spare = p.spare[n-1], p.spare[:n-1]
	}
	p.flights[f.message.Client] = append(flights, f)
	p.count++
}

func (p *Preflight) remove(client wire.ClientID, which func(*flight) bool) {
	flights := p.flights[client]
	kept := flights[:0]
	for i := range flights {
		if !which(&flights[i]) {
			kept = append(kept, flights[i])
		}
	}
	p.count -= len(flights) - len(kept)
	switch {
	case len(flights) == 0:
	case len(kept) == 0:
		delete(p.flights, client)
		p.spare = append(p.spare, kept)
	default:
		p.flights[client] = kept
	}
}

func (m *Message) same(b *Message) bool {
	return m.Kind == b.Kind && m.Client == b.Client && m.Session == b.Session &&
		m.Number == b.Number && m.Checksum == b.Checksum
}

// Judge tells a primary with the committed table t how to handle a message. It returns [Prepare],
// or the answer for the client. It changes nothing and allocates nothing.
func (p *Preflight) Judge(t *Table, m Message) Answer {
	answer := t.Answer(m)
	switch m.kind() {
	case Register:
		// Each Register of an Apache Iggy client must bind a new session, even if the table has one.
		if answer.Kind == Prepare || t.config.Shape == Upstream && answer.Kind != Taken {
			return p.judgeRegister(&m, t.config.Shape)
		}
	case Request:
		// w is the client's row in the table. If the request is of that row's session, Silent means that
		// earlier requests must execute first. If they are in flight, this request can be prepared behind
		// them.
		w := t.rows[m.Client]
		if answer.Kind == Prepare ||
			answer.Kind == Silent && w != nil && w.Session == m.Session {
			return p.judgeRequest(t, w, &m)
		}
	case Logout:
		if answer.Kind == Prepare && p.ending(&m) {
			return Answer{Kind: InFlight}
		}
	case Resize, Other:
	}
	return answer
}

// judgeRegister compares a Register with those of the same client that are in flight. It answers
// InFlight if one of them is a copy: it has the same user and the same number. With the shape
// Upstream, whose Registers have no numbers, the same user is enough. It answers NotAccepted if one
// has a higher number or is from another user. Otherwise the Register may be prepared.
func (p *Preflight) judgeRegister(m *Message, shape Shape) Answer {
	flights := p.flights[m.Client]
	for i := range flights {
		f := &flights[i].message
		switch {
		case f.Kind != Register:
		case f.User == m.User && (f.Number == m.Number || shape == Upstream):
			return Answer{Kind: InFlight}
		case f.User != m.User || f.Number > m.Number:
			return Answer{Kind: NotAccepted, Reason: NumberInFlight}
		}
	}
	return Answer{Kind: Prepare}
}

// judgeRequest accepts a request if its number follows those of the client's executed and in-flight
// requests. Unless the client may skip numbers, it must be the very next one, and at most
// Config.Ring above the last executed number. w is the client's row in the table.
func (p *Preflight) judgeRequest(t *Table, w *row, m *Message) Answer {
	if p.ending(m) {
		return Answer{Kind: NotAccepted, Reason: SessionEnding}
	}
	last := w.Watermark
	flights := p.flights[m.Client]
	for i := range flights {
		f := &flights[i].message
		if f.Kind != Request || f.Session != m.Session {
			continue
		}
		if f.Number == m.Number {
			if t.config.Shape.sameBytes(f.Checksum, m.Checksum) {
				return Answer{Kind: InFlight}
			}
			return Answer{Kind: NotAccepted, Reason: NumberInFlight}
		}
		last = max(last, f.Number)
	}
	switch {
	case m.Number < last:
		return Answer{Kind: NotAccepted, Reason: NumberInFlight}
	case t.gaps(&w.Row):
		return Answer{Kind: Prepare}
	case m.Number-last > 1:
		return Answer{Kind: NotAccepted, Reason: GapBefore}
	case m.Number-w.Watermark > wire.RequestNumber(t.config.Ring):
		return Answer{Kind: NotAccepted, Reason: BeyondWindow}
	}
	return Answer{Kind: Prepare}
}

// ending reports whether a Register or Logout that ends the client's session is in flight.
func (p *Preflight) ending(m *Message) bool {
	flights := p.flights[m.Client]
	for i := range flights {
		f := &flights[i].message
		if f.Kind == Register || f.Kind == Logout && f.Session == m.Session {
			return true
		}
	}
	return false
}
