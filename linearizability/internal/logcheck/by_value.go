package logcheck

// byValue is a table that is keyed by a record's value. Callers usually number their values from 0,
// and the table then uses a slice, which is ten times faster than a map of a million keys. The zero
// value of T means absent.
type byValue[T comparable] struct {
	dense  []T
	sparse map[uint64]T
}

func newByValue[T comparable](operations []*Operation) byValue[T] {
	highest, appends := uint64(0), uint64(0)
	for _, o := range operations {
		if o.Kind == Append {
			highest, appends = max(highest, o.Value), appends+1
		}
	}
	const slack = 4 // The numbering may have gaps, for polled records that no append sent.
	if highest < slack*appends {
		return byValue[T]{dense: make([]T, highest+1)}
	}
	return byValue[T]{sparse: make(map[uint64]T, appends)}
}

func (b *byValue[T]) get(value uint64) T {
	if b.sparse != nil {
		return b.sparse[value]
	}
	if value < uint64(len(b.dense)) {
		return b.dense[value]
	}
	var nothing T
	return nothing
}

// put stores the entry for a value. The value must be that of an append.
func (b *byValue[T]) put(value uint64, what T) {
	if b.sparse != nil {
		b.sparse[value] = what
		return
	}
	b.dense[value] = what
}
