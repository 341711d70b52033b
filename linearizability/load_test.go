package linearizability

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func checkText(t require.TestingT, text string, load LoadOptions, options CheckOptions) *Result {
	source, err := LoadFrom(context.Background(), strings.NewReader(text), "h", load)
	require.NoError(t, err, text)
	result, err := source.Check(context.Background(), options)
	require.NoError(t, err)
	return result
}

// realForms are histories in the forms that Jepsen and Maelstrom write, by a part of their report.
var realForms = map[string]string{
	"linearizable\nformat jepsen-edn, model register, independent keys\n" +
		"3 operations: 2 ok, 1 of unknown outcome; 1 nemesis event": `; a comment
		(#jepsen.history.Op{:index 0, :type :invoke, :process 0, :f :write,
		                    :value [0 {:a #{2 1}, :b (1N)}]}
		 #_{:type :ok, :process 0, :f :cas}
		 {:type :ok, :process 0, :f :write, :value [0 {:b [1] :a #{1 2}}]}
		 {:type :info, :process :nemesis, :f :start, :value [:isolated {"n1" #{"n2"}}]}
		 {:type :invoke, :process 1, :f :cas, :value [1 [\] 3/4]]}
		 {:type :info, :process 1, :f :cas, :value [1 [\] 3/4]], :exception {:via [{:type
		  java.net.SocketTimeoutException, :at [a.b$c__1 invoke "x.clj" -2]}], :data #:ns{:o
		  #object[java.lang.Object 0x1f "a \"b\""], :r #"\d+", :t #inst "2020", :n ##NaN}}}
		 {:type :invoke, :process 0, :f :read, :value [0 nil]}
		 {:type :ok, :process 0, :f :read, :value [0 {:a #{1 2} :b [+1]}]})`,
	"violation of key \"0\": process 0's read(0) -> 2 (line 3 to line 5) cannot be": "" +
		"2021-02-26 23:39:01,300{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running test\n" +
		"  :type :ok :read\n" +
		"2021-02-26 23:39:01,526{GMT}\tINFO\t[jepsen worker 0] jepsen.util: " +
		"0\t:invoke\t:read\t[0 nil]\n" +
		"\tat clojure.lang.AFn.run(AFn.java:22)\n" +
		"c | INFO [2026-03-01 00:02:11,247] jepsen worker 0 - jepsen.print 0  :ok  :read  [0 2]\n",
	"1 ok, 1 of unknown outcome; ignored lines that are no operations: 1": "0\t:invoke\t:write\t1\n" +
		"0\t:info\t:write\t1\tindeterminate: refused {\n  by peer\n" +
		"1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1",
	"linearizable\nformat jepsen-json, model kafka": `
		{"process":0,"type":"invoke","f":"send","value":[["send",9,1]]}
		{"process":"nemesis","type":"info","f":"kill","value":null}
		{"process":0,"type":"ok","f":"send","value":[["send",9,[4,1]]]}
		{"process":0,"type":"invoke","f":"poll","value":[["poll"]]}
		{"process":0,"type":"ok","f":"poll","value":[["poll",{"9":[[4,1]],"8":[]}]]}`,
	"linearizable\nformat jsonl, model register": `[
		{"format": "viewstamp.history", "version": 2, "model": "register", "unit": "s"},
		{"client": 0, "id": 0, "kind": "write", "input": {"value": {"a": [1.0], "b": null}},
		 "output": {}, "call": 1700000000.000000001, "return": 1700000000.5},
		{"client": 1, "id": 0, "kind": "read", "output": {"value": {"b": null, "a": [1]}},
		 "call": 1700000001, "return": 1700000002}]`,
	"linearizable\nformat jsonl, model counter": `
		{"client":0,"id":0,"kind":"add","input":{"value":-2},"output":{},"call":1,"return":2}
		{"client":0,"id":1,"kind":"read","output":{"value":-2},"call":3,"return":4}`,
	"linearizable\nformat jepsen-txt, model register\n": sequential("write [1 2]", "read nil | [1 2]"),
	"with --keys independent the history is linearizable": sequential(
		"write [:a 1]", "write [:b 2]", "read nil | [:a 1]"),
	"with --initial 0 and --nil-read unknown": sequential("read nil | 0", "read nil"),
	"(line 5 to line 6) cannot be ordered: it read [1], but the key held [1 2]": sequential(
		"txn [[:append 1 1]]", "txn [[:append 1 2]]", "txn [[:r 1 nil]] | [[:r 1 [1]]]"),
	"linearizable\nformat jepsen-txt, model kv":      sequential("put 1", "delete nil", "get nil"),
	"linearizable\nformat jepsen-txt, model counter": sequential("add 5", "add -2", "read nil | 3"),
	"linearizable\nformat jepsen-txt, model multi-register, independent keys": sequential(
		"write [7 [[:w 0 1] [:w 1 2]]]", "read [7 [[:r 0 nil]]] | [7 [[:r 0 1]]]"),
	"linearizable\nformat jepsen-txt, model kv\n4": sequential(
		`set 1 | "OK"`, "get nil | 1", "del nil", "get nil"),
	"linearizable\nformat jepsen-txt, model counter\n4": sequential(
		"inc nil", "inc nil", "dec nil", "get nil | 1"),
	"linearizable\nformat jepsen-txt, model register\n4": sequential(
		"write 1 | :ok", "cas [2 3] | false", "cas [1 2] | true", "read nil | 2"),
	"cas(1 -> 2) -> failed":       sequential("write 1", "cas [1 2] | false"),
	"2 was dequeued twice":        sequential("enqueue 2", "dequeue nil | 2", "drain nil | [2]"),
	"although element 1 was left": sequential("enqueue 1", "drain nil | []"),
	"process 0's read(:\\x1b[2J) ->": "{:process 0 :type :invoke :f :read :key \":\\u001b[2J\"}" +
		"{:process 0 :type :ok :f :read :value 1}",
	"undecided: no operation succeeded": `[{:process :nemesis, :type :info, :f :kill}]`,
}

func TestRealFormsAreRead(t *testing.T) {
	t.Parallel()
	for want, text := range realForms {
		assert.Contains(t, checkText(t, text, LoadOptions{}, CheckOptions{}).String(), want)
	}
}

func TestBadJepsenHistoriesAreRefused(t *testing.T) {
	t.Parallel()
	const invoke = "{:process 0, :type :invoke, :f :write, :value 1}\n"
	for want, text := range map[string]string{
		"h:1: expected a history in JSON or EDN":       "Dear reader\n",
		"a Jepsen run that has no operations":          "INFO jepsen.core - Run complete\n",
		"h:2: expected a well-formed operation, got t": invoke + "{:process 0, :type",
		"h:2: expected a well-formed operation, got u": invoke + "{:process 0, :type\n]",
		"the end of the file: it is cut off":           "[" + invoke,
		"a map whose last key has no value":            "{:process}",
		"nested more than 256 deep":                    "{:a " + strings.Repeat("[", 300),
		"h:1: expected an operation with a process":    "{:process 1, :type :done, :f :read}",
		"h:1: expected an invocation by process 1":     "{:process 1, :type :ok, :f :add}",
		"to complete its operation of line 1":          invoke + invoke,
		"h:3: expected no more operations of process": invoke +
			"{:process 0 :type :info :f :write}\n" + invoke,
		"the completion of the :write of line 1":   invoke + "{:process 0 :type :ok :f :read}",
		"h:2: expected the value 1, as invoked on": sequential("write 1 | 2"),
		"h:2: expected [1 VALUE], as invoked on":   sequential("read [1 nil] | [2 0]"),
		"h:3: expected [KEY VALUE]":                sequential("read [1 nil]", "write 1"),
		"h:1: expected [FROM TO]":                  sequential("cas [1]"),
		"h:3: expected the columns":                sequential("write 1") + "0 :invo",
		"leave it out with --ignore compact":       sequential("write 1", "compact nil"),
		"--model set or --model counter":           sequential("add 1"),
		"operations of a known model, got :echo":   sequential("echo 1"),
		"use Elle":                                 sequential("txn [[:append 1 1] [:r 1 nil]]"),
		"one send or poll in each operation":       sequential("poll [[:poll] [:poll]]"),
		"or --model multi-register":                sequential("txn [[:w 1 1] [:r 1 nil]]"),
		"h:3: expected a value not yet sent": sequential(
			"send [[:send 1 1]]", "send [[:send 1 1]]"),
		"h:1: expected one value in EDN, got a b": sequential("write a b", "read nil | a c"),
		"got [1 3]; to check a result such as":    sequential("write [nil 3] | [1 3]", "read nil"),
		"h:4: expected the log of one run": strings.Repeat(""+
			"INFO [now] jepsen test runner - jepsen.core Relative time begins now\n"+
			"INFO [now] jepsen worker 0 - jepsen.util 0\t:invoke\t:write\t1\n"+
			"INFO [now] jepsen worker 0 - jepsen.util 0\t:ok\t:write\t1\n", 2),
		"h:1: expected a :key": invoke +
			"{:process 1 :type :invoke :f :read :key 1}",
	} {
		_, err := LoadFrom(t.Context(), strings.NewReader(text), "h", LoadOptions{})
		var format *FormatError
		require.ErrorAs(t, err, &format, want)
		assert.ErrorContains(t, err, want)
	}
	r := checkText(t, sequential("write 1", "compact nil"), LoadOptions{Ignore: []string{"compact"}},
		CheckOptions{})
	assert.Contains(t, r.String(), "ignored operations :compact: 1")
}

func TestValuesThatTheModelDoesNotUseAreCounted(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		text string
		want map[string]int
	}{
		{sequential("incr nil | 1", "incr nil | 1"), map[string]int{"results of :incr": 2}},
		{sequential("acquire nil | 7", "release nil"), map[string]int{"results of :acquire": 1}},
		{sequential("lock :a", "unlock nil"), map[string]int{"arguments of :lock": 1}},
		{sequential("write 1", "read :x | 1"), map[string]int{"arguments of :read": 1}},
		{sequential("write 1 2"), map[string]int{"texts after a value": 2}},
		{sequential("write 1", "read 1", "read nil | 1"), nil},
		{sequential("add [1 2]", "read [1 nil] | [1 2]"), nil},
	} {
		r := checkText(t, c.text, LoadOptions{}, CheckOptions{})
		assert.Equal(t, c.want, r.Source.Counts.Ignored, c.text)
	}
}

func TestAnOperationWithoutAnArgumentMayHaveItsKeyAsItsValue(t *testing.T) {
	t.Parallel()
	independent := LoadOptions{Keys: KeysIndependent}
	for text, wrong := range map[string]string{
		sequential("acquire :a", "acquire :b", "release :a"):      "acquire :b",
		sequential("put [:a 1]", "put [:b 2]", "get :a | [:a 1]"): "get :b | [:b 1]",
		sequential("put [:a 1]", "delete :b", "get :a | 1"):       "get :b | 1",
		sequential("write [:a 1]", "write [:b 2]", "read :a | 1"): "read :b | 1",
	} {
		r := checkText(t, text, LoadOptions{}, CheckOptions{})
		assert.Contains(t, r.String(), "with --keys independent the history is linearizable", text)
		r = checkText(t, text, independent, CheckOptions{})
		assert.Equal(t, Linearizable, r.Verdict, text)
		assert.Empty(t, r.Source.Counts.Ignored, text)
		r = checkText(t, text+sequential(wrong), independent, CheckOptions{})
		assert.Equal(t, Violation, r.Verdict, text)
	}
}

func TestLimitsStopTheReading(t *testing.T) {
	t.Parallel()
	limited := LoadOptions{MemoryMaxBytes: 1 << 20}
	for _, text := range []string{
		strings.Repeat(sequential("write 1"), 5_000), "{:value [" + strings.Repeat("1 ", 100_000),
	} {
		_, err := LoadFrom(t.Context(), strings.NewReader(text), "h", limited)
		require.ErrorIs(t, err, ErrMemory)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := LoadFrom(ctx, strings.NewReader(sequential("write 1")), "h", LoadOptions{})
	require.ErrorIs(t, err, context.Canceled)
}

func TestAStoreDirectoryLeadsToItsHistory(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	save := func(run string) {
		require.NoError(t, os.MkdirAll(filepath.Join(store, run), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(store, run, "history.edn"), []byte("[]"), 0o600))
	}
	_, err := Load(t.Context(), store, LoadOptions{})
	require.ErrorContains(t, err, "found no history.edn")
	save("lin-kv/1")
	source, err := Load(t.Context(), store, LoadOptions{})
	require.NoError(t, err)
	assert.Equal(t, filepath.Join(store, "lin-kv/1/history.edn"), source.Path)
	save("lin-kv/2")
	_, err = Load(t.Context(), store, LoadOptions{})
	require.ErrorContains(t, err, "found 2 runs")
	save("latest")
	source, err = Load(t.Context(), store, LoadOptions{})
	require.NoError(t, err)
	assert.Equal(t, filepath.Join(store, "latest/history.edn"), source.Path)
}

// spelling is one entry's process, type, f and value, in EDN and in JSON.
type spelling struct {
	process    int
	outcome, f string
	edn, json  string
}

// drawEntries draws a register history, right or wrong, with values of several types.
func drawEntries(t *rapid.T) []spelling {
	values := [][2]string{
		{"nil", "null"}, {"1", "1"}, {`"1"`, `"1"`}, {"[1 2]", "[1,2]"}, {`{"a" true}`, `{"a":true}`},
	}
	value := rapid.SampledFrom(values[:rapid.IntRange(2, len(values)).Draw(t, "values")])
	var entries []spelling
	processes, waiting := []int{0, 1, 2}, map[int]spelling{}
	for range rapid.IntRange(2, 20).Draw(t, "entries") {
		slot := rapid.IntRange(0, 2).Draw(t, "slot")
		e, completes := waiting[slot]
		if !completes {
			e = spelling{process: processes[slot], outcome: "invoke"}
			e.f = rapid.SampledFrom([]string{"read", "write", "cas"}).Draw(t, "f")
		} else {
			e.outcome = rapid.SampledFrom([]string{"ok", "ok", "ok", "fail", "info"}).Draw(t, "type")
		}
		if v, to := value.Draw(t, "value"), value.Draw(t, "to"); !completes || e.f == "read" {
			if e.f == "cas" {
				v = [2]string{"[" + v[0] + " " + to[0] + "]", "[" + v[1] + "," + to[1] + "]"}
			} else if !completes && e.f == "read" {
				v = values[0]
			}
			e.edn = fmt.Sprintf("[%d %s]", e.process%2, v[0])
			e.json = fmt.Sprintf("[%d,%s]", e.process%2, v[1])
		}
		if delete(waiting, slot); !completes {
			waiting[slot] = e
		} else if e.outcome == "info" {
			processes[slot] += 3
		}
		entries = append(entries, e)
	}
	return entries
}

// withoutPlaces removes the line numbers from notes, since they depend on the format.
func withoutPlaces(notes []string) string {
	return regexp.MustCompile(`\(line [^)]*\)`).ReplaceAllString(strings.Join(notes, "\n"), "")
}

func TestOneHistoryGetsOneVerdictInEveryFormat(t *testing.T) {
	t.Parallel()
	const (
		ednForm    = "{:process %d, :type :%s, :f :%s, :value %s}"
		jsonForm   = `{"process":%d,"type":"%s","f":"%s","value":%s}`
		textForm   = "%d\t:%s\t:%s\t%s"
		logForm    = "INFO [now] jepsen worker 1 - jepsen.util " + textForm
		recordForm = "#a.Op{:process %d\r\n :type :%s\r\n :f :%s\r\n :value %s}"
	)
	forms := []struct {
		format                       Format
		begin, entry, between, after string
	}{
		{FormatJepsenEDN, "", ednForm, "\n", "\n"},
		{FormatJepsenEDN, "\ufeff; run\r\n[", recordForm, " ", "]"},
		{FormatJepsenJSON, "[", jsonForm, ",", "]"},
		{FormatJepsenJSON, "", jsonForm, "\n\n", ""},
		{FormatJepsenText, "", textForm, "\r\n", ""},
		{FormatJepsenLog, "begin\n", logForm, "\nnoise\n", ""},
	}
	verdictOf := func(t *rapid.T) Verdict {
		entries := drawEntries(t)
		if !slices.ContainsFunc(entries, func(e spelling) bool { return e.f != "read" }) {
			t.Skip("reads alone do not tell a register from a set")
		}
		var first *Result
		for _, form := range forms {
			var lines []string
			for _, e := range entries {
				value := e.edn
				if form.format == FormatJepsenJSON {
					value = e.json
				}
				lines = append(lines, fmt.Sprintf(form.entry, e.process, e.outcome, e.f, value))
			}
			r := checkText(t, form.begin+strings.Join(lines, form.between)+form.after, LoadOptions{},
				CheckOptions{})
			if first == nil {
				first = r
			}
			require.Equal(t, form.format, r.Source.Format)
			require.Equal(t, first.Verdict, r.Verdict)
			require.Equal(t, withoutPlaces(first.Notes), withoutPlaces(r.Notes))
		}
		var own bytes.Buffer
		require.NoError(t, WriteHistory(&own, first.Source.History))
		require.Equal(t, first.Verdict, checkText(t, own.String(), LoadOptions{}, CheckOptions{}).Verdict)
		return first.Verdict
	}
	rapid.Check(t, func(t *rapid.T) { verdictOf(t) })
	seen := map[Verdict]bool{}
	for seed := range 60 { // A few random histories can miss a verdict, so these are fixed.
		seen[rapid.Custom(verdictOf).Example(seed)] = true
	}
	assert.Len(t, seen, 3, "every verdict occurs")
}

// FuzzLoad demands an error or a report of any input, in any format.
func FuzzLoad(f *testing.F) {
	for _, text := range realForms {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		source, err := LoadFrom(ctx, strings.NewReader(text), "h", LoadOptions{MemoryMaxBytes: 1 << 26})
		if err != nil {
			return
		}
		result, err := source.Check(ctx, CheckOptions{StepsMax: 10_000, Order: true})
		require.NoError(t, err, "what Load returns is valid")
		require.NotContains(t, result.String(), "\x1b")
		require.NoError(t, result.WriteHTML(io.Discard))
		_, err = json.Marshal(result)
		require.NoError(t, err)
	})
}

// The histories of Knossos and elle-cli are not part of the repository.
func TestPublicHistoriesGetTheirVerdicts(t *testing.T) {
	t.Parallel()
	for _, suite := range []string{"knossos", "elle-cli"} {
		dir := filepath.Join("..", "..", "shared", "public", suite)
		table, err := os.ReadFile(filepath.Join(dir, "verdicts.tsv"))
		if err != nil {
			t.Skipf("the public histories are missing: %v", err)
		}
		for _, row := range strings.Split(strings.TrimSpace(string(table)), "\n")[1:] {
			columns := strings.Split(row, "\t")
			source, err := Load(t.Context(), filepath.Join(dir, columns[0]), LoadOptions{})
			if columns[1] == "list-append" {
				require.ErrorContains(t, err, "use Elle")
				continue
			}
			require.NoError(t, err)
			var options CheckOptions
			if strings.Contains(columns[1], "initial 0") {
				options = CheckOptions{Initial: literalOf("0"), NilReadUnknown: true}
			}
			result, err := source.Check(t.Context(), options)
			require.NoError(t, err)
			want := map[string]Verdict{"valid": Linearizable, "invalid": Violation}[columns[2]]
			if source.Counts.OK == 0 {
				want = Undecided
			}
			assert.Equal(t, want, result.Verdict, columns[0])
		}
	}
}
