package clienttable

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Reply is a stored reply, together with the fields that identify its request.
type Reply struct {
	// Session is the session in which the request executed. The reply stays when the client registers
	// again, so this session may be older than the row's.
	Session wire.SessionNumber
	Number  wire.RequestNumber
	// Checksum is the checksum of the request.
	Checksum wire.Checksum
	// Op is the op at which the request executed.
	Op wire.Op
	// Omitted says that the table does not have the body. A body above Config.ReplyBytes is kept only
	// while it fits into Config.LargeReplyBytes.
	Omitted bool
	// Body is the state machine's result. It must not be changed.
	Body []byte
}

// Row is the client table's entry for one client. Source: Sessions.tla, "The client table".
type Row struct {
	Client wire.ClientID
	// Owner is the user who registered the row. It never changes.
	Owner UserID
	// Registration is the number of the Register request that opened the present session.
	Registration wire.RequestNumber
	// Session is the op of that Register.
	Session wire.SessionNumber
	// Born is the op of the Register that created the row. A later Register of the same client (a
	// rebind) keeps Born, Watermark and Replies. So Watermark covers every request of this client that
	// executed in session Born or a later one.
	Born wire.SessionNumber
	// Watermark is the highest request number that has executed. BoundWatermark is its value at the
	// last Register, which is kept so that a repeated Register gets the same answer.
	Watermark, BoundWatermark wire.RequestNumber
	// Newest is the op of the client's last executed Register or request. The row with the lowest
	// Newest is evicted first.
	Newest wire.Op
	// Place is the position of the row's newest request in its batch, or 0 if the request had its own
	// op. Of two rows with the same Newest, the row with the lower Place is older.
	Place uint16
	// Replies are the newest replies, at most Config.Ring. A Row that the table returns has them
	// oldest first.
	Replies []Reply
}

// compareAge compares two rows in the order of eviction. It is negative if w is older than b.
func (w *Row) compareAge(b *Row) int {
	return cmp.Or(cmp.Compare(w.Newest, b.Newest), cmp.Compare(w.Place, b.Place))
}

// row is a Row with its slot and its links in the order of eviction.
type row struct {
	Row
	slot         int
	older, newer *row
	// first is the index of the oldest reply. Replies is a ring buffer.
	first int
}

// reply returns the reply at index i, counted from the oldest.
func (w *row) reply(i int) *Reply {
	if i += w.first; i >= len(w.Replies) {
		i -= len(w.Replies)
	}
	return &w.Replies[i]
}

// exported returns a copy of the row with its replies oldest first. The copy shares their bodies,
// which never change.
func (w *row) exported() Row {
	c := w.Row
	c.Replies = slices.Concat(w.Replies[w.first:], w.Replies[:w.first])
	return c
}

// push returns the entry for a new reply. If the ring is full, it reuses the oldest entry.
func (w *row) push(ring int) *Reply {
	if len(w.Replies) == ring {
		oldest := w.reply(0)
		w.first++
		if w.first == ring {
			w.first = 0
		}
		return oldest
	}
	if len(w.Replies) == cap(w.Replies) { // append could allocate more than the ring needs.
		grown := make([]Reply, len(w.Replies), min(max(1, 2*len(w.Replies)), ring))
		copy(grown, w.Replies)
		w.Replies = grown
	}
	w.Replies = append(w.Replies, Reply{})
	return &w.Replies[len(w.Replies)-1]
}

func (w *row) cached(number wire.RequestNumber) *Reply {
	for i := len(w.Replies) - 1; i >= 0; i-- {
		if r := w.reply(i); r.Number == number {
			return r
		}
	}
	return nil
}

// clone copies the row, but not the bodies of its replies, which never change.
func (w *row) clone() *row { return &row{Row: w.exported(), slot: w.slot} }

// keep stores body in the reply. If body exceeds bytesMax, keep sets Omitted instead. It copies a
// body whose capacity exceeds bytesMax, so that the bound of [Config.MemoryBytes] holds.
func (r *Reply) keep(body []byte, bytesMax int) {
	r.Omitted = len(body) > bytesMax
	switch {
	case r.Omitted || len(body) == 0:
		r.Body = nil
	case cap(body) > bytesMax:
		r.Body = slices.Clone(body)
	default:
		r.Body = body
	}
}
