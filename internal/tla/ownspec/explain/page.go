package explain

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/web"
)

// Page is what the trace page shows besides the run.
type Page struct {
	Title, About string
	// Failure is the title of the mark on the last step. It is empty for none.
	Failure string
	// Rejected lists the lines of a log that cannot follow the last step.
	Rejected []Rejection
}

// Rejection is a line of a log that does not fit.
type Rejection struct {
	Logged
	Title string
	Why   []string
	// FirstArgument gives the lane, unless the node is a process. It may be empty.
	FirstArgument string
	// Definition is where Spec defines the line's action, and Guards are the formulas that have
	// stopped it. Spec may be nil.
	Spec       *stepper.Spec
	Definition stepper.Place
	Guards     []stepper.Place
}

// pageStep is a Step of run.js.
type pageStep struct {
	Label   string   `json:"label"`
	Place   string   `json:"place"`
	Changes []string `json:"changes"`
	// Source is an index into the sources of the page.
	Source int `json:"source"`
	// Cells has the texts for each row of the table: one for each process, or one in all.
	Cells [][]string `json:"cells"`
	// Tag replaces the number of a row that is no state.
	Tag string `json:"tag,omitempty"`
}

// row is a line of the table of a state.
type row struct {
	name string
	path []*term.Term
	// isSplit says that the row has a cell for each process.
	isSplit bool
	// field leads from the entry of a process to the value of its cell. It may be empty.
	field []*term.Term
}

// pageData collects the data that trace.js and run.js describe.
type pageData struct {
	*Explanation
	lanes            []string
	rows             []row
	events, messages [][]any
	steps            []pageStep
	sources          [][]sourceLine
	failures         []map[string]any
}

// WritePage draws the run on the trace page.
func (e *Explanation) WritePage(w io.Writer, p Page) error {
	d := &pageData{Explanation: e, lanes: e.lanes(), messages: [][]any{}}
	rows, isSplit := e.rowsAt(nil, ""), func(r row) bool { return r.isSplit }
	d.rows = append(lists.Filter(rows, isSplit), slices.DeleteFunc(rows, isSplit)...)
	offset := e.Steps[0].Number - 1
	for i, s := range e.withLoop() {
		tag := ""
		if i == len(e.Steps) {
			tag = "loop"
		}
		d.add(s, tag)
		for _, n := range s.Needs {
			d.messages = append(d.messages, []any{
				d.lane(e.stepOf(n.From).Lane), d.lane(s.Lane), n.From - offset, i + 1,
				n.In + ": " + n.Record.Text, false, n.IsSpare,
			})
		}
	}
	loop := 0
	if e.Loop != nil {
		loop = e.Loop.To - offset
	}
	if p.Failure != "" {
		d.fail(p.Failure, e.conclusion())
	}
	for _, r := range p.Rejected {
		d.reject(r)
	}
	about := strings.Join(append([]string{p.About}, e.Notes...), "; ")
	return web.WriteTracePage(w, p.Title, about, map[string]any{
		"lanes": d.lanes, "replicas": len(d.lanes), "founders": len(d.lanes), "offset": offset,
		"groups": []string{"0"}, "fields": []string{}, "events": d.events, "messages": d.messages,
		"failures": d.failures, "references": map[string]any{},
		"run": map[string]any{
			"processes": e.Processes, "steps": d.steps, "sources": d.sources, "loop": loop,
			"rows": append([]string{}, lists.Map(d.rows, func(r row) string { return r.name })...),
		},
	})
}

// lane returns the index of a lane, and adds it if it is new.
func (d *pageData) lane(name string) int {
	if !slices.Contains(d.lanes, name) {
		d.lanes = append(d.lanes, name)
	}
	return slices.Index(d.lanes, name)
}

// add adds the row of a step.
func (d *pageData) add(s *Step, tag string) {
	step := pageStep{
		Label: s.label(lineMax), Place: strings.TrimSpace(s.Line + " " + s.Place), Tag: tag,
		Changes: append([]string{}, s.Changes...), Cells: [][]string{},
	}
	for _, r := range d.rows {
		value := s.state.At(r.path...)
		cells := []string{value.String()}
		if r.isSplit {
			cells = lists.Map(d.processes.keys, func(key *term.Term) string {
				return cmp.Or(value.At(key).At(r.field...), &term.Term{}).Text
			})
		}
		step.Cells = append(step.Cells, cells)
	}
	step.Source = slices.IndexFunc(d.sources, func(known []sourceLine) bool {
		return slices.Equal(known, s.source)
	})
	if step.Source < 0 {
		step.Source, d.sources = len(d.sources), append(d.sources, append([]sourceLine{}, s.source...))
	}
	lane, caption := 0, "first state"
	if s.Lane == "" {
		step.Label = caption
	} else {
		lane, caption = d.lane(s.Lane), s.caption()
	}
	d.steps = append(d.steps, step)
	d.events = append(d.events, []any{0, lane, caption, false, map[string]string{}})
}

// fail marks the latest row.
func (d *pageData) fail(title string, why []string) {
	d.failures = append(d.failures, map[string]any{
		"step": len(d.events), "title": title, "why": strings.Join(why, "\n"),
	})
}

// reject adds a row for a line that does not fit. It shows the last state.
func (d *pageData) reject(r Rejection) {
	s := &Step{Action: r.Label, Line: r.Where, Lane: r.Node, state: d.Steps[len(d.Steps)-1].state}
	if len(d.Processes) > 0 && !slices.Contains(d.Processes, r.Node) {
		s.Lane = otherLane
		if slices.Contains(d.Processes, r.FirstArgument) {
			s.Lane = r.FirstArgument
		}
	}
	if r.Spec != nil {
		s.source = sourceOf(r.Spec, r.Definition, r.Guards)
	}
	d.add(s, "✕")
	d.fail(r.Title, r.Why)
}

// rowsAt returns a row for each variable. It takes a record apart if a field is a function on the
// processes.
func (e *Explanation) rowsAt(path []*term.Term, prefix string) (rows []row) {
	for _, key := range e.Steps[0].state.At(path...).Keys {
		r := row{name: prefix + key.Name(), path: append(slices.Clone(path), key)}
		isAround := false
		for _, f := range e.processes.functions {
			isSame := func(a, b *term.Term) bool { return a.Text == b.Text }
			if len(f) >= len(r.path) && slices.EqualFunc(f[:len(r.path)], r.path, isSame) {
				r.isSplit, isAround = len(f) == len(r.path), len(f) > len(r.path)
			}
		}
		switch {
		case isAround:
			rows = append(rows, e.rowsAt(r.path, r.name+".")...)
		case r.isSplit:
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
			if entry.Kind != term.Record || term.NewSet(entry.Keys).Text != term.NewSet(fields).Text {
				return []row{r}
			}
		}
	}
	return lists.Map(fields, func(field *term.Term) row {
		return row{r.name + "." + field.Name(), r.path, true, []*term.Term{field}}
	})
}
