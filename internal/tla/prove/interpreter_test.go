package prove

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// cfgInterpreter runs the formulas of a proof with the constants of a cfg.
type cfgInterpreter struct {
	interpreter
	t *testing.T
}

func newInterpreter(t *testing.T, y *system) *cfgInterpreter {
	t.Helper()
	return &cfgInterpreter{interpreter{system: y, values: valuation{}, workMax: math.MaxInt}, t}
}

// interpret returns nil if the constants of the cfg are outside the proof's Scope.
func interpret(t *testing.T, m *Module, cfg spec.Cfg) *cfgInterpreter {
	t.Helper()
	in := newInterpreter(t, newSystem(m, m.bugs(cfg.Bugs())))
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
		case []string:
			if slices.Contains(in.unknown, c.Name) {
				set := logic.As(logic.Listed(lists.Map(v, logic.Text)...), in.constants[c.Name].Sort())
				in.values[c.Name] = in.values.evaluator().Expand(set)
			}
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

// label returns the call of the step's action, as the golden files have it.
func (in *cfgInterpreter) label(taken edge) string {
	st, e := taken.step, taken.from.evaluator()
	if st.call == nil {
		return st.action
	}
	args := lists.Map(st.call.args, func(arg *expr) string {
		return strings.ReplaceAll(logic.Format(e.Expand(in.translate(arg, st.scope).expr)), " ", "")
	})
	return st.action + "(" + strings.Join(args, ",") + ")"
}

// text returns a state without its history variables, as the graphs of the cfgs have it.
func (in *cfgInterpreter) text(state valuation) string {
	return in.canonical(state, in.ownVariables())
}

// violated returns the first conjunct of these lists that is false or undefined in a state, or "".
func (in *cfgInterpreter) violated(state valuation, names ...string) string {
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
