package check

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/tlcrun"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/vsr"
)

// Format is a form in which a counterexample can be saved. The trace format of the
// project is not among them: package generate writes it.
type Format uint8

const (
	// FormatTLA is a TLA+ module: a record per state, with comments, and their sequence.
	FormatTLA Format = iota + 1
	// FormatMermaid is a sequence diagram in the language of Mermaid.
	FormatMermaid
	// FormatITF is the Informal Trace Format of the TLA+ tools, JSON.
	FormatITF
)

// String is the format's name, as the tool's flags have it.
func (f Format) String() string {
	return scaffold.Names[Format]{FormatTLA: "tla", FormatMermaid: "mermaid", FormatITF: "itf"}.Of(f)
}

// TLAModule is the name of the module that [FormatTLA] writes.
const TLAModule = "Counterexample"

// Write saves the counterexample in a format.
//
// Errors: TLC printed a state that cannot be converted; or that of w.
func (c *Counterexample) Write(w io.Writer, f Format) error {
	return c.WriteNamed(w, f, TLAModule)
}

// WriteNamed is [Counterexample.Write] with another name for the module of [FormatTLA].
func (c *Counterexample) WriteNamed(w io.Writer, f Format, module string) error {
	var err error
	switch run := c.TLC; {
	case run != nil:
		err = writeTrace(w, f, c.Module, module, tlcrun.AsShown(run))
	case c.write != nil:
		err = c.write(w, f, module)
	default:
		err = errors.New("it has no states, expected one that a check returned")
	}
	if err != nil {
		return fmt.Errorf("save counterexample: %w", err)
	}
	return nil
}

// writerOf returns what saves a path of a module's model.
func writerOf[S any, A explore.Action](
	module string, m explore.Model[S, A], path []explore.Step[S, A],
) func(w io.Writer, f Format, name string) error {
	return func(w io.Writer, f Format, name string) error {
		switch f {
		case FormatTLA:
			return explore.WriteTLA(w, name, m, path)
		case FormatITF:
			return explore.WriteITF(w, module+".tla", m, path)
		case FormatMermaid:
			comments, err := spec.ActionComments(module)
			if err != nil {
				return err
			}
			arrows := func(before S, step explore.Step[S, A]) []explore.Arrow {
				return []explore.Arrow{arrowOf(comments, before, step.Action.String())}
			}
			return explore.WriteMermaid(w, participants(module, path, arrows), path, arrows)
		}
		return fmt.Errorf("%v, expected %v, %v or %v", f, FormatTLA, FormatITF, FormatMermaid)
	}
}

// participants are all whom an arrow names, in order; the module where none does.
func participants[S any, A explore.Action](
	module string, path []explore.Step[S, A],
	arrows func(before S, step explore.Step[S, A]) []explore.Arrow,
) []string {
	var names []string
	for i := 1; i < len(path); i++ {
		for _, arrow := range arrows(path[i-1].State, path[i]) {
			names = append(names, arrow.From, arrow.To)
		}
	}
	slices.Sort(names)
	names = slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" })
	if len(names) == 0 {
		return []string{module}
	}
	return names
}

// arrowOf draws a step: a message where a replica of VSR takes one, else a note beside
// whoever acts, with a client as the other end where one is named.
func arrowOf(comments map[string]spec.ActionComment, before any, label string) explore.Arrow {
	if state, ok := before.(vsr.State); ok {
		if arrow, ok := vsrMessage(&state, label); ok {
			return arrow
		}
	}
	arrow := explore.Arrow{Text: label}
	name, arguments := splitLabel(label)
	for i, parameter := range comments[name].Parameters {
		switch {
		case i >= len(arguments) || !isNumber(arguments[i]):
		case replicaParameters[parameter] && arrow.From == "":
			arrow.From = "r" + arguments[i]
		case parameter == "c":
			arrow.To = "client " + arguments[i]
		}
	}
	return arrow
}

func isNumber(text string) bool {
	_, err := strconv.ParseUint(text, 10, 32)
	return err == nil
}
