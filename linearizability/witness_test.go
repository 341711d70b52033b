package linearizability

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAWitnessKeepsTheResultOfARefusedSwap(t *testing.T) {
	t.Parallel()
	b := registerHistory().during(0, 1, write("b")).
		during(2, 4, cas("b", "c", false)).during(3, 4, cas("b", "a", false))
	w := mustCheck(t, &b.history, CheckOptions{}).Witness
	assert.Equal(t, Violation, plainVerdict(specifications[Register], w.pointers()))
}

// requests has the operations of the models that [randomPartition] lacks, or gives too few
// refusals. Each # becomes a digit from 0 to 2, each @ the same digit, and each % the number of the
// operation.
var requests = map[Model][]string{
	Register: {
		`"write","input":{"value":#},"output":{}`, `"write","input":{"value":1},"output":{}`,
		`"read","output":{"value":#}`, `"cas","input":{"from":#,"to":#},"output":{"ok":true}`,
		`"cas","input":{"from":1,"to":#},"output":{"ok":false}`,
		`"cas","input":{"from":1,"to":2},"output":{"ok":false}`,
	},
	Mutex: {`"acquire","output":{}`, `"release","output":{}`},
	Queue: {
		`"enqueue","input":{"value":#},"output":{}`, `"enqueue","input":{"value":%},"output":{}`,
		`"dequeue","output":{"value":#}`, `"dequeue","output":{"value":null}`,
	},
	Counter: {`"add","input":{"value":#},"output":{}`, `"read","output":{"value":#}`},
	MultiRegister: {
		`"txn","input":{"ops":[["w",@,1]]},"output":{"ops":[["w",@,1]]}`,
		`"txn","input":{"ops":[["r",0,null],["w",1,@]]},"output":{"ops":[["r",0,#],["w",1,@]]}`,
		`"txn","input":{"ops":[["r",1,null],["w",0,@]]},"output":{"ops":[["r",1,null],["w",0,@]]}`,
	},
	Kafka: {
		`"send","input":{"value":%},"output":{"offset":%}`,
		`"send","input":{"value":%},"output":{"offset":#}`,
		`"poll","input":{"offset":0},"output":{"records":[[@,@]]}`,
	},
	uniqueIDs: {`"generate","output":{"id":#}`, `"generate","output":{"id":%}`},
	versionedKV: {
		`"get","output":{"value":#,"version":#}`, `"put","input":{"value":#},"output":{}`,
		`"put","input":{"value":#,"version":#},"output":{"ok":true}`,
		`"put","input":{"value":#,"version":#},"output":{"ok":false}`,
		`"delete","input":{"version":#},"output":{"ok":true}`,
		`"delete","input":{"version":#},"output":{"ok":false}`,
	},
}

// randomOfAnyModel returns a small history, which may be right or wrong.
func randomOfAnyModel(t *testing.T, seed uint64, model Model) History {
	t.Helper()
	if requests[model] == nil {
		return randomPartition(seed, model).history
	}
	random := newRandom(seed)
	digit, count := func() string { return strconv.Itoa(random.IntN(3)) }, 2+random.IntN(7)
	text := fmt.Sprintf(`{"format":"viewstamp.history","version":2,"model":%q,"unit":"step"}`, model)
	for i := range count {
		request := requests[model][random.IntN(len(requests[model]))]
		for strings.Contains(request, "#") {
			request = strings.Replace(request, "#", digit(), 1)
		}
		request = strings.NewReplacer("@", digit(), "%", strconv.Itoa(i)).Replace(request)
		call := 4*i + random.IntN(4)
		text += fmt.Sprintf("\n"+`{"client":%d,"id":1,"call":%d,"return":%d,"kind":%s}`, i, call,
			call+random.IntN(16), request)
	}
	h, err := ReadHistory(strings.NewReader(text+fmt.Sprintf("\n"+`{"end":%d}`, count)), "h")
	require.NoError(t, err, text)
	for i := range h.Operations {
		if o := &h.Operations[i]; random.IntN(6) == 0 {
			*o = *pendingCopy(o)
		}
	}
	return *h
}

// Coarse clocks make operations return together, and a witness then needs their results.
func TestEachWitnessIsAViolationByItself(t *testing.T) {
	t.Parallel()
	for _, model := range AllModels() {
		t.Run(string(model), func(t *testing.T) {
			t.Parallel()
			violations := 0
			for seed := range uint64(1000) {
				h := randomOfAnyModel(t, seed, model)
				tick := int64(1 + seed%8)
				for i := range h.Operations {
					h.Operations[i].Call /= tick
					h.Operations[i].Return /= tick
				}
				h.Sort()
				w := mustCheck(t, &h, CheckOptions{Workers: 1}).Witness
				if w == nil {
					continue
				}
				violations++
				alone := History{Model: model, Unit: Steps, Operations: w.Operations}
				require.Equal(t, Violation, mustCheck(t, &alone, CheckOptions{Workers: 1}).Verdict,
					"seed %d:\n%sof\n%s", seed, describe(w.pointers()),
					describe((&builder{history: h}).pointers()))
			}
			assert.Greater(t, violations, 30)
		})
	}
}
