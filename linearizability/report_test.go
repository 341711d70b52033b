package linearizability

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func reportOf(t *testing.T, text string) string {
	t.Helper()
	return checkText(t, text, LoadOptions{}, CheckOptions{}).String()
}

func TestANamedLockThatIsHeldTwiceNeverPassesSilently(t *testing.T) {
	t.Parallel()
	const noted = "with --keys independent the history is not linearizable"
	for form, want := range map[string]string{
		"[%d nil]": "violation of key", "{:key %d}": "violation of key", "{%d nil}": "violation of key",
		"{:key %d :owner 7}": "further fields in maps", `"l%d"`: noted, "{:lock %d}": noted,
	} {
		one, two := fmt.Sprintf(form, 1), fmt.Sprintf(form, 2)
		assert.Contains(t, reportOf(t, sequential("acquire "+one, "release "+two, "acquire "+one)), want)
	}
}

func TestALockOperationThatReturnsFalseHadNoEffect(t *testing.T) {
	t.Parallel()
	assert.Equal(t, "linearizable\nformat jepsen-txt, model mutex\n"+
		"2 operations: 1 ok, 0 of unknown outcome, 1 failed (no effect)\n"+
		"detected: --model mutex (give the flag to override it)\n",
		reportOf(t, sequential("acquire nil | true", "1 acquire nil | false")))
	assert.Contains(t, reportOf(t, sequential(
		"lock [1 nil]", "unlock [1 nil] | [1 false]", "1 lock [1 nil]")), "violation")
}

func TestADrainIsReportedAsOneOperation(t *testing.T) {
	t.Parallel()
	r := checkText(t, sequential("enqueue 1", "enqueue 2", "drain nil | [1]"), LoadOptions{},
		CheckOptions{})
	assert.Equal(t, "violation: process 0's drain() -> [1] (line 5 to line 6) cannot be ordered: it "+
		"ended although element 2 was left", r.Explanation())
	assert.Equal(t, 3, r.Operations)
	encoded, err := r.MarshalJSON()
	require.NoError(t, err)
	assert.Contains(t, string(encoded),
		`"id":5,"line":5,"return_line":6,"kind":"drain","input":{},"output":{"values":[1]}`)
	var page strings.Builder
	require.NoError(t, r.WriteHTML(&page))
	assert.NotContains(t, r.String()+string(encoded)+page.String(), "dequeue")

	assert.Contains(t, reportOf(t, sequential("enqueue 1", "drain nil | [1 1]")), "witness, 2 op")
	r = checkText(t, sequential("enqueue 1")+"1 :invoke :drain nil\n1 :info :drain [1 99]\n",
		LoadOptions{}, CheckOptions{})
	assert.Equal(t, 2, r.Operations)
	assert.Equal(t, map[string]int{"results of :drain with :info": 1}, r.Source.Counts.Ignored)
}

func TestTheSentenceDescribesTheFirstConflict(t *testing.T) {
	t.Parallel()
	for want, text := range map[string]string{
		"found the queue empty": sequential(
			"enqueue 1", "enqueue 2", "dequeue nil", "enqueue 4", "dequeue nil | 4"),
		"(line 3 to line 4) cannot be": sequential("write 1", "read nil", "read nil | 9"),
		"after process 0's write(1) (line 3 to line 4)": sequential(
			"read nil | 1", "write 1", "read nil | 9"),
	} {
		assert.Contains(t, checkText(t, text, LoadOptions{}, CheckOptions{}).Explanation(), want)
	}
}

func TestACounterReadOutsideItsBoundsNeedsNoSearch(t *testing.T) {
	t.Parallel()
	text := sequential("add 5", "add -2")
	for i := 1; i <= 60; i++ {
		text += fmt.Sprintf("%d :invoke :add %d\n", i, i*(1-i%2*2)) // -900 and 930 in all.
	}
	for _, value := range []string{"-888", "944"} {
		r := checkText(t, text+sequential("read nil | "+value), LoadOptions{},
			CheckOptions{StepsMax: 1000, Initial: literalOf("10")})
		assert.Contains(t, r.Explanation(), "(line 65 to line 66) cannot be ordered: a read returned "+
			value+", but the adds allow only -887 to 943")
	}
}

func TestReportsSayWhatTheFileSays(t *testing.T) {
	t.Parallel()
	for want, text := range map[string]string{
		"note: no read succeeded": sequential("write 1", "write 2"),
		"keys in maps\n1 op":      sequential("cas {:key 1 :value [nil 0]}"),
		"0's read() -> []":        sequential("add 1", "read nil | #{}"),
		"2 ok, 0 of unknown outcome\n": sequential(
			"write {:key 1 :value 2}", "read nil | {:key 1 :value 2}"),
	} {
		assert.Contains(t, reportOf(t, text), want)
	}
	text := sequential("add 3", "read nil | 3.0")
	_, err := LoadFrom(t.Context(), strings.NewReader(text), "h", LoadOptions{})
	require.ErrorContains(t, err, "h:4: expected a whole number as the value of a counter, got 3.0")
}

// lastInput is a register whose state is the value as a model of the caller's gets it.
var lastInput = porcupine.Model{
	Init: func() any { return nil }, Equal: reflect.DeepEqual,
	Step: func(state, input, output any) (bool, any) {
		if c := input.(Call); c.F == "store" {
			return true, c.Input
		}
		return reflect.DeepEqual(state, output), state
	},
}

func TestAModelGetsDistinctValuesAsDistinct(t *testing.T) {
	t.Parallel()
	values := []string{
		":a", `"a"`, `":a"`, "a", `#t "a"`, `#u "a"`, "1", "1.0", `"1"`, "1M", "99999999999999999999",
		`"99999999999999999999"`, "[1]", "#{1}", "{1 true}", `{"1" true}`, "{[1] true}",
		`{"[1]" true}`, "#{[1]}", "#{}", "{}", "[]", "nil",
	}
	for _, stored := range values {
		for _, loaded := range values {
			r := checkText(t, sequential("store "+stored, "load nil | "+loaded),
				LoadOptions{Custom: &CustomModel{Model: lastInput}}, CheckOptions{})
			assert.Equal(t, stored == loaded, r.Verdict == Linearizable, "%s and %s", stored, loaded)
		}
	}
}

func TestAStateOfSlicesNeedsNoEqual(t *testing.T) {
	t.Parallel()
	model := porcupine.Model{Init: lastInput.Init, Step: lastInput.Step}
	for value, want := range map[string]Verdict{"[1]": Violation, "[2]": Linearizable} {
		text := sequential("store [1]", "store [2]", "load nil | "+value)
		r := checkText(t, text, LoadOptions{Custom: &CustomModel{Model: model}}, CheckOptions{})
		assert.Equal(t, want, r.Verdict)
	}
}
