package linearizability

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func byOneClient(b *builder) *builder {
	for i := range b.history.Operations {
		o := &b.history.Operations[i]
		o.Client, o.ID = 0, uint64(i)
	}
	return b
}

func TestTheWitnessHasAReadThatReturnsTogetherWithTheFailingOne(t *testing.T) {
	t.Parallel()
	b := byOneClient(registerHistory().during(5, 5, write("a")).during(5, 6, Operation{Kind: Read}).
		during(6, 6, Operation{Kind: Read}))
	w := mustCheck(t, &b.history, CheckOptions{}).Witness
	require.NotNil(t, w.Conflict)
	assert.Equal(t, uint64(2), w.Conflict.Second.ID)
	assert.True(t, hasAll(w.pointers(), w.named()), "%v", w.Operations)
}

func TestAHeadlineIsTrueIfTimesAreEqual(t *testing.T) {
	t.Parallel()
	oneClient := byOneClient(registerHistory().during(0, 1, write("a")).during(1, 2, read("b")).
		during(2, 3, write("b")))
	for name, tc := range map[string]struct {
		history *builder
		says    string
	}{
		"two writes return at one time": {
			registerHistory().during(0, 5, write("a")).during(1, 5, write("b")).
				during(6, 7, read("b")).during(8, 9, write("c")).during(10, 11, read("a")),
			`it had taken effect before client 1's write("b")`,
		},
		"a client calls at the time of its last return": {
			oneClient, `it had taken effect after client 0's write("b")`,
		},
		"a client calls twice at the time of its last return": {
			byOneClient(registerHistory().during(0, 1, write("a")).during(1, 2, read("b")).
				during(2, 2, cas("c", "d", false)).during(2, 3, write("b"))),
			`it read "b", but the register held "a";`,
		},
		"a read is tied with its client's previous and next write": {
			byOneClient(registerHistory().during(1, 1, write("a")).during(1, 1, read("b")).
				during(1, 1, write("b"))),
			`it had taken effect after client 0's write("b")`,
		},
		"a write is tied with its client's previous write and next read": {
			byOneClient(registerHistory().during(1, 1, write("a")).during(1, 1, write("b")).
				during(1, 1, write("c")).during(1, 1, read("a"))),
			`it had taken effect before client 0's write("b")`,
		},
		"two stale reads return at one time": {
			registerHistory().during(0, 1, write("a")).during(2, 3, write("b")).
				during(4, 9, read("a")).during(5, 9, read("a")).during(6, 20, write("c")),
			`it read "a", but the register held "b" or "c"`,
		},
		"a stale read returns together with that of an unwritten value": {
			registerHistory().during(0, 1, write("a")).during(2, 3, write("b")).
				during(4, 9, read("a")).during(5, 9, read("z")).during(6, 20, write("c")),
			`it read "z", but the register held "b" or "c"`,
		},
		"a failed swap returns together with a stale read": {
			registerHistory().during(0, 1, write("a")).during(2, 3, write("b")).
				during(4, 6, read("a")).during(4, 6, cas("b", "a", false)).during(4, 9, write("c")),
			`it read "a", but the register held "b" or "c"`,
		},
		"a correct read follows a wrong one at the same time": {
			byOneClient(registerHistory().during(0, 0, read("a")).during(0, 0, Operation{Kind: Read}).
				during(0, 3, write("a"))),
			`read() -> "a" (id 0) cannot be ordered`,
		},
		"a correct swap returns together with a wrong one": {
			registerHistory().from(0, write("a")).
				during(9, 12, cas("a", "b", false)).during(9, 12, cas("b", "c", true)).
				during(13, 14, read("c")),
			`client 2's cas("b" -> "c") -> ok (id 0) cannot be ordered`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			report := mustCheck(t, &tc.history.history, CheckOptions{})
			assert.Contains(t, report.Summary(), tc.says)
			w := report.Witness
			assert.True(t, hasAll(w.pointers(), w.named()), "%s\n%v", report.Summary(), w.Operations)
		})
	}
}

// Without a valid order of the early operations, each question would search the whole history.
func TestALongHistoryWithTiesGetsItsConflictInLittleMemory(t *testing.T) {
	t.Parallel()
	b := registerHistory()
	const writes = 10_000
	for i := range int64(writes) {
		b.during(2*i, 2*i+1, write(fmt.Sprint(i))).during(2*i+1, 2*i+2, read(fmt.Sprint(i)))
	}
	b.during(2*writes, 2*writes+1, read(fmt.Sprint(writes-2)))
	options := CheckOptions{MemoryMaxBytes: 3 << 20}
	w := mustCheck(t, &byOneClient(b).history, options).Witness
	require.NotNil(t, w.Conflict)
	assert.Equal(t, ConflictStale, w.Conflict.Kind)
	assert.Equal(t, Text(fmt.Sprint(writes-1)), w.Conflict.First.Input.Value)
	assert.Equal(t, []Value{Text(fmt.Sprint(writes - 1))}, w.expected.values)
}
