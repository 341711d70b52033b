package linearizability

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestKeysInsideValuesAreFound(t *testing.T) {
	t.Parallel()
	// Each form writes 3 to key 1 and 4 to key 2, and reads V from key 1.
	named := []string{"write {:key 1 :value 3}", "write {:key 2 :value 4}"}
	for _, form := range [][]string{
		{named[0], named[1], "read {:key 1} | {:key 1 :value V}"},
		{named[0], named[1], "read {:key 1 :value nil} | {:value V :key 1 :revision 9}"},
		{named[0], named[1], "read {:key 1} | V"},
		{named[0], named[1], "read 1 | {:key 1 :value V}"},
		{named[0], named[1], "read nil | {:key 1 :value V}"},
		{`put {"k" 1 "v" 3}`, `put {"k" 2 "v" 4}`, `delete {"k" 2}`, `get {"k" 1} | {"k" 1 "v" V}`},
		{"write {1 3}", "write {2 4}", "read {1 nil} | {1 V}"},
		{"cas {1 [nil 3]}", "write {2 4}", "read {1 nil} | {1 V}"},
		{"cas {:key 1 :from nil :to 3}", named[1], "read {:key 1} | V"},
		{"cas {:key 1 :value [nil 3]}", named[1], "read {:key 1} | V"},
		{"cas [1 nil 3]", "write [2 4]", "read [1 nil] | [1 V]"},
		{"add {:key 1 :value 3}", "add {:key 2 :value 4}", "read {:key 1} | {:key 1 :value #{V}}"},
	} {
		for value, want := range map[string]Verdict{"3": Linearizable, "4": Violation} {
			text := strings.ReplaceAll(sequential(form...), "V", value)
			assert.Equal(t, want, checkText(t, text, LoadOptions{}, CheckOptions{}).Verdict, text)
		}
	}
}

func TestAViolationThatMayComeFromKeysInMapsNamesTheFlag(t *testing.T) {
	t.Parallel()
	for read, options := range map[string]LoadOptions{
		"read nil | {1 V}":       {Keys: KeysMap},
		"read 1 | V":             {Keys: KeysMap},
		"read nil | {1 V, 2 4}":  {Model: MultiRegister},
		"read [1 2] | {1 V 2 4}": {Model: MultiRegister},
	} {
		text := sequential("write {1 3}", "write {2 4}", read)
		right, wrong := strings.ReplaceAll(text, "V", "3"), strings.ReplaceAll(text, "V", "4")
		report := checkText(t, right, LoadOptions{}, CheckOptions{}).String()
		assert.Contains(t, report, "use --keys map, or --model multi-register", text)
		assert.Equal(t, Linearizable, checkText(t, right, options, CheckOptions{}).Verdict, text)
		assert.Equal(t, Violation, checkText(t, wrong, options, CheckOptions{}).Verdict, text)
	}
}

func TestMapsThatAreValuesStayValues(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]Verdict{
		sequential("write {:a 1}", "write {:b 2}", "read nil | {:b 2}"):                   Linearizable,
		sequential("write {:a 1}", "write {:b 2}", "read nil | {:a 1}"):                   Violation,
		sequential("write [1 {:key 2 :value 3}]", "read [1 nil] | [1 {:key 2 :value 3}]"): Linearizable,
		sequential("enqueue {:key 1 :value 1}", "enqueue {:key 2 :value 2}",
			"dequeue nil | {:key 2 :value 2}"): Violation,
	} {
		r := checkText(t, text, LoadOptions{}, CheckOptions{})
		assert.Equal(t, want, r.Verdict, text)
		assert.NotEqual(t, KeysMap, r.Source.Keys, text)
	}
}

func TestMapsWithoutAClearValueAreRefused(t *testing.T) {
	t.Parallel()
	for want, text := range map[string]string{
		"h:1: expected {:key KEY :value VALUE}": sequential("put {:key 1 :body 2}", "get {:key 1} | 2"),
		"h:2: expected {:key KEY :value VALUE}": sequential("read {:key 1} | {:value 2}"),
		"h:2: expected [1 VALUE]":               sequential("read {1 nil} | {2 3}"),
	} {
		_, err := LoadFrom(t.Context(), strings.NewReader(text), "h", LoadOptions{})
		require.ErrorContains(t, err, want)
	}
}

func TestAViolationNamesAnInvocationThatWasLoggedLate(t *testing.T) {
	t.Parallel()
	const text = `{:process 0 :type :invoke :f :write :value 1 :time 10}
		{:process 0 :type :ok :f :write :value 1 :time 30}
		{:process 1 :type :invoke :f :read :time CALL}
		{:process 1 :type :ok :f :read :value nil :time 40}`
	const note = "the invocation on line 3 has an earlier :time"
	check := func(call string) string {
		return reportOf(t, strings.Replace(text, "CALL", call, 1))
	}
	assert.Contains(t, check("20"), note)
	assert.NotContains(t, check("35"), note)
}
