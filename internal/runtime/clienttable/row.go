package clienttable

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Reply is a reply that a row keeps, with what identifies the request that it answers.
type Reply struct {
	// Session is the one in which the request executed. A rebind keeps the reply, so it may
	// lie below the row's.
	Session wire.SessionNumber
	Number  wire.RequestNumber
	// Checksum is the request's.
	Checksum wire.Checksum
	// Op is where it executed.
	Op wire.Op
	// Omitted says that the body was larger than Config.ReplyBytes and was not kept.
	Omitted bool
	// Body is what the machine said. Nobody changes it.
	Body []byte
}

// Row is what the table knows of a client. Source: Sessions.tla, "The client table".
type Row struct {
	Client wire.ClientID
	// Owner is the user to whom the row belongs for as long as it is there.
	Owner UserID
	// Registration is the number of the Register that bound the session.
	Registration wire.RequestNumber
	// Session is the op of that Register.
	Session wire.SessionNumber
	// Born is the op of the Register that created the row. Later ones keep it, the watermark
	// and the replies: a client that had a session at or above Born is in the table with all
	// that it ever executed.
	Born wire.SessionNumber
	// Watermark is the highest number that executed, BoundWatermark the same at the last
	// Register: the answer to a Register that comes again must not change.
	Watermark, BoundWatermark wire.RequestNumber
	// Newest is the op that last touched the row. The oldest newest op is evicted first.
	Newest wire.Op
	// Place is that of the request in its batch: of two rows with one newest op the one with the
	// lower place is older. It is 0 where the op was of one request.
	Place uint16
	// Replies are the newest of them, at most Config.Ring, oldest first in what the table gives
	// out.
	Replies []Reply
}

// compareAge compares the order of eviction of two rows: below 0 if a is older.
func (w *Row) compareAge(b *Row) int {
	return cmp.Or(cmp.Compare(w.Newest, b.Newest), cmp.Compare(w.Place, b.Place))
}

// row is a row in its slot, and in the order of newest ops.
type row struct {
	Row
	slot         int
	older, newer *row
	// first is where Replies has the oldest: a full ring goes round, and nothing is moved.
	first int
}

// reply returns one of the replies, the oldest at 0.
func (w *row) reply(i int) *Reply {
	if i += w.first; i >= len(w.Replies) {
		i -= len(w.Replies)
	}
	return &w.Replies[i]
}

// exported copies the row with its replies in order, but not their bodies, which nobody changes.
func (w *row) exported() Row {
	c := w.Row
	c.Replies = slices.Concat(w.Replies[w.first:], w.Replies[:w.first])
	return c
}

// push returns the place of a new reply: that of the oldest if the ring has no room.
func (w *row) push(ring int) *Reply {
	if len(w.Replies) == ring {
		oldest := w.reply(0)
		w.first++
		if w.first == ring {
			w.first = 0
		}
		return oldest
	}
	if len(w.Replies) == cap(w.Replies) { // No more than the ring: append would take it.
		grown := make([]Reply, len(w.Replies), min(max(1, 2*len(w.Replies)), ring))
		copy(grown, w.Replies)
		w.Replies = grown
	}
	w.Replies = append(w.Replies, Reply{})
	return &w.Replies[len(w.Replies)-1]
}

// cached returns the reply with that number, nil if the ring has none.
func (w *row) cached(number wire.RequestNumber) *Reply {
	for i := len(w.Replies) - 1; i >= 0; i-- {
		if r := w.reply(i); r.Number == number {
			return r
		}
	}
	return nil
}

// clone copies the row, but not the bodies of its replies, which nobody changes.
func (w *row) clone() *row { return &row{Row: w.exported(), slot: w.slot} }

// keep gives the reply its body: none that is too large, and a copy of one that has more memory
// than [Config.MemoryBytes] counts on.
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
