package clienttable

// order is a doubly linked list of the rows, from the least to the most recently used. Each request
// moves exactly one row to the young end, so the list is sorted by op and position in the batch,
// without ties. Eviction therefore needs no clock and no search. Source: Sessions!Victims.
type order struct{ oldest, youngest *row }

func (o *order) append(w *row) {
	w.older, w.newer = o.youngest, nil
	if o.youngest == nil {
		o.oldest = w
	} else {
		o.youngest.newer = w
	}
	o.youngest = w
}

func (o *order) remove(w *row) {
	if w.older == nil {
		o.oldest = w.newer
	} else {
		w.older.newer = w.newer
	}
	if w.newer == nil {
		o.youngest = w.older
	} else {
		w.newer.older = w.older
	}
	w.older, w.newer = nil, nil
}

func (o *order) touch(w *row) {
	o.remove(w)
	o.append(w)
}
