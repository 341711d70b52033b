package explain

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// row is a line of the page's tables of a state.
type row struct {
	Name string `json:"name"`
	// Heads names the process of each cell. It is empty for a row with one cell for all.
	Heads []string `json:"heads"`

	path []*term.Term
	// keys has the process of each cell.
	keys []*term.Term
	// field leads from the entry of a process to the value of its cell. It may be empty.
	field []*term.Term
}

func (r row) cells(state *term.Term) []string {
	text := func(t *term.Term) string { return cmp.Or(t, &term.Term{}).Text }
	value := state.At(r.path...)
	if len(r.keys) == 0 {
		return []string{text(value)}
	}
	return lists.Map(r.keys, func(key *term.Term) string {
		return text(value.At(key).At(r.field...))
	})
}

// rows returns the rows of each kind of process in turn, and then those of no process.
func (e *Explanation) rows() []row {
	rows := append([]row{}, e.rowsAt(nil, "")...)
	rank := func(r row) int {
		if len(r.Heads) == 0 {
			return len(e.Processes)
		}
		return slices.Index(e.Processes, r.Heads[0])
	}
	slices.SortStableFunc(rows, func(a, b row) int { return rank(a) - rank(b) })
	return rows
}

// rowsAt returns a row for each variable. It takes a record apart if it is a process, or if a field
// is a function on processes.
func (e *Explanation) rowsAt(path []*term.Term, prefix string) (rows []row) {
	var names []*term.Term
	for _, s := range e.Steps { // An alias may show a field in some states only.
		names = append(names, s.shown.At(path...).Keys...)
	}
	for _, name := range lists.Distinct(names, (*term.Term).String) {
		r := row{Name: prefix + name.Name(), Heads: []string{}, path: append(slices.Clone(path), name)}
		isBelow := func(f []*term.Term) bool {
			return len(f) > len(r.path) && isSamePath(f[:len(r.path)], r.path)
		}
		isAround := false
		for _, kind := range append([]processes{e.processes}, e.kinds...) {
			if kind.hasFunction(r.path) {
				r.keys, r.Heads = kind.keys, lists.Map(kind.keys, (*term.Term).Name)
			}
			isProcess := len(path) == 0 && kind.areRecords() && kind.has(name)
			isAround = isAround || isProcess || slices.ContainsFunc(kind.functions, isBelow)
		}
		switch {
		case isAround:
			rows = append(rows, e.rowsAt(r.path, r.Name+".")...)
		case len(r.keys) > 0:
			rows = append(rows, e.byFields(r)...)
		default:
			rows = append(rows, r)
		}
	}
	return rows
}

// byFields returns a row for each field, if each process always has a record with the same fields.
func (e *Explanation) byFields(r row) []row {
	fields := e.Steps[0].state.At(r.path...).Parts[0].Keys
	for _, s := range e.Steps {
		for _, entry := range s.state.At(r.path...).Parts {
			if entry.Kind != term.Record || !isSamePath(entry.Keys, fields) {
				return []row{r}
			}
		}
	}
	return lists.Map(fields, func(field *term.Term) row {
		return row{r.Name + "." + field.Name(), r.Heads, r.path, r.keys, []*term.Term{field}}
	})
}
