package vsrtest

import (
	_ "embed"
	"html/template"
	"io"
	"strings"
)

//go:embed failure.html
var pageText string

// The geometry of the diagram, in pixels.
const laneWidth, rowHeight, margin = 330, 58, 50

// WriteHTML draws the failure as a sequence diagram on one page that needs no other file.
func (f *Failure) WriteHTML(w io.Writer) error {
	type mark struct {
		X, Y, FromX, FromY, Number, Replica int
		Input, State, Sends, Class          string
	}
	page := struct {
		*Failure
		Width, Height int
		Lanes, Marks  []mark
		Later         []mark
	}{
		Failure: f, Width: margin + f.Schedule.Replicas*laneWidth,
		Height: margin + (len(f.Events)+1)*rowHeight,
	}
	x := func(replica int) int { return margin + replica*laneWidth }
	y := func(step int) int { return margin/2 + step*rowHeight }
	for r := range f.Schedule.Replicas {
		page.Lanes = append(page.Lanes, mark{X: x(r), Number: r})
	}
	for i, e := range f.Events {
		m := mark{
			X: x(e.Step.Replica), Y: y(i + 1), Number: i + 1, Input: e.Step.String(),
			State: f.stateAt(i + 1), Sends: e.output(), Class: e.State.Status,
		}
		if e.Step.Type == Deliver {
			m.FromX, m.FromY = x(e.Step.From), y(e.Step.SentAt)
		}
		if m.Number == f.Step || f.Cause != nil && m.Number == f.Cause.Step {
			m.Class += " broken"
		}
		page.Marks = append(page.Marks, m)
	}
	for i, e := range f.Afterwards {
		input, _, _ := strings.Cut(e.Step.String(), " (step")
		m := mark{Replica: e.Step.Replica, Input: input, State: e.State.String(), Sends: e.output()}
		if i < len(f.later) {
			m.Number = f.later[i]
		}
		page.Later = append(page.Later, m)
	}
	return template.Must(template.New("failure").Parse(pageText)).Execute(w, page)
}
