package tlcrun

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/tla/tlaval"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
)

// With an ALIAS, TLC prints that record in place of each state. An explanation needs the state too,
// and only TLC can evaluate an alias that reads its registers. So TLC gets a wider alias, which has
// each variable, and the user's record as one more field.

const (
	// wideAlias names both that alias and that field.
	wideAlias = "viewstamp_alias"
	// aliasError is the field that TLC adds to a state in which an alias has no value.
	aliasError = "_ALIASEvalError"
)

// WidenAlias returns the cfg and the modules with the wider alias. It returns them as they are
// unless the cfg has an ALIAS that the module defines. tree may be nil.
func WidenAlias(
	cfg string, files map[string][]byte, tree *sany.Tree, module string,
) (string, map[string][]byte) {
	config := tlccfg.Parse(cfg)
	names := config.Names(tlccfg.Alias)
	if tree == nil || len(names) != 1 {
		return cfg, files
	}
	symbols := tree.Symbols(module)
	alias := tree.Entry(symbols[names[0]])
	if !alias.IsDefinition() || alias.IsTemporal() || alias.Find("arity").Text != "0" ||
		symbols[wideAlias] != "" {
		return cfg, files
	}
	fields := []string{wideAlias + " |-> " + names[0]}
	for _, name := range slices.Sorted(maps.Keys(symbols)) {
		if tree.Entry(symbols[name]).IsVariable() {
			fields = append(fields, name+" |-> "+name)
		}
	}
	text, file := string(files[module+".tla"]), module+".tla"
	_, end := tree.SpanOf(module).Offsets(text)
	if !strings.HasSuffix(text[:end], "====") {
		return cfg, files
	}
	// The definition stands on the closing line of the module, so that no line changes its number.
	end = len(strings.TrimRight(text[:end], "="))
	files = maps.Clone(files)
	files[file] = fmt.Appendf(nil, "%s%s == [%s] %s", text[:end], wideAlias,
		strings.Join(fields, ", "), text[end:])
	return config.Without(tlccfg.Alias).String() + "\nALIAS " + wideAlias + "\n", files
}

// Split returns the variables of a state that TLC has printed, and what the user's alias shows of
// it. Without an alias, that is the state itself.
func Split(step tlc.TraceStep) (state, shown *term.Term) {
	printed := term.ParseState(step.Text)
	state = printed.Restrict(func(name *term.Term) bool {
		return name.Name() != wideAlias && name.Name() != aliasError
	})
	switch alias := printed.At(term.NewString(wideAlias)); {
	case alias == nil:
		return state, printed
	case alias.Kind == term.Opaque:
		return state, term.NewFunction([]*term.Term{term.NewString(tlccfg.Alias)}, []*term.Term{alias})
	case alias.Kind == term.Record, alias.Kind == term.Function:
		return state, alias
	}
	return state, state // TLC ignores an alias that is no record.
}

// AsShown returns a run as TLC would have printed it with the user's own alias.
func AsShown(run *tlc.Outcome) *tlc.Outcome {
	narrow := *run
	narrow.Trace = slices.Clone(run.Trace)
	for i, step := range run.Trace {
		if strings.Contains(step.Text, wideAlias) {
			_, shown := Split(step)
			narrow.Trace[i] = StepTo(shown, step.Action)
		}
	}
	return &narrow
}

// StepTo returns a state as a step of TLC's trace.
func StepTo(state *term.Term, action string) tlc.TraceStep {
	var text strings.Builder
	for i, name := range state.Keys {
		fmt.Fprintf(&text, "/\\ %s = %s\n", name.Name(), state.Parts[i])
	}
	value, _ := tlaval.ParseState([]byte(text.String())) // TraceStep allows for the zero Value.
	return tlc.TraceStep{Action: action, State: value, Text: text.String()}
}
