package conform

import (
	"encoding/hex"
	"sort"

	"github.com/zeebo/xxh3"

	"github.com/viewstamp/viewstamp/model/vsr"
)

// settledOps stores the prefix of the log that all replicas have executed, and that the checker has
// removed from its model states (history.go). It must be compact, because a long trace has millions
// of ops. It omits each entry that can be derived from the previous one. It stores a checksum of 32
// hexadecimal digits, the form that this project writes, as 16 bytes.
type settledOps struct {
	// head is the highest op that is stored.
	head vsr.Op
	// runs is the log in run-length encoding. A run is a sequence of entries with the same view and
	// consecutive request numbers, and only its first entry is stored.
	runs []vsr.Entry
	// ops maps the checksums seen so far to their ops. others has the checksums of entries that were
	// prepared, but lost their place in the log to another entry. texts has the original text of each
	// checksum that is not 32 hexadecimal digits.
	ops    map[sum]vsr.Op
	others map[sum]vsr.Entry
	texts  map[sum]string
}

// sum is the compact form of a checksum: the 16 bytes that its hexadecimal digits encode, or else a
// hash of its text.
type sum [16]byte

// sumOf returns the sum of a checksum's text, and whether the text can be recovered from the sum.
func sumOf(text string) (s sum, plain bool) {
	if len(text) == 2*len(s) {
		if _, err := hex.Decode(s[:], []byte(text)); err == nil && hex.EncodeToString(s[:]) == text {
			return s, true
		}
	}
	return xxh3.HashString128(text).Bytes(), false
}

// follows returns the entry after e in the same run: the next op and the next request.
func follows(e vsr.Entry) vsr.Entry {
	e.Op++
	e.Request++
	return e
}

// extend appends e, the entry of the next op. last is the entry of the previous op.
func (o *settledOps) extend(last, e vsr.Entry) {
	if o.head == 0 || follows(last) != e {
		o.runs = append(o.runs, e)
	}
	o.head = e.Op
}

func (o *settledOps) log() vsr.Log {
	log := make(vsr.Log, 0, o.head)
	for i, e := range o.runs {
		end := o.head
		if i+1 < len(o.runs) {
			end = o.runs[i+1].Op - 1
		}
		for ; e.Op <= end; e = follows(e) {
			log = append(log, e)
		}
	}
	return log
}

func (o *settledOps) at(op vsr.Op) vsr.Entry {
	e := o.runs[sort.Search(len(o.runs)-1, func(i int) bool { return o.runs[i+1].Op > op })]
	e.Request += vsr.Request(op - e.Op)
	e.Op = op
	return e
}

// withoutFirst returns a copy without the first n ops, and with the rest renumbered. It returns nil
// if no op is left.
func (o *settledOps) withoutFirst(n vsr.Op) *settledOps {
	if n >= o.head {
		return nil
	}
	c := &settledOps{runs: []vsr.Entry{o.at(n + 1).Lowered(n)}, head: o.head - n}
	for _, e := range o.runs {
		if e.Op > n+1 {
			c.runs = append(c.runs, e.Lowered(n))
		}
	}
	o.each(func(checksum string, e vsr.Entry) {
		if e.Op > n {
			c.name(checksum, e.Lowered(n))
		}
	})
	return c
}

// name records the checksum of entry e, whose op must be at most o.head.
func (o *settledOps) name(checksum string, e vsr.Entry) {
	s, plain := sumOf(checksum)
	if !plain {
		put(&o.texts, s, checksum)
	}
	if o.at(e.Op) == e {
		put(&o.ops, s, e.Op)
	} else {
		put(&o.others, s, e)
	}
}

func put[V any](m *map[sum]V, s sum, value V) {
	if *m == nil {
		*m = map[sum]V{}
	}
	(*m)[s] = value
}

// entry returns the entry that a checksum was bound to, and whether there is one.
func (o *settledOps) entry(checksum string) (vsr.Entry, bool) {
	if o == nil {
		return vsr.Entry{}, false
	}
	s, _ := sumOf(checksum)
	if op, known := o.ops[s]; known {
		return o.at(op), true
	}
	e, known := o.others[s]
	return e, known
}

// text returns the checksum of a sum as the trace spells it.
func (o *settledOps) text(s sum) string {
	if text, known := o.texts[s]; known {
		return text
	}
	return hex.EncodeToString(s[:])
}

// each visits all checksums and their entries, in no order.
func (o *settledOps) each(visit func(checksum string, e vsr.Entry)) {
	for s, op := range o.ops { //nolint:maporder // Into maps.
		visit(o.text(s), o.at(op))
	}
	for s, e := range o.others { //nolint:maporder // Into maps.
		visit(o.text(s), e)
	}
}
