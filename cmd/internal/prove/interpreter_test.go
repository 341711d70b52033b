package prove

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/prove/logic"
	"github.com/viewstamp/viewstamp/internal/lists"
	"github.com/viewstamp/viewstamp/model/tlc/tlaval"
	"github.com/viewstamp/viewstamp/spec"
)

// evaluationSize bounds the quantifiers over Int and Seq(S) when a test evaluates a formula.
const evaluationSize = 2

// valuation gives explicit values to constants, variables and choices.
type valuation map[string]smt

func (v valuation) evaluator() *logic.Finite { return logic.NewFinite(evaluationSize, v) }

// interpreter runs the formulas of a proof with the constants of a cfg. They are the formulas that
// the solver gets: the constants stay unknown in the translation.
type interpreter struct {
	*system
	t      *testing.T
	values valuation // Of the constants.
}

// edge is a step to a state, which includes the history variables.
type edge struct {
	action, label string
	to            valuation
}

// interpret returns nil if the constants of the cfg are outside the proof's Scope.
func interpret(t *testing.T, m *Module, cfg spec.Cfg) *interpreter {
	t.Helper()
	in := &interpreter{system: newSystem(m, m.bugs(cfg.Bugs())), t: t, values: valuation{}}
	for _, name := range in.unknown {
		if d := m.definitions[name]; d != nil { // A cfg may leave it out.
			in.values[name] = in.translate(d.body, scope{}).expr
		}
	}
	for _, c := range cfg.Config.Constants {
		switch v := c.Value.(type) {
		case int:
			in.values[c.Name] = logic.Int(int64(v))
		case bool:
			in.values[c.Name] = logic.Bool(v)
		case string:
			in.values[c.Name] = logic.Text(v)
		}
	}
	within := in.scope.expr
	for name, value := range in.values {
		within = logic.And(within, logic.Equal(in.constants[name], value))
	}
	if in.values.evaluator().Expand(within) != logic.True {
		return nil
	}
	return in
}

func (in *interpreter) initialStates() []edge { return in.take(in.initial, in.values) }

func (in *interpreter) successors(from valuation) []edge { return in.take(in.steps, from) }

func (in *interpreter) take(steps []step, from valuation) (edges []edge) {
	known := maps.Clone(from)
	var pick func(st step, rest []choice)
	pick = func(st step, rest []choice) {
		e := known.evaluator()
		if len(rest) > 0 {
			for _, member := range e.Members(rest[0].set) {
				known[rest[0].key] = member
				pick(st, rest[1:])
			}
			return
		}
		if e.Expand(st.guard) != logic.True {
			return
		}
		to := maps.Clone(in.values)
		for _, name := range in.variables {
			to[name] = e.Expand(st.next.values[name])
		}
		edges = append(edges, edge{st.action, in.label(st, e), to})
	}
	for _, st := range steps {
		pick(st, st.choices)
	}
	return edges
}

// label returns the call of the step's action, as the golden files have it.
func (in *interpreter) label(st step, e *logic.Finite) string {
	if st.call == nil {
		return st.action
	}
	args := lists.Map(st.call.args, func(arg *expr) string {
		return strings.ReplaceAll(logic.Format(e.Expand(in.translate(arg, st.scope).expr)), " ", "")
	})
	return st.action + "(" + strings.Join(args, ",") + ")"
}

// canonical returns the text of a state without its history variables, as TLC's graphs have it.
func (in *interpreter) canonical(state valuation) string {
	var text strings.Builder
	for _, name := range in.variables {
		if !slices.Contains(in.history, name) {
			fmt.Fprintf(&text, "/\\ %s = %s\n", name, logic.Format(state[name]))
		}
	}
	parsed, err := tlaval.ParseState([]byte(text.String()))
	require.NoError(in.t, err, text.String())
	return string(parsed.AppendCanonical(nil))
}

// violated returns the first conjunct of these lists that is false or undefined in a state, or "".
func (in *interpreter) violated(state valuation, names ...string) string {
	e := state.evaluator()
	for _, list := range names {
		for _, x := range in.listed(list) {
			if v := in.formula(x, scope{}); e.Expand(logic.And(v.defined, v.expr)) != logic.True {
				return x.name
			}
		}
	}
	return ""
}
