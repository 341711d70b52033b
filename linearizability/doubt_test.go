package linearizability

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAPassOnGuessedKeysIsUndecidedIfOneKeyFails(t *testing.T) {
	t.Parallel()
	writes := []string{"write [1 3]", "write [2 4]"}
	for last, want := range map[string]Verdict{
		"read [1 3]":           Undecided,
		"read [2 4]":           Linearizable, // Both readings pass.
		"read [1 nil] | [1 3]": Linearizable, // The read shows the layout.
		"cas [1 [3 5]]":        Linearizable, // So does the compare-and-set.
		"read [1 4]":           Violation,
	} {
		text := sequential(append(writes[:2:2], last)...)
		r := checkText(t, text, LoadOptions{}, CheckOptions{})
		assert.Equal(t, want, r.Verdict, last)
		if want == Undecided {
			assert.Contains(t, r.Explanation(), "give --keys independent or --keys none")
			named := checkText(t, text, LoadOptions{Keys: KeysIndependent}, CheckOptions{})
			assert.Equal(t, Linearizable, named.Verdict)
		}
	}
}

func TestAGuessIsTriedHoweverLongTheHistoryIs(t *testing.T) {
	t.Parallel()
	text := strings.Repeat(sequential("write [1 3]")+"\n", rereadCallsMax) +
		sequential("write [2 4]", "read [1 3]")
	r := checkText(t, text, LoadOptions{}, CheckOptions{})
	assert.Equal(t, StopGuess, r.Stop)
}

func TestAnOperationWithoutAKeyIsNoExcuseForAStaleRead(t *testing.T) {
	t.Parallel()
	const text = `
{"client":0,"id":0,"kind":"write","key":"x","input":{"value":1},"output":{},"call":0,"return":1}
{"client":1,"id":0,"kind":"read","output":{"value":null},"call":2,"return":3}`
	assert.Equal(t, StopGuess, checkText(t, text, LoadOptions{}, CheckOptions{}).Stop)
	confirmed := checkText(t, text, LoadOptions{Keys: KeysField}, CheckOptions{})
	assert.Equal(t, Linearizable, confirmed.Verdict)
}

func TestAViolationOnGuessedKeysGivesTheReadingThatPasses(t *testing.T) {
	t.Parallel()
	r := checkText(t, sequential(`acquire "a"`, `acquire "b"`), LoadOptions{}, CheckOptions{})
	assert.Equal(t, Violation, r.Verdict)
	assert.Contains(t, r.Details(), "with --keys independent the history is linearizable")
}

func TestADetectedModelDoesNotPassWhatItIgnores(t *testing.T) {
	t.Parallel()
	put := func(fields string) string {
		return `{"client":0,"id":0,"kind":"put","key":"k","call":0,"return":1,` + fields + "}"
	}
	for text, want := range map[string]Verdict{
		put(`"input":{"value":"a","version":0},"output":{}`):               Undecided,
		put(`"input":{"value":"a","ttl":5},"output":{}`):                   Undecided,
		put(`"input":{"value":"a"},"output":{"modRevision":2}`):            Undecided,
		put(`"input":{"value":"a"},"output":{},"if_match":"x"`):            Undecided,
		sequential("put {:key 1 :value 3 :version 0}", "get {:key 1} | 3"): Undecided,
		put(`"input":{"value":"a","request_version":0},"output":{}`):       Undecided,
		put(`"input":{"value":"a","if_match_id":7},"output":{}`):           Undecided,
		put(`"input":{"value":"a"},"output":{},"expected_leader":1`):       Undecided,
		put(`"input":{"value":"a","version":null},"output":{}`):            Linearizable,
		put(`"input":{"value":"a","request_id":7},"output":{"n":1}`):       Linearizable,
		put(`"input":{"value":"a"},"output":{},"client_version":2`):        Linearizable,
		put(`"input":{"value":"a"},"output":{},"@version":"1"`):            Linearizable,
	} {
		assert.Equal(t, want, checkText(t, text, LoadOptions{}, CheckOptions{}).Verdict, text)
		named := checkText(t, text, LoadOptions{Model: KV}, CheckOptions{})
		assert.Equal(t, Linearizable, named.Verdict, text)
	}
}
