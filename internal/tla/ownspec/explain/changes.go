package explain

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Changes returns a line for each path at which two states differ:
//
//	term[n1] = 2              a new value
//	log[n1] + <<2>>           items at the end of a sequence, members of a set, or entries
//	inbox[n2] - <<m>>         the same, removed
func Changes(before, after *term.Term) []string { return processes{}.changes(before, after) }

func (p processes) changes(before, after *term.Term) (lines []string) {
	for i, name := range after.Keys {
		lines = append(lines, p.changesAt(name.Name(), before.At(name), after.Parts[i])...)
	}
	return lines
}

func (p processes) changesAt(path string, a, b *term.Term) (lines []string) {
	var removed, added *term.Term
	switch {
	case a.String() == b.Text:
		return nil
	case a != nil && a.Kind == term.Set && b.Kind == term.Set:
		removed, added = difference(a, b), difference(b, a)
	case a != nil && a.Kind == term.Sequence && b.Kind == term.Sequence && len(a.Keys) != len(b.Keys):
		from, to := overlap(a, b)
		removed = term.NewSequence(slices.Concat(a.Parts[:from], a.Parts[to:]))
		added = term.NewSequence(b.Parts[to-from:])
	case a.IsFunction() && b.IsFunction():
		for i, key := range b.Keys {
			if old := a.At(key); old != nil {
				lines = append(lines, p.changesAt(path+p.selector(b, key), old, b.Parts[i])...)
			}
		}
		removed, added = entriesBeyond(a, b), entriesBeyond(b, a)
	default:
		return []string{path + " = " + b.Text}
	}
	if len(removed.Parts) > 0 && len(added.Parts) == len(b.Parts) && len(b.Parts) > 0 {
		return []string{path + " = " + b.Text} // Nothing has stayed.
	}
	if len(removed.Parts) > 0 {
		lines = append(lines, path+" - "+removed.Text)
	}
	if len(added.Parts) > 0 {
		lines = append(lines, path+" + "+added.Text)
	}
	return lines
}

// selector returns the end of a path, such as .term or ["n1"].
func (p processes) selector(function, key *term.Term) string {
	if function.Kind == term.Record && !p.has(key) {
		return "." + key.Name()
	}
	return "[" + key.Text + "]"
}

func difference(a, b *term.Term) *term.Term {
	return term.NewSet(lists.Filter(a.Parts, func(member *term.Term) bool { return !b.Has(member) }))
}

// entriesBeyond returns the entries of a whose keys b lacks.
func entriesBeyond(a, b *term.Term) *term.Term {
	return a.Restrict(func(key *term.Term) bool { return b.At(key) == nil })
}

// overlap returns the longest part a.Parts[from:to] with which b begins, and which is a prefix or a
// suffix of a. A log loses its end, and a queue its beginning.
func overlap(a, b *term.Term) (from, to int) {
	isSame := func(x, y *term.Term) bool { return x.Text == y.Text }
	for to < min(len(a.Parts), len(b.Parts)) && isSame(a.Parts[to], b.Parts[to]) {
		to++
	}
	for n := min(len(a.Parts)-1, len(b.Parts)); n > to; n-- {
		if slices.EqualFunc(a.Parts[len(a.Parts)-n:], b.Parts[:n], isSame) {
			return len(a.Parts) - n, len(a.Parts)
		}
	}
	return 0, to
}
