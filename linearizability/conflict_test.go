package linearizability

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/histgen"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// conflictCases has one history for each kind of conflict. Each operation has a client of its own.
var conflictCases = map[string]struct {
	history *builder
	kind    ConflictKind
	// first, second and widened are clients, and left is the size of the witness.
	first, second, widened, left int
	says                         string
}{
	"a read misses a write that had returned": {
		registerHistory().during(0, 1, write("a")).during(2, 3, write("b")).
			during(4, 5, read("a")).during(6, 7, read("b")).during(8, 9, write("c")),
		ConflictStale, 1, 2, 2, 3,
		`client 2's read() -> "a" (id 0) cannot be ordered: it read "a", but the register held "b"; ` +
			`it would fit if it had taken effect before client 1's write("b") (id 0), but that ` +
			`operation had returned earlier`,
	},
	"a read misses several writes": {
		registerHistory().during(0, 1, write("a")).during(2, 3, write("b")).during(4, 5, write("c")).
			during(6, 12, write("d")).during(8, 9, read("a")),
		ConflictStale, 1, 4, 4, 3, `it read "a", but the register held "c" or "d"; it would fit`,
	},
	"a swap misses a write": {
		registerHistory().during(0, 1, write("a")).during(2, 3, write("b")).
			during(4, 5, cas("a", "c", true)),
		ConflictStale, 1, 2, 2, 3, `it replaced "a", but the register held "b"; it would fit`,
	},
	"a read shows a write that was called later": {
		registerHistory().during(0, 1, read("a")).during(2, 3, write("a")),
		ConflictEarly, 0, 1, 0, 2,
		`after client 1's write("a") (id 0), but that operation was called later`,
	},
	"two reads see two writes in the wrong order": {
		registerHistory().during(0, 1, write("a")).during(2, 20, write("b")).
			during(3, 4, read("b")).during(5, 6, read("a")),
		ConflictAnswers, 2, 3, 3, 4, `it had taken effect before client 2's read() -> "b"`,
	},
	"a text shows two appends in the wrong order": {
		kvHistory().during(0, 1, appended("a")).during(2, 3, appended("b")).during(4, 5, get("ba")),
		ConflictOrder, 0, 1, 1, 3,
		`the key held "ab"; it would fit if client 1's append("b") (id 0) had taken effect before`,
	},
}

func TestAConflictWidensOneInterval(t *testing.T) {
	t.Parallel()
	for name, tc := range conflictCases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			report := mustCheck(t, &tc.history.history, CheckOptions{})
			w, operations := report.Witness, tc.history.pointers()
			assert.Equal(t, &Conflict{
				tc.kind, operations[tc.first], operations[tc.second], operations[tc.widened],
			}, w.Conflict)
			assert.True(t, w.Minimal)
			assert.Len(t, w.Operations, tc.left)
			assert.Contains(t, report.Summary(), tc.says)
			assert.Contains(t, w.Conflict.String(), "the results would fit if "+label(w.Conflict.Widened))
		})
	}
}

func TestAViolationThatNoIntervalExplainsStillGivesTheExpectedResult(t *testing.T) {
	t.Parallel()
	b := kvHistory().from(0, appended("a")).from(0, appended("b")).
		during(4, 8, get("ab")).during(9, 10, get("ba"))
	report := mustCheck(t, &b.history, CheckOptions{})
	assert.Nil(t, report.Witness.Conflict)
	assert.Contains(t, report.Summary(), `cannot be ordered: it read "ba", but the key held "ab";`)

	b = registerHistory().during(0, 9, write("a")).during(2, 3, read("b"))
	report = mustCheck(t, &b.history, CheckOptions{})
	assert.Equal(t, &Conflict{Kind: ConflictImpossible, Second: b.pointers()[1]},
		report.Witness.Conflict)
	assert.Contains(t, report.Summary(), `the register held null or "a"; it `+observedUnwritten)
}

func TestTheConflictOfALongHistoryIsFoundFarBack(t *testing.T) {
	t.Parallel()
	b := registerHistory()
	for i := range int64(3000) {
		b.during(2*i, 2*i+1, write(Int(i).String()))
	}
	report := mustCheck(t, &b.during(7000, 7001, read("1500")).history, CheckOptions{})
	assert.Contains(t, report.Summary(), `the register held, for example, "2999"; it would fit if `+
		`it had taken effect before client 1501's write("1501")`)
	assert.Len(t, report.Witness.Operations, 3)
}

func sampleReport(t *testing.T, name string) *Result {
	t.Helper()
	text, err := os.ReadFile("testdata/reports/" + name)
	require.NoError(t, err)
	return checkText(t, string(text), LoadOptions{}, CheckOptions{})
}

func TestAValidHistoryOfSwapsWithTimeoutsPasses(t *testing.T) {
	t.Parallel()
	assert.Equal(t, Linearizable, sampleReport(t, "valid-cas-with-timeouts.jsonl").Verdict)
}

func TestACutInventsNoWitness(t *testing.T) {
	t.Parallel()
	w := sampleReport(t, "invented-witness.jsonl").Witness
	assert.Contains(t, lists.Map(w.Operations, func(o Operation) int32 { return o.Line }), int32(10))
}

func TestTextAndPageUseTheFilesUnitAndTheJSONDoesNot(t *testing.T) {
	t.Parallel()
	r := sampleReport(t, "stale-read.jsonl")
	assert.Equal(t, `violation of key "x": client 3's read(x) -> 1 (line 5) cannot be ordered: it `+
		`read 1, but the register held 2; it would fit if it had taken effect before client 1's `+
		`write(x, 2) (line 3), but that operation had returned 42 ms earlier`, r.Explanation())
	assert.Contains(t, r.Details(), "line 5 [50, 52] ms")
	var page strings.Builder
	require.NoError(t, r.WriteHTML(&page))
	requireLabel(t, page.String(), "time [50, 52] ms")

	type operation struct{ Line, Call int }
	type conflict struct {
		Kind, Widened string
		First, Second operation
	}
	var decoded struct{ Conflict conflict }
	encoded, err := json.Marshal(r)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(encoded, &decoded))
	assert.Equal(t, conflict{"stale", "second", operation{3, 2e6}, operation{5, 50e6}},
		decoded.Conflict)
	assert.Equal(t, "-2.0005", r.Source.inFileUnit(-2_000_500))
}

func TestAReportShowsWhereLongValuesDiffer(t *testing.T) {
	t.Parallel()
	assert.Regexp(t, `read ".*v1.json", but the register held ".*v2.json"`,
		sampleReport(t, "long-values.edn").Explanation())
	padding := strings.Repeat("é", 300)
	value := func(middle string) string { return `"` + padding + middle + padding + `"` }
	r := checkText(t, sequential("write "+value("old"), "write "+value("new"),
		"read nil | "+value("old")), LoadOptions{}, CheckOptions{})
	assert.Regexp(t, `read "é+\.\.\.é+oldé+\.\.\.é+", but the register held "é+\.\.\.é+newé+\.\.\.é+"`,
		r.Explanation())
}

func TestTheWitnessOfAShortHistoryTakesFewSteps(t *testing.T) {
	t.Parallel()
	h := sampleReport(t, "slow-witness.jsonl").Source.History
	spec, steps := *specifications[h.Model], 0
	spec.step = func(state Value, o *Operation) (bool, Value) {
		steps++
		return specifications[h.Model].step(state, o)
	}
	require.NotNil(t, check(t.Context(), h, &spec, CheckOptions{Workers: 1}).Witness)
	assert.Less(t, steps, 50_000)
}

func TestAViolationThatPorcupineRefutesIsUndecided(t *testing.T) {
	t.Parallel()
	wrong := *specifications[Register]
	wrong.long = func(operations []*Operation, _ longBounds) (longResult, bool) {
		return longResult{verdict: Violation, witness: operations[90:95]}, true
	}
	h := mustGenerate(t, histgen.Options{
		Seed: 1, Model: Register, Operations: 200, Clients: 3, Keys: 1, Plant: histgen.PlantNone,
	})
	report := check(t.Context(), h, &wrong, CheckOptions{})
	assert.Equal(t, Undecided, report.Verdict)
	assert.Equal(t, StopDisputed, report.Stop)
	report = check(t.Context(), h, &wrong, CheckOptions{StepsMax: 20, SkipWitness: true})
	assert.Equal(t, Violation, report.Verdict, "it stands if the second search runs out of steps")
}

func TestTheSecondSearchKeepsEachClientsOrder(t *testing.T) {
	t.Parallel()
	b := registerHistory().during(0, 5, write("a")).during(5, 9, readNull())
	r := &rounds{spec: specifications[Register], options: CheckOptions{}.withDefaults()}
	assert.True(t, r.isDisputed(unlimited, b.pointers(), nil))
	b.history.Operations[1].Client, b.history.Operations[1].ID = 0, 1
	r.spec = r.spec.withTies(clientOrderOf(&b.history), r.options)
	assert.False(t, r.isDisputed(unlimited, b.pointers(), nil))
}

// The read can see "b" as soon as the write of "c" lets the pending compare-and-set succeed.
func TestTheLeastWideningMayEndAtAWriteThatACompareAndSetNeeds(t *testing.T) {
	t.Parallel()
	b := registerHistory().during(0, 1, write("a")).from(2, cas("c", "b", false)).
		during(3, 4, read("b")).during(5, 6, write("c")).during(20, 21, write("b"))
	assert.Contains(t, mustCheck(t, &b.history, CheckOptions{}).Summary(), `'s write("c")`)
}
