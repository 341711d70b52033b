package check

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/tlaval"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlcrun"
	"github.com/viewstamp/viewstamp/model/explore"
)

// counterexampleOfTLC returns the trace of a run that found a violation or ended with an error.
func counterexampleOfTLC(module string, run *tlc.Outcome) *Counterexample {
	c := &Counterexample{Property: run.Property, States: len(run.Trace)}
	c.TLC, c.Module = run, module
	switch {
	case run.TraceCut:
		c.States++
		c.Reason = fmt.Sprintf("TLC cannot show that state, because another step from state %d has an "+
			"evaluation error", len(run.Trace))
	case run.Stuttering:
		c.Reason = "the behaviour then stutters forever"
	case run.BackTo > 0:
		c.Reason = fmt.Sprintf("the behaviour then loops back to state %d", run.BackTo)
	}
	c.Text = traceText(c, tlcrun.AsShown(run))
	return c
}

// traceText shows TLC's counterexample as package explore shows one: each step with the variables
// that it changed. The values stay as TLC printed them, in TLA+.
func traceText(c *Counterexample, run *tlc.Outcome) string {
	var text strings.Builder
	if run.Status == tlc.Failed {
		fmt.Fprintf(&text, "TLC: the error occurs in state %d, or in a step from it\n", c.States)
	} else {
		fmt.Fprintf(&text, "TLC: %s\n", c.violation())
	}
	before := map[string]string{}
	for i, step := range run.Trace {
		label := step.Action
		if i == 0 {
			label = "initial state"
		}
		fmt.Fprintf(&text, "%4d  %s\n", i+1, label)
		for _, conjunct := range conjunctStart.Split(strings.TrimSpace(step.Text), -1) {
			if name, _, _ := strings.Cut(conjunct, " "); before[name] != conjunct {
				fmt.Fprintf(&text, "        %s\n", strings.ReplaceAll(conjunct, "\n", "\n        "))
				before[name] = conjunct
			}
		}
	}
	switch {
	case run.TraceCut:
		fmt.Fprintf(&text, "%4d  (TLC does not show it)\n", c.States)
	case run.Stuttering:
		fmt.Fprintf(&text, "      stuttering: stays in state %d forever\n", c.States)
	case run.BackTo > 0:
		fmt.Fprintf(&text, "      back to state %d: states %d to %d repeat forever\n", run.BackTo,
			run.BackTo, c.States)
	}
	return text.String()
}

// conjunctStart matches what TLC prints before each variable of a state that has several.
var conjunctStart = regexp.MustCompile(`(?:^|\n)/\\ `)

// tlcAction is an action of TLC, of which only the text is known.
type tlcAction string

func (l tlcAction) String() string { return string(l) }

func (l tlcAction) Name() string {
	name, _, _ := strings.Cut(string(l), "(")
	return name
}

// writeTrace saves TLC's trace with the writers of package explore.
func writeTrace(w io.Writer, f Format, module, name string, run *tlc.Outcome) error {
	m := explore.Model[tlaval.Value, tlcAction]{
		Name:      module,
		Canonical: func(dst []byte, state tlaval.Value) []byte { return state.AppendCanonical(dst) },
	}
	var path []explore.Step[tlaval.Value, tlcAction]
	for i, step := range run.Trace {
		if step.State.Kind() == 0 && f != FormatMermaid {
			return fmt.Errorf("state %d has a value that TLC does not list, such as an infinite set", i+1)
		}
		path = append(path, explore.Step[tlaval.Value, tlcAction]{
			Action: tlcAction(step.Action), State: step.State,
		})
	}
	loop := run.BackTo // The state that follows the last one, from 1.
	if run.Stuttering {
		loop = len(path)
	}
	var text bytes.Buffer
	var err error
	switch f {
	case FormatTLA:
		if loop > 0 { // TLA+ ignores what precedes a module.
			fmt.Fprintf(&text, "\\* State%d follows the last state, forever.\n", loop)
		}
		err = explore.WriteTLA(&text, name, m, path)
	case FormatMermaid:
		err = explore.WriteMermaid(&text, []string{module}, path, nil)
	case FormatITF:
		err = explore.WriteITF(&text, module+".tla", m, path)
		if err == nil && loop > 0 {
			return writeLasso(w, text.Bytes(), loop-1)
		}
	default:
		err = fmt.Errorf("%v, expected %v, %v or %v", f, FormatTLA, FormatITF, FormatMermaid)
	}
	if err == nil {
		_, err = text.WriteTo(w)
	}
	return err
}

// writeLasso writes an ITF trace with the index of the state at which its loop begins.
func writeLasso(w io.Writer, trace []byte, loop int) error {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(trace, &fields); err != nil {
		return err
	}
	fields["loop"] = fmt.Append(nil, loop)
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(fields)
}
