package linearizability_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

func checkText(t *testing.T, text string, options lin.LoadOptions) *lin.Result {
	t.Helper()
	path := filepath.Join(t.TempDir(), "history")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	source, err := lin.Load(t.Context(), path, options)
	require.NoError(t, err)
	result, err := source.Check(t.Context(), lin.CheckOptions{})
	require.NoError(t, err)
	return result
}

// successiveAdds returns a history of adds that are invoked alike, and a read of the total 2.
func successiveAdds(invoked string, completions ...string) string {
	var b strings.Builder
	f, _, _ := strings.Cut(invoked, ",")
	for i, rest := range completions {
		fmt.Fprintf(&b, "{:process %d, :type :invoke, :f %s}\n", i, invoked)
		fmt.Fprintf(&b, "{:process %d, :type :ok, :f %s, %s}\n", i, f, rest)
	}
	return b.String() + "{:process 0, :type :invoke, :f :read}\n" +
		"{:process 0, :type :ok, :f :read, :value 2}\n"
}

func TestANumberThatCouldBeTheTotalMustFitADetectedCounter(t *testing.T) {
	t.Parallel()
	const incr, add = ":incr, :value nil", ":add, :value 1"
	const pass, doubt = lin.Linearizable, lin.Undecided
	for text, want := range map[string]lin.Verdict{
		successiveAdds(incr, ":value 1", ":value 1"):                            doubt,
		successiveAdds(incr, ":value 1", ":value 2"):                            pass,
		successiveAdds(incr, ":value 0", ":value 1"):                            pass,
		successiveAdds(add, ":value 1", ":value 1"):                             pass,
		successiveAdds(add, ":value 2", ":value 2"):                             doubt,
		successiveAdds(add, ":value 1, :total 2", ":value 1, :total 2"):         doubt,
		successiveAdds(add, ":value 1, :total 1", ":value 1, :total 2"):         pass,
		successiveAdds(add, ":value 1, :delta 1", ":value 1, :delta 1"):         pass,
		successiveAdds(add, ":value 1, :retries 7", ":value 1, :retries 7"):     pass,
		successiveAdds(add+", :shard 7", ":value 1, :shard 7", ":value 1"):      pass,
		successiveAdds(add, ":value 1, :old 0, :n 5", ":value 1, :old 1, :n 5"): doubt,
	} {
		assert.Equal(t, want, checkText(t, text, lin.LoadOptions{}).Verdict, text)
		assert.Equal(t, pass, checkText(t, text, lin.LoadOptions{Model: lin.Counter}).Verdict, text)
	}
}

func TestATotalIsFoundInEachFormThatAStoreGivesIt(t *testing.T) {
	t.Parallel()
	for _, form := range []string{
		`:value "%d"`, `:value %d.0`, `:value [1 %d]`, `:value {:n %d, :retries 7}`,
		`:value 1, :result {:counter {:value %d}}`, `:value 1, :total %d`,
	} {
		verdict := func(first, second int) lin.Verdict {
			text := successiveAdds(":add, :value 1", fmt.Sprintf(form, first), fmt.Sprintf(form, second))
			return checkText(t, text, lin.LoadOptions{}).Verdict
		}
		assert.Equal(t, lin.Linearizable, verdict(1, 2), form)
		assert.Equal(t, lin.Undecided, verdict(2, 2), form)
	}
	lost := successiveAdds(":add, :value 1", ":value 1, :total 1", ":value 1, :total 1")
	assert.Equal(t, lin.Undecided, checkText(t, lost, lin.LoadOptions{}).Verdict)
}

func TestAMeasurementOrTheInputOfAKeyIsNoTotal(t *testing.T) {
	t.Parallel()
	for _, field := range []string{":took 200", ":rtt-ms 200", ":term 7", ":code 200", ":delta 1"} {
		const keyed = "{:process 0, :type :%s, :f :%s, :value [:a %s}\n"
		add := fmt.Sprintf(keyed+keyed, "invoke", "add", "1]", "ok", "add", "1], "+field)
		read := fmt.Sprintf(keyed+keyed, "invoke", "read", "nil]", "ok", "read", "2]")
		assert.Equal(t, lin.Linearizable, checkText(t, add+add+read, lin.LoadOptions{}).Verdict, field)
	}
}

func TestTheTotalInAnOutputOfJSONMustFitToo(t *testing.T) {
	t.Parallel()
	const history = `{"client":0,"id":0,"kind":"add","input":{"value":2},"output":{"value":2},` +
		`"call":1,"return":2}
{"client":1,"id":0,"kind":"add","input":{"value":3},"output":{"value":%d},"call":3,"return":4}
{"client":1,"id":1,"kind":"read","output":{"value":5},"call":5,"return":6}
`
	for total, want := range map[int]lin.Verdict{
		5: lin.Linearizable, 3: lin.Linearizable, 4: lin.Undecided,
	} {
		assert.Equal(t, want, checkText(t, fmt.Sprintf(history, total), lin.LoadOptions{}).Verdict)
	}
}

func TestAnEmptyKeyIsAKeyAndAMissingOneAGuess(t *testing.T) {
	t.Parallel()
	h := &lin.History{Model: lin.Register, Unit: lin.Steps, Operations: []lin.Operation{
		{Client: 0, Kind: lin.Read, Call: 0, Return: 1},
		{Client: 1, Key: "k", Kind: lin.Write, Input: lin.Input{Value: lin.Text("y")}, Return: 2},
		{Client: 0, ID: 1, Kind: lin.Read, Call: 3, Return: 4},
	}}
	var text strings.Builder
	require.NoError(t, lin.WriteHistory(&text, h))
	assert.Equal(t, lin.Linearizable, checkText(t, text.String(), lin.LoadOptions{}).Verdict)
	without := strings.ReplaceAll(text.String(), `"key":"",`, "")
	assert.Equal(t, lin.Undecided, checkText(t, without, lin.LoadOptions{}).Verdict)
}
