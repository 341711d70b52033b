package explore

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// Arrow is what one step of a path looks like in a sequence diagram.
type Arrow struct {
	// From and To are participants. If To is empty or equal to From the step is a note
	// beside From; if From is empty too, it is a note over all participants.
	From, To string
	// Text is the label of the arrow, or the text of the note.
	Text string
}

// WriteMermaid writes a path as a Mermaid sequence diagram, with the participants from left to
// right. It calls arrows with each step and the state before it, and draws the returned arrows in
// order. If arrows is nil, each action's text becomes a note over all participants.
//
// It fails if there is no participant, if an arrow names a participant that is not listed, or if
// writing to w fails.
func WriteMermaid[S any, A Action](
	w io.Writer, participants []string, path []Step[S, A],
	arrows func(before S, step Step[S, A]) []Arrow,
) error {
	if len(participants) == 0 {
		return fmt.Errorf("write a sequence diagram: no participant, expected one or more")
	}
	if arrows == nil {
		arrows = func(_ S, step Step[S, A]) []Arrow { return []Arrow{{Text: step.Action.String()}} }
	}
	d := diagram{numbers: map[string]int{}, last: len(participants) - 1}
	d.text.WriteString("sequenceDiagram\n")
	for i, name := range participants {
		d.numbers[name] = i
		fmt.Fprintf(&d.text, "  participant p%d as %s\n", i, mermaidText(name))
	}
	for i := 1; i < len(path); i++ {
		for _, arrow := range arrows(path[i-1].State, path[i]) {
			if err := d.add(i+1, arrow); err != nil {
				return err
			}
		}
	}
	_, err := w.Write(d.text.Bytes())
	return err
}

// diagram is a sequence diagram that is being written. numbers has the index of each participant,
// and last is the highest index.
type diagram struct {
	text    bytes.Buffer
	numbers map[string]int
	last    int
}

// add draws an arrow, or a note, of the step that leads to the state with the given number.
func (d *diagram) add(state int, arrow Arrow) error {
	for _, name := range []string{arrow.From, arrow.To} {
		if _, known := d.numbers[name]; name != "" && !known {
			return fmt.Errorf("write a sequence diagram: state %d: participant %q is not listed",
				state, name)
		}
	}
	from, to, text := d.numbers[arrow.From], d.numbers[arrow.To], mermaidText(arrow.Text)
	switch {
	case arrow.From == "" && arrow.To == "" && d.last > 0:
		fmt.Fprintf(&d.text, "  Note over p0,p%d: %d. %s\n", d.last, state, text)
	case arrow.From == "" || arrow.To == "" || from == to:
		fmt.Fprintf(&d.text, "  Note over p%d: %d. %s\n", max(from, to), state, text)
	default:
		fmt.Fprintf(&d.text, "  p%d->>p%d: %d. %s\n", from, to, state, text)
	}
	return nil
}

func mermaidText(text string) string {
	return strings.NewReplacer(";", "#59;", "#", "#35;", "<", "#lt;", ">", "#gt;",
		"%", "#37;").Replace(oneLine(text))
}

// mermaidTextMax is the default of Mermaid's setting maxTextSize.
const mermaidTextMax = 50_000

// MermaidWarning explains why Mermaid will refuse a diagram of that size, or returns "".
func MermaidWarning(diagram []byte) string {
	size := utf8.RuneCount(diagram)
	if size <= mermaidTextMax {
		return ""
	}
	return fmt.Sprintf("the diagram has %d characters, and Mermaid draws at most %d; draw fewer "+
		"steps, or raise maxTextSize in Mermaid's configuration", size, mermaidTextMax)
}
