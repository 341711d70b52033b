package explain

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/web"
)

// Page is what the trace page shows besides the run.
type Page struct {
	Title, About string
	// Failure is the title of the mark on the last step. It is empty for none.
	Failure string
	// Goal is the title of the mark on a last step that reaches a goal. It is empty for none.
	Goal string
	// Undecided is the reason of an undecided verdict, or "". The page then shows its marks as open
	// questions.
	Undecided string
	// Rejected lists the lines of a log that cannot follow the last step.
	Rejected []Rejection
	// Others are the findings in other runs, which belong to no step of this one.
	Others []Other
}

// Other is a finding in another run. The page has it as the terminal shows it.
type Other struct {
	Title string `json:"title"`
	Text  string `json:"text"`
	// IsFailure is false for a finding that fails no check, such as a goal that is reached.
	IsFailure bool `json:"isFailure"`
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

// noLane is the lane of a failure that marks neither a step nor a process.
const noLane = -2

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
	d.rows = e.rows()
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
	if e.Refusal != nil && e.Refusal.Step != nil {
		d.add(e.Refusal.Step, "✕")
	}
	if p.Failure != "" {
		d.fail(p.Failure, e.conclusion())
		if e.Loop != nil {
			d.failures[0]["lane"] = d.starvingLane()
		}
	}
	for _, r := range p.Rejected {
		d.reject(r)
	}
	about := strings.Join(append([]string{p.About}, e.remarks()...), "; ")
	return web.WriteTracePage(w, p.Title, about, map[string]any{
		"lanes": d.lanes, "replicas": len(d.lanes), "founders": len(d.lanes), "offset": offset,
		"groups": []string{"0"}, "fields": []string{}, "events": d.events, "messages": d.messages,
		"failures": d.failures, "goal": p.Goal, "others": p.Others, "references": map[string]any{},
		"undecided": p.Undecided,
		"run": map[string]any{
			"steps": d.steps, "sources": d.sources, "loop": loop, "rows": d.rows,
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
		Label: s.label(constantMax), Place: strings.TrimSpace(s.Line + " " + s.Place), Tag: tag,
		Changes: append([]string{}, s.Changes...), Cells: [][]string{},
	}
	for _, r := range d.rows {
		step.Cells = append(step.Cells, r.cells(s.shown))
	}
	step.Source = slices.IndexFunc(d.sources, func(known []sourceLine) bool {
		return slices.Equal(known, s.source)
	})
	if step.Source < 0 {
		step.Source, d.sources = len(d.sources), append(d.sources, append([]sourceLine{}, s.source...))
	}
	lane, caption := 0, "first state"
	if s.Number > 1 {
		caption = fmt.Sprintf("state %d; the earlier states are left out", s.Number)
	}
	if s.Lane == "" {
		step.Label = caption
	} else {
		lane, caption = d.lane(s.Lane), s.caption()
	}
	d.steps = append(d.steps, step)
	d.events = append(d.events, []any{0, lane, caption, false, map[string]string{}})
}

// starvingLane returns the lane of the process that a failure of liveness is about, or noLane.
func (d *pageData) starvingLane() int {
	if d.Fault != nil && d.Fault.Temporal != nil {
		for _, subject := range d.Fault.subjects() {
			if lane := slices.Index(d.lanes, strings.Trim(subject.String(), `"`)); lane >= 0 {
				return lane
			}
		}
	}
	return noLane
}

// fail marks the latest row.
func (d *pageData) fail(title string, why []string) {
	d.failures = append(d.failures, map[string]any{
		"step": len(d.events), "title": title, "why": strings.Join(why, "\n"),
	})
}

// reject adds a row for a line that does not fit. It shows the last state.
func (d *pageData) reject(r Rejection) {
	s := &Step{Action: r.Label, Line: r.Where, Lane: r.Node, shown: d.Steps[len(d.Steps)-1].shown}
	if len(d.Processes) > 0 && !slices.Contains(d.Processes, r.Node) {
		s.Lane = otherLane
		if slices.Contains(d.Processes, r.FirstArgument) {
			s.Lane = r.FirstArgument
		}
	}
	if r.Spec != nil {
		s.source = sourceOf(r.Spec, r.Definition, nil)
		for _, guard := range r.Guards {
			s.source = withGuard(s.source, sourceOf(r.Spec, guard, nil))
		}
	}
	d.add(s, "✕")
	d.fail(r.Title, r.Why)
}

// withGuard marks the lines of a false guard in the source of an action. The lines of a guard that
// has its own definition are added at the end.
func withGuard(source, guard []sourceLine) []sourceLine {
	for _, line := range guard {
		i := slices.IndexFunc(source, func(known sourceLine) bool {
			return known.Number == line.Number && known.Text == line.Text
		})
		if i < 0 {
			i, source = len(source), append(source, line)
		}
		source[i].IsUsed = true
	}
	return source
}
