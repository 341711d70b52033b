package explore

import (
	"bytes"
	"fmt"
	"io"
)

// PrintLiveness writes a violation of a temporal property as human-readable text. It writes the
// path as [Print] does, and then the cycle that repeats forever after it.
func PrintLiveness[S any, A Action](
	w io.Writer, m Model[S, A], v *LivenessViolation[S, A],
) error {
	var b bytes.Buffer
	fmt.Fprintf(&b, "%s: %s is violated: the required state is never reached after state %d\n",
		m.Name, v.Property, len(v.Path))
	end := v.Path[len(v.Path)-1]
	formatPath(&b, m, v.Path)
	if len(v.Cycle) == 0 {
		b.WriteString("      and stays there: no fair step is left\n")
	} else {
		fmt.Fprintf(&b, "      and from state %d loops forever:\n", len(v.Path))
		round := Describe(m, append([]Step[S, A]{end}, v.Cycle...))
		formatSteps(&b, round[1:], len(v.Path)+1)
	}
	_, err := w.Write(b.Bytes())
	return err
}

// PrintRefinement writes a violation of a refinement as human-readable text. It writes the path as
// [Print] does. If the abstract model has a Format, it adds the abstract states before and after
// the last step, which the abstract model does not allow.
func PrintRefinement[S any, A Action, T any, B Action](
	w io.Writer, m Model[S, A], abstract Model[T, B], v *RefinementViolation[S, A, T],
) error {
	var b bytes.Buffer
	fmt.Fprintf(&b, "%s does not refine %s in state %d: %s\n",
		m.Name, abstract.Name, len(v.Path), v.Reason)
	formatPath(&b, m, v.Path)
	if abstract.Format != nil {
		fmt.Fprintf(&b, "      seen in %s:\n", abstract.Name)
		if to := abstract.Format(v.To); len(v.Path) == 1 {
			indent(&b, to)
		} else {
			before := abstract.Format(v.From)
			indent(&b, before)
			b.WriteString("      and then:\n")
			indent(&b, changes(variables(before), variables(to)))
		}
	}
	_, err := w.Write(b.Bytes())
	return err
}
