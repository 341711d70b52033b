package clienttable

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Outcome says what executing an op did.
type Outcome uint8

const (
	// Ignored means that the table is unchanged, and the state machine does not see the request.
	// Result.Answer has the answer for the client.
	Ignored Outcome = iota + 1
	// Execute means that the caller must run the request on the state machine, and pass the result to
	// [Table.Complete].
	Execute
	// Bound means that a Register created a row.
	Bound
	// Rebound means that a Register gave an existing row a new session.
	Rebound
	// LoggedOut means that a Logout removed the row.
	LoggedOut
	// Resized means that the table has the capacity that was asked for.
	Resized
	// Passed means that the op concerns no client. The state machine executes it.
	Passed
)

var outcomeNames = [...]string{
	Ignored:   "ignored",
	Execute:   "execute",
	Bound:     "bound",
	Rebound:   "rebound",
	LoggedOut: "logged_out",
	Resized:   "resized",
	Passed:    "passed",
}

// String is the outcome in snake_case.
func (o Outcome) String() string { return lists.Name(outcomeNames[:], o, "outcome") }

// End says why a session ended.
type End uint8

const (
	// ByRebind means that the client registered again.
	ByRebind End = iota + 1
	// ByEviction means that the row was evicted, to make room for another client or by a Resize.
	ByEviction
	// ByLogout means that the client logged out.
	ByLogout
)

var endNames = [...]string{
	ByRebind:   "rebound",
	ByEviction: "evicted",
	ByLogout:   "logout",
}

// String is the reason as the spec writes it.
func (e End) String() string { return lists.Name(endNames[:], e, "end") }

// Ended is a session that an op has ended.
type Ended struct {
	Client  wire.ClientID
	Session wire.SessionNumber
	End     End
}

// Result describes the effect of an op on the table.
type Result struct {
	Outcome Outcome
	// Answer is the answer to send to the client now. It is zero for the outcome Execute, whose answer
	// comes from Complete. Its kind is Silent if no client waits.
	Answer Answer
	// Ended are the sessions that the op ended, in the order of their former slots.
	Ended []Ended
}

// Execute applies a committed op to the table. It does not run the state machine. Its decision is
// final: whatever the primary checked before it prepared the op, a request reaches the state
// machine if and only if the outcome is [Execute].
//
// After the outcome Execute, the caller must run the state machine and then call [Table.Complete].
// Until then, answers and snapshots reflect the previous op.
//
// The caller must pass the ops in order, each once, and must complete each before the next (R5).
// Execute panics otherwise.
//
// Source: R18; Sessions!ExecuteOn.
func (t *Table) Execute(op wire.Op, m Message) Result {
	if op != t.op+1 || t.executing.Kind != 0 {
		t.violated("ops are executed in order, each once", "op %d comes", op)
	}
	return t.execute(moment{op: op}, m)
}

// ExecuteAlso is [Table.Execute] for the second and later requests of a request batch, which share
// the op that was executed last. It decides as if each request had its own op. The spec has no
// batches, so each request of a batch corresponds to one op of the spec. A Register cannot share an
// op, because its op becomes the session's number.
//
// ExecuteAlso panics if op is not the last executed op, if that op was a Register's, if a request
// still awaits [Table.Complete], if m is a Register, or if the batch exceeds [BatchMax] requests.
func (t *Table) ExecuteAlso(op wire.Op, m Message) Result {
	if op != t.op || op == 0 || t.executing.Kind != 0 || t.inOp == BatchMax-1 ||
		m.kind() == Register {
		t.violated("a request batch continues the current op",
			"got a further message of kind %d for op %d", m.Kind, op)
	}
	return t.execute(moment{op, t.inOp + 1}, m)
}

func (t *Table) execute(at moment, m Message) Result {
	op := at.op
	t.next = at
	var result Result
	switch m.kind() {
	case Register:
		result = t.register(op, &m)
	case Request:
		if w := t.rows[m.Client]; t.executes(w, &m) {
			t.executing, t.executingRow = m, w
			return Result{Outcome: Execute}
		}
		result.Outcome = Ignored
	case Logout:
		result = t.logout(&m)
	case Resize:
		result = t.resize(&m)
	case Other:
		result.Outcome = Passed
	default:
		t.violated("a message has a kind", "op %d is of kind %d", op, uint8(m.Kind))
	}
	t.op, t.inOp, t.spared = at.op, at.place, nil
	if m.kind() == Register {
		t.inOp = BatchMax - 1 // Marks the op as full, so that ExecuteAlso refuses to continue it.
	}
	result.Answer = Answer{Kind: Silent}
	if kind := m.kind(); kind != Resize && kind != Other {
		result.Answer = t.Answer(m)
	}
	return result
}

// Complete records the state machine's result for the request that is being executed, and returns
// the reply. The reply has the body even if the body is too large to be kept. The table may keep
// body without copying it, so the caller must not change it afterwards.
//
// Complete panics if no request is being executed at op.
func (t *Table) Complete(op wire.Op, body []byte) Answer {
	m := &t.executing
	if m.Kind == 0 || op != t.next.op {
		t.violated("a result belongs to the request being executed", "got a result for op %d", op)
	}
	w := t.executingRow
	kept := w.push(t.config.Ring)
	kept.Session, kept.Number, kept.Checksum, kept.Op = m.Session, m.Number, m.Checksum, op
	kept.keep(body, t.bodyBytesMax(len(body)))
	w.Watermark, w.Newest, w.Place = m.Number, op, t.next.place
	t.order.touch(w)
	t.op, t.inOp, t.executing, t.executingRow = op, t.next.place, Message{}, nil
	t.chargeLarge(len(kept.Body))
	answer := replied(kept)
	if kept.Omitted {
		answer.Body = body
	}
	return answer
}

// register creates the client's row if there is none, and evicts another row if the table is full.
// If the row exists, register gives it a new session, with two exceptions. It ignores a Register
// from another user. In shape Numbered, it also ignores a Register whose number is not above that
// of the row's last one. Source: Sessions!ExecuteRegister.
func (t *Table) register(op wire.Op, m *Message) Result {
	session := wire.SessionNumber(op)
	if w := t.rows[m.Client]; w != nil {
		old := t.config.Shape == Numbered && m.Number <= w.Registration
		if old || w.Owner != m.User {
			return Result{Outcome: Ignored}
		}
		ended := w.ended(ByRebind)
		w.Registration, w.Session = m.Number, session
		w.BoundWatermark, w.Newest, w.Place = w.Watermark, op, 0
		t.order.touch(w)
		return Result{Outcome: Rebound, Ended: []Ended{ended}}
	}
	done := Result{Outcome: Bound}
	slot, free := t.firstFree()
	if !free {
		victim := t.victim()
		slot = victim.slot
		done.Ended = []Ended{victim.ended(ByEviction)}
		t.drop(victim)
	}
	t.place(&row{Row: Row{
		Client: m.Client, Owner: m.User, Registration: m.Number,
		Session: session, Born: session, Newest: op,
	}}, slot)
	return done
}

// Spare protects clients from eviction by the next op, which must be a Register. That op evicts one
// of them only if the table has no other client. Every replica must name the same clients before
// the same op.
func (t *Table) Spare(clients map[wire.ClientID]struct{}) { t.spared = clients }

// victim returns the least recently used row that is not spared, or else the least recently used.
func (t *Table) victim() *row {
	for w := t.order.oldest; w != nil; w = w.newer {
		if _, spared := t.spared[w.Client]; !spared {
			return w
		}
	}
	return t.order.oldest
}

// executes is Sessions!ExecuteRequest. A request executes if and only if its client has a row, it
// names the row's session, and it has the next number. In a row that allows gaps, as for Apache
// Iggy's clients, any number above the watermark (the number of the client's last executed request)
// is enough.
func (t *Table) executes(w *row, m *Message) bool {
	if w == nil || w.Session != m.Session || m.Number <= w.Watermark {
		return false
	}
	return m.Number-w.Watermark == 1 || t.gaps(&w.Row)
}

// logout is Sessions!ExecuteLogout. It removes the row if the message names the row's session.
func (t *Table) logout(m *Message) Result {
	w := t.rows[m.Client]
	if w == nil || w.Session != m.Session {
		return Result{Outcome: Ignored}
	}
	t.drop(w)
	return Result{Outcome: LoggedOut, Ended: []Ended{w.ended(ByLogout)}}
}

// resize is Sessions!ExecuteResize. It evicts the oldest rows that no longer fit, and moves rows
// beyond the new capacity to the first empty slots. All replicas ignore a capacity that is out of
// range, because a bad op in the log is no reason to stop.
func (t *Table) resize(m *Message) Result {
	if m.Capacity < 1 || m.Capacity > SlotsMax {
		return Result{Outcome: Ignored}
	}
	result := Result{Outcome: Resized}
	var evicted []*row
	for w := t.order.oldest; len(t.rows) > m.Capacity; w = t.order.oldest {
		t.drop(w)
		evicted = append(evicted, w)
	}
	slices.SortFunc(evicted, func(a, b *row) int { return a.slot - b.slot })
	for _, w := range evicted {
		result.Ended = append(result.Ended, w.ended(ByEviction))
	}
	t.capacity = m.Capacity
	for slot := m.Capacity; slot < len(t.slots); slot++ {
		if w := t.slots[slot]; w != nil {
			free, _ := t.firstFree() // A slot is free, because the remaining rows fit.
			t.slots[free], w.slot = w, free
		}
	}
	if m.Capacity < len(t.slots) {
		t.slots = slices.Clone(t.slots[:m.Capacity])
	}
	return result
}

// SetCapacity resizes the table without an op of its own. The change counts as part of the next op.
// SetCapacity returns the sessions that it has evicted. Every replica must call it before the same
// op.
func (t *Table) SetCapacity(capacity int) []Ended {
	if capacity == t.capacity {
		return nil
	}
	return t.resize(&Message{Kind: Resize, Capacity: capacity}).Ended
}

func (w *row) ended(end End) Ended {
	return Ended{Client: w.Client, Session: w.Session, End: end}
}
