package prove

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// TLC needs some formulas in another form than the user has written. It checks Agreement as an
// invariant, but not []Agreement. This file makes such changes in the copies of the modules that
// TLC gets, at the places that SANY has reported.

// edit changes the text of an expression in the modules that TLC gets.
type edit struct {
	// of is the expression to change.
	of *expr
	// text takes the place of the expression. If it is empty, only a [] at the start is removed.
	text string
}

// applyEdits changes files in place, and reports whether it has found each expression. It keeps the
// columns of the following lines, because they matter in TLA+.
func applyEdits(files map[string][]byte, edits []edit) (isComplete bool) {
	offsets := func(e edit) (start, end int) {
		return e.of.source.Span().Offsets(string(files[e.of.source.Module()+".tla"]))
	}
	edits = lists.Distinct(edits, func(e edit) *expr { return e.of })
	slices.SortFunc(edits, func(a, b edit) int { // A longer text moves what follows it.
		first, _ := offsets(a)
		second, _ := offsets(b)
		return second - first
	})
	isComplete = true
	for _, e := range edits {
		name := e.of.source.Module() + ".tla"
		start, end := offsets(e)
		if end == 0 { // The module is in a library.
			isComplete = false
			continue
		} else if e.text == "" {
			end = start + len("[]")
		}
		blank := notNewline.ReplaceAll(files[name][start:end], []byte(" "))
		room := slices.Index(append(slices.Clone(blank), '\n'), '\n')
		files[name] = slices.Concat(files[name][:start], []byte(e.text), blank[min(len(e.text), room):],
			files[name][end:])
	}
	return isComplete
}
