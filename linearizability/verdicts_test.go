package linearizability

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// reportOn returns the whole report on a history, or the error that refused it.
func reportOn(t *testing.T, load func() (*Source, error)) string {
	t.Helper()
	source, err := load()
	if err != nil {
		return "refused: " + err.Error()
	}
	result, err := source.Check(t.Context(), CheckOptions{})
	require.NoError(t, err)
	return result.String()
}

// requireReports checks that each text gets a report that matches its pattern.
func requireReports(t *testing.T, patterns map[string]string) {
	t.Helper()
	for text, pattern := range patterns {
		assert.Regexp(t, "(?s)"+pattern, reportOn(t, func() (*Source, error) {
			return LoadFrom(t.Context(), strings.NewReader(text), "h", LoadOptions{})
		}), text)
	}
}

func TestSampleHistoriesGetTheirReports(t *testing.T) {
	t.Parallel()
	for name, pattern := range map[string]string{
		"txn-output-omits-writes-passes.jsonl": `^violation`,
		"txn-output-only-reads-fails.jsonl":    `^linearizable`,
		"kafka-offset-as-string.edn":           `^refused.*:2: expected a whole number from 0`,
		"unique-ids-duplicate.edn":             `ordered: the id 1 was generated twice`,
		"kafka-polls-all-empty.edn":            `^linearizable.*no poll returned a record`,
		"broadcast-late-not-lost.edn":          `ordered: element 1 is late.*the reads converge`,
		"counter-converges.edn":                `^violation.*the final read is right`,
		"read-of-failed-write.edn":             `^violation.*write\(8\) \(line 3 to line 4\), which`,
		"keys-start-with-old-values.edn":       `^violation.*--initial-unknown .* is linearizable`,
		"crashed-before-first-operation.log":   `^refused.*run that has no operations`,
		"wide-entry.edn.gz":                    `^refused.*exceeds the memory limit`,
	} {
		assert.Regexp(t, "(?s)"+pattern, reportOn(t, func() (*Source, error) {
			path := filepath.Join("testdata", "verdicts", name)
			return Load(t.Context(), path, LoadOptions{MemoryMaxBytes: 128 << 20})
		}), name)
	}
}

func TestACompletionIsComparedWithItsInvocation(t *testing.T) {
	t.Parallel()
	const both = "txn [[:write :x 1] [:write :y 1]]"
	requireReports(t, map[string]string{
		sequential(both+" | []", "txn [[:read :x nil]]"):              `^violation`,
		sequential(both+" | nil", "txn [[:read :x nil]]"):             `^violation`,
		sequential(both+" | [[:write :x 1]]", "txn [[:read :y nil]]"): `^violation`,
		sequential(both + " | [[:write :y 1] [:write :x 1]]"):         `^linearizable.*no read succeeded`,
		sequential(both + " | [[:write :x 2] [:write :y 1]]"):         `h:2: .*another access to :x`,
		sequential(both + " | [[:read :x 1]]"):                        `h:2: .*another access to :x`,
		sequential(both, "txn [[:read :x nil]] | []"):                 `h:4: .*lacks a read of :x`,
		sequential(both, "txn [[:read :x nil]] | [[:read :z nil]]"):   `h:4: .*lacks a read of :x`,
		sequential(both, "read [:x :y] | {:x 1}"):                     `h:4: .*lacks a read of :y`,
		sequential(both, "read [:x :y] | {:x 1 :y 1}"):                `^linearizable`,

		sequential("txn [[:read :x nil] [:write :x 1]] | [[:write :x 1] [:read :x 1]]"): `^refused`,

		sequential("send [[:send 1 5]] | [[:send 1 [0 6]]]"):   `h:2: expected \[OFFSET 5\]`,
		sequential("send [[:send 1 5]] | [[:send 1 6]]"):       `h:2: expected \[OFFSET 5\]`,
		sequential("send [[:send 1 5]] | [[:send 1 [0.5 5]]]"): `h:2: expected a whole number`,
		sequential("send [[:send 1 5]] | [[:send 1 [-1 5]]]"):  `h:2: expected a whole number`,
		sequential("send [[:send 1 5]] | [[:send 1 [nil 5]]]"): `unknown offsets of :send: 1`,
		sequential("poll [[:poll]] | [[:send 1 nil]]"):         `expected \[\[:poll`,
		sequential("poll [[:poll {1 0}]] | [[:poll {}]]"):      `arguments of :poll: 1`,
		sequential("write nil | :ok", "read nil | :ok"):        `^violation`,

		"{:process 0 :type :invoke :f :read}" +
			"{:process 0 :type :ok :f :read :result 3}": `fields :result: 1`,
		"0 :invoke :write 1\n0 :info :write 2": `results of :write with :info: 1`,
	})
}

func TestOrdinaryFilesAreReadAndWhatIsSkippedIsCounted(t *testing.T) {
	t.Parallel()
	put := func(more string) string {
		return `{"client":0,"id":0,"kind":"PUT","input":{"value":"a"},"call":1,` + more + "}\n" +
			`{"client":1,"id":0,"kind":"GET","output":{"value":"a"},"call":3,"return":4}`
	}
	const done = `"return":2,"output":{}`
	requireReports(t, map[string]string{
		put(done):                                `^linearizable\nformat jsonl, model kv`,
		put(done + `,"node":"n1","error":null`):  `^linearizable.*"error": 1; ignored fields "node": 1`,
		put(done + `,"type":"ok"`):               `^linearizable.*fields "type": 1`,
		put(`"error":"timeout"`):                 `^linearizable.*1 of unknown outcome`,
		put(`"return":2,"output":{"rev":7}`):     `^linearizable.*fields "rev": 1`,
		put(`"return":2,"output":{"value":"a"}`): `^linearizable`,
		put(`"return":2,"output":{"value":"b"}`): `h:1: expected "value" to be "a", as invoked`,
		put(`"return":2,"output":{"ok":false}`):  `h:1: expected a completed operation that succeeded`,
		put(done + `,"status":"timeout"`):        `h:1: expected a completed operation that succeeded`,
		put(done + `,"aborted":true`):            `h:1: expected a completed operation that succeeded`,
		put(done + `,"committed":false`):         `h:1: expected a completed operation that succeeded`,
		put(done + `,"http_status":500`):         `h:1: expected a completed operation that succeeded`,
		put(`"retrun":2`):                        `h:1: expected the field "return"`,
		put(`"end_time":2`):                      `h:1: expected the field "return"`,
		put(done + `,"k":"x"`):                   `h:1: expected the field "key"`,
		put(`"return":2,"output":{"key":"x"}`):   `h:1: expected the field "key"`,
		put(done + `,"return":9`):                `h:1: expected one field "return"`,

		"# Run 7\n\n" + put(`"retrun":2`): `h:3: expected the field "return"`,
		"Run 7\n[\n" + put(done) + "]":    `^linearizable.*lines that are no operations: 1`,

		"Run 7\n{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read}":  `jepsen-edn`,
		`{"process":0,"type":"INVOKE","f":"GET"} {"process":0,"type":"OK","f":"GET"}`: `^linearizable`,
		"History of run 7\n================\n" + sequential("write 1", "read nil | 1"): `jepsen-txt.*` +
			`2 ok.*lines that are no operations: 2`,
		"\x1b[32m0\t:invoke\t:write\t1\x1b[0m\n\x1b[1m0\x1b[m\t:ok\t:write\t1\n": `jepsen-txt.*1 ok.*` +
			`colour codes, in lines: 2`,
	})
}

func TestAPassNamesTheIgnoredFieldsThatCouldChangeIt(t *testing.T) {
	t.Parallel()
	requireReports(t, map[string]string{
		`{"format":"viewstamp.history","version":2,"model":"register","unit":"ms"}
{"client":0,"id":0,"kind":"write","cell":"a","input":{"value":1},"output":{},"call":1,"return":2}
{"client":0,"id":1,"kind":"read","cell":"b","output":{"value":1},"call":3,"return":4,"won":false}
{"end":2}
`: `^linearizable.*ignored the fields "cell", "won"; the pass does not hold if`,
		`{:process 0 :type :invoke :f :write :value 1}
{:process 0 :type :info :f :write :value 1 :error :timeout}
{:process 1 :type :invoke :f :read}
{:process 1 :type :ok :f :read :value 1 :cell 2}
`: `^linearizable.*ignored the field :cell; the pass`,
	})
}

func TestNotesTellLateFromLost(t *testing.T) {
	t.Parallel()
	const stale = "read nil | []"
	requireReports(t, map[string]string{
		sequential("add 1", stale, "read nil | [1]"): `ordered: element 1 is late.*reads converge`,
		sequential("add 1", stale):                   `ordered: lost element 1.*do not converge`,
		sequential("add 1", stale) + "1 :invoke :read nil\n1 :ok :read [1]\n": `ordered: element 1 ` +
			`never reaches process 0.*do not converge`,
		sequential("add 1", stale, "add 2"): `cannot be judged`,
		sequential("add 1", stale, "add 2", "read nil | [1]"): `1 is late.*lost element 2.*` +
			`do not converge either.*lacks element 2`,
		sequential("add 2", "read nil | 0", "read nil | 1"): `returned 1, but .* adds give 2`,
		// The first read that cannot be ordered lacks an element that only another read has seen.
		"0 :invoke :add 1\n1 :invoke :read nil\n1 :ok :read [1]\n1 :invoke :read nil\n1 :ok :read []\n" +
			"0 :ok :add 1\n" + sequential(stale, "read nil | [1]"): `ordered: a read lacks 1.*converge`,
	})
}

func TestFinalReadsThatDifferDoNotConverge(t *testing.T) {
	t.Parallel()
	reads := func(first, second string) string {
		return "0 :invoke :add 1\n0 :info :add 1\n1 :invoke :read nil\n1 :ok :read " + first +
			"\n2 :invoke :read nil\n2 :ok :read " + second + "\n"
	}
	const differ = `^violation.*the final reads of process 1 .* and of process 2 .* differ`
	requireReports(t, map[string]string{reads("1", "0"): differ, reads("[1]", "[]"): differ})
}

func TestAFailedWriteIsNamedInEachModel(t *testing.T) {
	t.Parallel()
	failed := func(write string) string { return "9 :invoke :" + write + "\n9 :fail :" + write + "\n" }
	const named = `^violation.*process 9's .* \(line 1 to line 2\), which failed`
	requireReports(t, map[string]string{
		failed("cas [nil 8]") + sequential("read nil | 8"):                                  named,
		failed(`append "b"`) + sequential(`append "a"`, `get nil | "ba"`):                   named,
		failed("add 8") + sequential("read nil | [8]"):                                      named,
		failed("enqueue 8") + sequential("dequeue nil | 8"):                                 named,
		failed("send [[:send 1 8]]") + sequential("poll [[:poll]] | [[:poll {1 [[0 8]]}]]"): named,
		failed("txn [[:write 1 8] [:write 2 8]]") +
			sequential("txn [[:read 1 nil]] | [[:read 1 8]]"): named,
	})
}

// drawSmallHistory draws overlapping operations on one key, with results that are often wrong.
func drawSmallHistory(t *rapid.T, model Model) *History {
	h := &History{Model: model, Unit: Steps}
	text := func(choices ...string) Value { return Text(rapid.SampledFrom(choices).Draw(t, "text")) }
	for i := range rapid.IntRange(1, 5).Draw(t, "operations") {
		o := Operation{Client: i, Call: rapid.Int64Range(0, 6).Draw(t, "call")}
		o.Return = o.Call + rapid.Int64Range(0, 4).Draw(t, "duration")
		kinds := map[Model][]Kind{Register: {Read, Write, CAS}, KV: {Get, Put, Append}}[model]
		o.Kind = rapid.SampledFrom(kinds).Draw(t, "kind")
		switch o.Kind {
		case Read:
			o.Output.Value = text("a", "b", "c")
		case Get:
			o.Output.Value = text("", "a", "b", "ab", "ba", "aba")
		case CAS:
			o.Input.From, o.Input.To = text("a", "b", "c"), text("a", "b")
			o.Output.OK = rapid.Bool().Draw(t, "ok")
		default:
			o.Input.Value = text("a", "b")
		}
		if rapid.IntRange(0, 4).Draw(t, "pending") == 0 {
			o = *pendingCopy(&o)
		}
		h.Operations = append(h.Operations, o)
	}
	return h
}

func TestAnUnknownInitialValueIsAnyOneValue(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		h := drawSmallHistory(t, rapid.SampledFrom([]Model{Register, KV}).Draw(t, "model"))
		passes := func(options CheckOptions) bool {
			report, err := Check(t.Context(), h, options)
			require.NoError(t, err)
			return report.Verdict == Linearizable
		}
		want := slices.ContainsFunc([]string{"", "a", "b", "c", "ab", "ba", "aba", "other"},
			func(initial string) bool { return passes(CheckOptions{Initial: Text(initial)}) })
		require.Equal(t, want, passes(CheckOptions{InitialUnknown: true}), fmt.Sprint(h.Operations))
	})
	for second, want := range map[string]Verdict{"7": Linearizable, "8": Violation} {
		r := checkText(t, sequential("txn [[:read 1 nil] [:read 2 nil]] | [[:read 1 7] [:read 2 9]]",
			"txn [[:read 1 nil]] | [[:read 1 "+second+"]]"), LoadOptions{},
			CheckOptions{InitialUnknown: true})
		assert.Equal(t, want, r.Verdict)
	}
}

func TestTheFirstLineOfAMachineNamesTheStaleRead(t *testing.T) {
	t.Parallel()
	history := sequential("txn [[:write :x 1] [:write :y 1]]", "txn [[:write :x 2] [:write :y 2]]",
		"txn [[:read :x nil] [:read :y nil]] | [[:read :x 1] [:read :y 1]]")
	w := checkText(t, history, LoadOptions{}, CheckOptions{}).Witness
	require.Equal(t, w.First, w.Conflict.Second)
}
