package eval_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/eval"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/model/explore"
)

func parse(t *testing.T, name string, files map[string][]byte) *eval.Module {
	t.Helper()
	xml, err := tlatest.Tools(t).Export(t.Context(), tlc.Job{Files: files, Module: name})
	require.NoError(t, err)
	module, err := eval.Parse(name, xml)
	require.NoError(t, err)
	return module
}

func TestAnExpressionWithoutOneCertainValueIsAnError(t *testing.T) {
	t.Parallel()
	cases := []struct{ formula, want string }{
		{`(CHOOSE x \in {"a", "b"} : TRUE) = "b"`, "CHOOSE has 2 candidates"},
		{`(CHOOSE x \in {1} : FALSE) = 1`, "CHOOSE has 0 candidates"},
		{`"a" # 1`, "different types"},
		{`{[f |-> <<1>>]} # {[f |-> <<"a">>]}`, "different types"},
		{`"a" \notin {1}`, "different types"},
		{`{1, "a"} # {}`, "different types"},
		{`<<1>>[2] = 1`, "not in the domain"},
		{`SubSeq(<<1>>, 1, 2) = <<1>>`, "has no items 1 to 2"},
		{`1 % 0 = 0`, "not positive"},
		{`1000000 * 1000000 > 0`, "more than 31 bits"},
		{`\E n \in Nat : TRUE`, "Nat is not supported"},
		{`LET RECURSIVE F(_) F(n) == n = 0 \/ F(n - 1) IN F(1)`, "recursion is not supported"},
	}
	text := "---- MODULE M ----\nEXTENDS Naturals, Sequences\n"
	for i, tc := range cases {
		text += fmt.Sprintf("Case%d == %s\n", i, tc.formula)
	}
	module := parse(t, "M", map[string][]byte{"M.tla": []byte(text + "====\n")})
	for i, tc := range cases {
		m := module.NewMachine()
		err := m.Try(func() { m.Holds(fmt.Sprint("Case", i), nil) })
		assert.ErrorContains(t, err, tc.want, tc.formula)
		assert.ErrorContains(t, err, fmt.Sprintf("M.tla:%d:", i+3), tc.formula)
	}
}

func TestTheStateGraphsOfCoreAreThoseOfTLC(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	files, err := spec.ModuleFiles("Core")
	require.NoError(t, err)
	module := parse(t, "Core", files)
	manifest, err := spec.Read()
	require.NoError(t, err)
	cfgs := manifest.Select(func(c spec.Cfg) bool { return c.Golden && c.Module == "Core" })
	require.NotEmpty(t, cfgs)
	for _, cfg := range cfgs {
		golden, err := spec.ReadGolden(cfg)
		require.NoError(t, err)
		for _, uncached := range []bool{false, true} {
			m := module.NewMachine()
			m.Uncached = uncached
			require.NoError(t, m.Try(func() {
				assert.Equal(t, golden.Graph.Digest, graphOf(t, m, cfg).Digest(), "%s, uncached: %t",
					cfg.Name, uncached)
			}))
		}
	}
}

// graphOf searches all states of a cfg of Core.
func graphOf(t *testing.T, m *eval.Machine, cfg spec.Cfg) *explore.Graph {
	t.Helper()
	for _, c := range cfg.Config.Constants {
		switch value := c.Value.(type) {
		case int:
			m.Give(c.Name, eval.Int(value))
		case bool:
			m.Give(c.Name, eval.Bool(value))
		case []string:
			m.Give(c.Name, m.Set(lists.Map(value, m.String)...))
		}
	}
	replicas, err := cfg.Config.Constants.Int("N")
	require.NoError(t, err)

	graph, ids := explore.NewGraph(), map[eval.Value]explore.StateID{}
	var queue []eval.State
	visit := func(s eval.State, isInitial bool) explore.StateID {
		var fields []eval.Field
		for i, name := range m.Variables() {
			fields = append(fields, eval.Field{Name: name, Value: s[i]})
		}
		whole := m.Record(fields...)
		if _, seen := ids[whole]; !seen {
			ids[whole], queue = graph.AddState([]byte(m.Text(whole)), isInitial), append(queue, s)
		}
		return ids[whole]
	}
	for _, s := range m.Initial("Init", nil) {
		visit(s, true)
	}
	for ; len(queue) > 0; queue = queue[1:] {
		from := visit(queue[0], false)
		for _, kind := range core.Kinds() {
			for r := range replicas {
				for _, s := range m.Successors(kind.String(), []eval.Value{eval.Int(r)}, queue[0], nil, nil) {
					graph.AddEdge(from, visit(s, false), fmt.Sprintf("%s(%d)", kind, r))
				}
			}
		}
	}
	return graph
}
