package clienttable

import (
	"fmt"
	"iter"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Table is the client table of one replica of one group. It has a row for each client, by which it
// detects repeated requests. Its state depends only on its [Config] and the ops that it has
// executed. Two tables that have executed the same ops have byte-identical snapshots; see
// [Table.AppendSnapshot].
//
// A Table is not safe for concurrent use.
type Table struct {
	config   Config
	capacity int
	op       wire.Op // the last executed op
	inOp     uint16  // the position of the last executed request in that op's batch
	// next is the op and the batch position of the message that is being executed.
	next moment
	// executing is the request that waits for Complete, or has kind 0 if there is none. It is not part
	// of the table's state, which still reflects op.
	executing Message
	// executingRow is the row of that request's client.
	executingRow *row

	// slots are the rows by their slots, nil where empty. It grows with use: slots beyond its
	// end are empty too.
	slots []*row
	// free is where the search for an empty slot starts. All slots below it are used.
	free  int
	rows  map[wire.ClientID]*row
	order order
	// spared are the clients that the next op should not evict ([Table.Spare]). They are not part of
	// the state.
	spared map[wire.ClientID]struct{}
	// largeRoom is a lower bound on the free part of Config.LargeReplyBytes. It avoids a recount after
	// each large reply, and is not part of the state.
	largeRoom int
}

// moment identifies when a request executes: its op, and its position in the op's batch, from 0.
type moment struct {
	op    wire.Op
	place uint16
}

// New returns the empty table before the first op.
//
// New panics if c does not pass Validate.
func New(c Config) *Table {
	if err := c.Validate(); err != nil {
		panic(err)
	}
	return &Table{config: c, capacity: c.Capacity, rows: map[wire.ClientID]*row{}}
}

// Config returns the configuration that was passed to New or Restore.
func (t *Table) Config() Config { return t.config }

// Op returns the op that the table has executed last, 0 before the first.
func (t *Table) Op() wire.Op { return t.op }

// SkipTo marks the ops up to op as executed, without changing any row. It does nothing if the table
// has already reached op. No request may be executing.
func (t *Table) SkipTo(op wire.Op) {
	if op > t.op {
		t.op, t.inOp = op, BatchMax-1 // A skipped op cannot be continued as a batch.
	}
}

// Capacity returns the number of slots. It is Config.Capacity until the table is resized.
func (t *Table) Capacity() int { return t.capacity }

// Len returns the number of rows.
func (t *Table) Len() int { return len(t.rows) }

// Executing returns the op whose result [Table.Complete] awaits; false if there is none.
func (t *Table) Executing() (wire.Op, bool) { return t.next.op, t.executing.Kind != 0 }

// SessionOf returns a client's session and the user who owns it, or false if the client has none.
func (t *Table) SessionOf(client wire.ClientID) (wire.SessionNumber, UserID, bool) {
	w := t.rows[client]
	if w == nil {
		return 0, 0, false
	}
	return w.Session, w.Owner, true
}

// Rows yields the number of each used slot, in ascending order, with a copy of its row.
func (t *Table) Rows() iter.Seq2[int, Row] {
	return func(yield func(int, Row) bool) {
		for slot, w := range t.slots {
			if w != nil && !yield(slot, w.exported()) {
				return
			}
		}
	}
}

// Clone returns a copy that shares nothing but the bodies of replies, which never change.
func (t *Table) Clone() *Table {
	c := New(t.config)
	c.capacity, c.op, c.inOp, c.next, c.executing = t.capacity, t.op, t.inOp, t.next, t.executing
	c.slots = make([]*row, len(t.slots))
	c.free = t.free
	for w := t.order.oldest; w != nil; w = w.newer {
		c.place(w.clone(), w.slot)
	}
	c.executingRow = c.rows[c.executing.Client]
	return c
}

// place puts a row into an empty slot, and makes it the most recently used row.
func (t *Table) place(w *row, slot int) {
	for len(t.slots) <= slot {
		t.slots = append(t.slots, nil)
	}
	w.slot = slot
	t.slots[slot] = w
	t.rows[w.Client] = w
	t.order.append(w)
}

func (t *Table) drop(w *row) {
	t.slots[w.slot] = nil
	t.free = min(t.free, w.slot)
	delete(t.rows, w.Client)
	t.order.remove(w)
}

func (t *Table) firstFree() (int, bool) {
	for t.free < len(t.slots) && t.slots[t.free] != nil {
		t.free++
	}
	return t.free, t.free < t.capacity
}

// violated panics to report a bug in the caller. No external input can break such a rule.
func (t *Table) violated(rule, format string, args ...any) {
	panic(fmt.Sprintf("clienttable: %s: %s (op=%d rows=%d capacity=%d executing=%v)",
		rule, fmt.Sprintf(format, args...), t.op, len(t.rows), t.capacity, t.executing.Kind))
}
