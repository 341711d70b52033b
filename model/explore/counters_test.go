package explore

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

type increment int

func (increment) Name() string     { return "Increment" }
func (i increment) String() string { return fmt.Sprintf("Increment(%d)", int(i)) }

// threeCounters has three interchangeable counters of 0..3. None may reach the limit.
func threeCounters(limit int) Model[[3]int, increment] {
	return Model[[3]int, increment]{
		Name: "counters",
		Init: func() [][3]int { return [][3]int{{}} },
		Next: func(s [3]int, yield func(increment, [3]int)) {
			for i := range s {
				if t := s; s[i] < 3 {
					t[i]++
					yield(increment(i), t)
				}
			}
		},
		Key: func(dst []byte, s [3]int) []byte { return fmt.Append(dst, s) },
		Canonical: func(dst []byte, s [3]int) []byte {
			return fmt.Appendf(dst, `["c":[0:%d,1:%d,2:%d]]`, s[0], s[1], s[2])
		},
		Always: []Property[[3]int]{{Name: "Below", Check: func(s [3]int) error {
			if i := slices.Index(s[:], limit); i >= 0 {
				return fmt.Errorf("counter %d", i)
			}
			return nil
		}}},
	}
}

func renameCounters(s [3]int, to []int) (t [3]int) {
	for i, n := range s {
		t[to[i]] = n
	}
	return t
}

func TestSymmetryShrinksTheSearchAndKeepsRealCounterexamples(t *testing.T) {
	t.Parallel()
	r := mustCheck(t, Symmetric(threeCounters(9), 3, renameCounters), Options{})
	assert.Equal(t, 20, r.Distinct, "the multisets of 3 from 4 values, instead of 64 states")

	r = mustCheck(t, Symmetric(threeCounters(2), 3, renameCounters), Options{})
	assert.Equal(t, []string{"Increment(0)", "Increment(0)"}, Labels(r.Violation.Path))
	assert.Equal(t, "counter 0", r.Violation.Reason)

	lopsided := threeCounters(9)
	lopsided.Always[0].Check = func(s [3]int) error {
		return map[bool]error{true: errors.New("the last")}[s[2] > 0]
	}
	_, err := Check(t.Context(), Symmetric(lopsided, 3, renameCounters), Options{})
	assert.ErrorContains(t, err, "not symmetric")
}

func TestANetworkIsASetThatNeverChanges(t *testing.T) {
	t.Parallel()
	var empty Network[string]
	ab := empty.Send("b", "a", "b")
	assert.Equal(t, "[a b c]", ab.Send("c").String())
	assert.Equal(t, "[b]", ab.Remove("a").Remove("x").String())
	assert.Equal(t, "[A B]", ab.Map(strings.ToUpper).String())
	assert.Equal(t, "[a b]", ab.String())
	assert.Equal(t, ab.AppendKey(nil), empty.Send("a", "b").AppendKey(nil))
	assert.NotEqual(t, ab.AppendKey(nil), empty.Send("ab").AppendKey(nil))
}

func TestSimulationFindsAndShrinksAViolation(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0)) //nolint:forbidigo // Seeded.
		s, err := Simulate(t.Context(), threeCounters(3), random, 5, 20)
		require.NoError(t, err)
		assert.Len(t, s.Violation.Path, 4, "only the steps of one counter matter")

		s, err = Simulate(t.Context(), threeCounters(9), random, 5, 20)
		require.NoError(t, err)
		assert.Nil(t, s.Violation)
		assert.Equal(t, 45, s.Steps)
	}
}

func TestITFIsReadBackOnlyIfTheModelFollows(t *testing.T) {
	t.Parallel()
	m := threeCounters(2)
	r := mustCheck(t, m, Options{})
	var text bytes.Buffer
	require.NoError(t, WriteITF(&text, "C.tla", m, r.Violation.Path))
	path, err := ReadITF(strings.NewReader(text.String()), m)
	require.NoError(t, err)
	assert.Equal(t, r.Violation.Path, path)

	path, err = ReadITF(strings.NewReader(`{"states":[{"c":{"#map":[[2,0],[1,0],[0,0]]}},
		{"c":{"#map":[[0,0],[1,1],[2,0]]}}]}`), m)
	require.NoError(t, err, "another tool's trace has no labels")
	assert.Equal(t, []string{"Increment(1)"}, Labels(path))

	for _, bad := range []string{
		`{"states":[{}]}`, `{"states":[{"c":{"#set":7}},null]}`,
		`{"states":[{"c":[null,{"#bigint":{}},{"#map":[1]}]}]}`,
	} {
		_, err = ReadITF(strings.NewReader(bad), m)
		assert.ErrorIs(t, err, ErrNotABehaviour, bad)
	}
	for _, bad := range []string{``, `{}`, `[1]`, text.String()[:50]} {
		_, err = ReadITF(strings.NewReader(bad), m)
		assert.ErrorContains(t, err, "Informal Trace Format", bad)
	}
}

func TestITFValuesAgreeWithTheirVarTypes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ first, second, varType, written string }{
		{`[]`, `[1:T]`, "Seq(Bool)", `[]`},
		{`[]`, `[0:"a"]`, "(Int -> Str)", `{"#map":[]}`},
		{`{}`, `{["op":1]}`, "Set({ op: Int })", `{"#set":[]}`},
		{`[1:T,2:"a"]`, `[1:F,2:"b"]`, "<<Bool, Str>>", `{"#tup":[true,"a"]}`},
		{`["a":T]`, `["b":F]`, "(Str -> Bool)", `{"#map":[["a",true]]}`},
		{`7`, `"none"`, "Str", `"7"`},
	} {
		m := Model[string, increment]{Canonical: func(dst []byte, s string) []byte {
			return fmt.Appendf(dst, `["x":%s]`, s)
		}}
		var out bytes.Buffer
		require.NoError(t, WriteITF(&out, "", m,
			[]Step[string, increment]{{State: c.first}, {State: c.second}}))
		var read struct {
			Meta   struct{ VarTypes map[string]string } `json:"#meta"`
			States []map[string]json.RawMessage
		}
		require.NoError(t, json.Unmarshal(out.Bytes(), &read))
		assert.Equal(t, map[string]string{"x": c.varType, "action_taken": "Str"}, read.Meta.VarTypes)
		assert.Equal(t, c.written, string(read.States[0]["x"]))
	}
}

func TestExportsSuitTheirTools(t *testing.T) {
	t.Parallel()
	assert.Equal(t, "5 #37;#37; 3", mermaidText("5 %% 3"))
	assert.Empty(t, MermaidWarning(make([]byte, 50_000)))
	assert.Contains(t, MermaidWarning(make([]byte, 50_001)), "50001 characters")
	module, err := ModuleOfFile("out/Bug_1.tla")
	require.NoError(t, err)
	assert.Equal(t, "Bug_1", module)
	_, err = ModuleOfFile("my-bug.tla")
	assert.ErrorContains(t, err, "not an identifier")
}
