package explain

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// A text cuts a value after so many characters. The page and the JSON have it whole.
const (
	// argumentMax is for an argument or a choice, and lineMax for a change or a variable.
	argumentMax, lineMax = 200, 400
	// captionMax is for a picture.
	captionMax = 24
)

func cut(text string, length int) string {
	if start := fmt.Sprintf("%.*s", length, text); start != text {
		return start + "..."
	}
	return text
}

func bindings(all []stepper.Binding, length int) string {
	return lists.Join(all, ", ", func(b stepper.Binding) string {
		return b.Name + " = " + cut(b.Value.String(), length)
	})
}

// label returns the call with values of up to some length, as in Accept(n1) with m = [...].
func (s *Step) label(length int) string {
	text := s.Action
	if len(s.Args) > 0 {
		text += "(" + lists.Join(s.Args, ", ", func(t *term.Term) string {
			return cut(t.String(), length)
		}) + ")"
	}
	if s.Process != "" {
		text = s.Process + ": " + text
	}
	if len(s.With) > 0 {
		text += " with " + bindings(s.With, length)
	}
	return text
}

// caption returns the call for a picture. It leaves out the values that would be too long.
func (s *Step) caption() string {
	inputs := lists.Map(s.inputs(), func(t *term.Term) string {
		if len(t.String()) > captionMax {
			return "…"
		}
		return t.String()
	})
	if len(inputs) == 0 {
		return s.Action
	}
	return s.Action + "(" + strings.Join(inputs, ", ") + ")"
}

// Text returns each step with what it has changed, and then what is wrong.
func (e *Explanation) Text() string {
	var text strings.Builder
	first := e.Steps[0]
	fmt.Fprintf(&text, "%4d  initial state\n", first.Number)
	for i, name := range first.state.Keys {
		fmt.Fprintf(&text, "        %s = %s\n", name.Name(), cut(first.state.Parts[i].Text, lineMax))
	}
	for _, s := range e.Steps[1:] {
		s.write(&text, strconv.Itoa(s.Number))
	}
	if e.Loop != nil && e.Loop.Step != nil {
		e.Loop.Step.write(&text, "loop")
	}
	for _, line := range e.conclusion() {
		fmt.Fprintf(&text, "      %s\n", line)
	}
	for _, note := range e.Notes {
		fmt.Fprintf(&text, "      note: %s\n", note)
	}
	return text.String()
}

func (s *Step) write(text *strings.Builder, number string) {
	remarks := lists.Filter([]string{s.Place}, func(place string) bool { return place != "" })
	if len(s.Needs) > 0 {
		from := lists.Unique(lists.Map(s.Needs, func(n Need) int { return n.From }))
		remarks = append(remarks, "needs "+lists.Join(from, ", ", strconv.Itoa))
	}
	fmt.Fprintf(text, "%4s  %s", number, s.label(argumentMax))
	if len(remarks) > 0 {
		fmt.Fprintf(text, "  (%s)", strings.Join(remarks, "; "))
	}
	text.WriteString("\n")
	for _, change := range s.Changes {
		fmt.Fprintf(text, "        %s\n", cut(change, lineMax))
	}
}

// conclusion returns the lines that say what is wrong.
func (e *Explanation) conclusion() (lines []string) {
	last := e.Steps[len(e.Steps)-1].Number
	switch {
	case e.Loop != nil && e.Loop.Step == nil:
		lines = append(lines, fmt.Sprintf("stuttering: stays in state %d forever", last))
	case e.Loop != nil:
		lines = append(lines, fmt.Sprintf("back to state %d: states %[1]d to %d repeat forever",
			e.Loop.To, last))
	case e.Fault != nil:
		f := e.Fault
		lines = append(lines, fmt.Sprintf("false in %s (%s): %s", strings.Join(f.Within, " > "), f.Place,
			cut(f.Formula, lineMax)))
		if len(f.With) > 0 {
			lines = append(lines, "  with "+bindings(f.With, argumentMax))
		}
		for i := range f.Reads {
			lines = append(lines, "  "+bindings(f.Reads[i:i+1], lineMax))
		}
	case len(e.Guards) > 0:
		lines = append(lines, "no action is possible:")
		for _, g := range e.Guards {
			lines = append(lines, "  "+g.Action+": "+g.Reason)
		}
	}
	return lines
}

// withLoop returns the steps, and the one that closes a loop.
func (e *Explanation) withLoop() []*Step {
	if e.Loop != nil && e.Loop.Step != nil {
		return append(slices.Clone(e.Steps), e.Loop.Step)
	}
	return e.Steps
}

// lanes returns the processes, and then the further lanes that steps have. It is not empty.
func (e *Explanation) lanes() []string {
	lanes := slices.Concat(e.Processes, lists.Map(e.withLoop()[1:], func(s *Step) string {
		return s.Lane
	}))
	if len(lanes) == 0 {
		return []string{otherLane}
	}
	return lists.Unique(lanes)
}

// stepOf returns the step that leads to the state with a number.
func (e *Explanation) stepOf(number int) *Step { return e.Steps[number-e.Steps[0].Number] }

// noAction fills the place of an action in a path of package explore.
type noAction struct{}

func (noAction) String() string { return "" }
func (noAction) Name() string   { return "" }

// WriteMermaid writes a sequence diagram. Mermaid has only level arrows, so each stands at the step
// that needs its record.
func (e *Explanation) WriteMermaid(w io.Writer) error {
	type pathStep = explore.Step[*Step, noAction]
	path := lists.Map(e.Steps, func(s *Step) pathStep { return pathStep{State: s} })
	return explore.WriteMermaid(w, e.lanes(), path, func(_ *Step, p pathStep) (all []explore.Arrow) {
		all = e.mermaidOf(p.State, "")
		if p.State != e.Steps[len(e.Steps)-1] {
			return all
		}
		if e.Loop != nil && e.Loop.Step != nil { // It leads to no new state, so it has no number.
			all = append(all, e.mermaidOf(e.Loop.Step, "then, ")...)
		}
		if end := e.conclusion(); len(end) > 0 {
			all = append(all, explore.Arrow{Text: cut(end[0], argumentMax/2)})
		}
		return all
	})
}

// mermaidOf returns the arrows to a step, and then its note. Each text begins with prefix.
func (e *Explanation) mermaidOf(s *Step, prefix string) (all []explore.Arrow) {
	for _, n := range s.Needs {
		text := fmt.Sprintf("%sfrom %d: %s", prefix, n.From, cut(n.Record.Text, argumentMax/2))
		all = append(all, explore.Arrow{From: e.stepOf(n.From).Lane, To: s.Lane, Text: text})
	}
	return append(all, explore.Arrow{From: s.Lane, Text: prefix + s.caption()})
}
