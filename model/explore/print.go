package explore

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// oldValueMax is the longest old value, in bytes, that is printed beside the new.
const oldValueMax = 40

// Print writes a violation as human-readable text. It names the invariant and the reason, and then
// lists the numbered states of the path. Each state has the action that led to it, and the lines of
// Model.Format that the action changed. The only errors are those of w.
func Print[S any, A Action](w io.Writer, m Model[S, A], v *Violation[S, A]) error {
	var b bytes.Buffer
	fmt.Fprintf(&b, "%s: %s is violated in state %d: %s\n", m.Name, v.Property, len(v.Path), v.Reason)
	formatPath(&b, m, v.Path)
	_, err := w.Write(b.Bytes())
	return err
}

// PrintPath writes any path the way [Print] does.
func PrintPath[S any, A Action](w io.Writer, m Model[S, A], path []Step[S, A]) error {
	var b bytes.Buffer
	formatPath(&b, m, path)
	_, err := w.Write(b.Bytes())
	return err
}

// PrintStory writes a path with one line for each step. The function tell returns that line for the
// step's action. Below that line come the variables that the action changed. PrintStory omits the
// values of the initial state, which [PrintPath] shows.
func PrintStory[S any, A Action](
	w io.Writer, m Model[S, A], path []Step[S, A], tell func(A) string,
) error {
	var b bytes.Buffer
	for i, step := range Describe(m, path) {
		if i == 0 {
			fmt.Fprintf(&b, "%4d  %s\n", 1, step.Label)
			continue
		}
		fmt.Fprintf(&b, "%4d  %s\n", i+1, tell(path[i].Action))
		indent(&b, step.Changes)
	}
	_, err := w.Write(b.Bytes())
	return err
}

func formatPath[S any, A Action](b *bytes.Buffer, m Model[S, A], path []Step[S, A]) {
	formatSteps(b, Describe(m, path), 1)
}

// formatSteps numbers some steps from first on.
func formatSteps(b *bytes.Buffer, steps []Described, first int) {
	for i, step := range steps {
		fmt.Fprintf(b, "%4d  %s\n", first+i, step.Label)
		indent(b, step.Changes)
	}
}

func indent(b *bytes.Buffer, lines []string) {
	for _, line := range lines {
		fmt.Fprintf(b, "        %s\n", line)
	}
}

// InitialLabel is the label of the first state of a path.
const InitialLabel = "initial state"

// Described is one element of a path as text.
type Described struct {
	// Label is the action's label, or [InitialLabel].
	Label string
	// Changes are the lines of the model's Format that differ from the state before, with the old
	// value if that is short. For the initial state, Changes has all lines. It is nil if the model has
	// no Format.
	Changes []string
}

// Describe returns a path as text, one element per state.
func Describe[S any, A Action](m Model[S, A], path []Step[S, A]) []Described {
	described := make([]Described, 0, len(path))
	var before []variable
	for i, step := range path {
		d := Described{Label: InitialLabel}
		if i > 0 {
			d.Label = step.Action.String()
		}
		if m.Format != nil {
			d.Changes = slices.Clone(m.Format(step.State))
			now := variables(d.Changes)
			if i > 0 {
				d.Changes = changes(before, now)
			}
			before = now
		}
		described = append(described, d)
	}
	return described
}

// variable is one line of Format. If the line has no " = ", the whole line is the name.
type variable struct {
	line, name, value string
}

func variables(lines []string) []variable {
	return lists.Map(lines, func(line string) variable {
		name, value, _ := strings.Cut(line, " = ")
		return variable{line, strings.TrimSpace(name), value}
	})
}

func changes(before, now []variable) []string {
	old := map[string]variable{}
	for _, v := range before {
		old[v.name] = v
	}
	var lines []string
	for _, v := range now {
		was, known := old[v.name]
		delete(old, v.name)
		switch {
		case !known:
			lines = append(lines, v.line+"  (new)")
		case was.value == v.value:
		case len(was.value) <= oldValueMax:
			lines = append(lines, fmt.Sprintf("%s  (was %s)", v.line, was.value))
		default:
			lines = append(lines, v.line)
		}
	}
	for _, v := range before {
		if _, gone := old[v.name]; gone {
			lines = append(lines, v.line+"  (gone)")
		}
	}
	if len(lines) == 0 {
		return []string{"(no change)"}
	}
	return lines
}
