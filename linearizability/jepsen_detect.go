package linearizability

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/linearizability/internal/edn"
)

// A Jepsen history does not name its model, nor say where its keys are. This file chooses both from
// the operations, and records the alternatives, so that the report can say whether they would
// change the verdict.

// reading is one interpretation of a Jepsen history.
type reading struct {
	model Model
	keys  Keys
	// mismatch is set if a compare-and-set marked :fail means that the register held another value.
	// Otherwise :fail only means that the operation did not happen. The flag lists is set if the keys
	// of a KV history hold lists, which the checker encodes as strings.
	mismatch, lists bool
}

// rereading is an alternative reading of the file. It has the command-line flags that select the
// reading, and a function that builds its history.
type rereading struct {
	flags string
	// only is the verdict that the main check must have for this reading to be worth checking. A
	// stricter reading can only turn a pass into a violation, and a looser one only the reverse. The
	// field is 0 for a reading that differs in its keys.
	only  Verdict
	build func() (*History, error)
}

// rereadCallsMax is the largest number of calls for which the history is also checked with the
// other meaning of a failed compare-and-set. The limit exists because that check needs all parsed
// calls to stay in memory.
const rereadCallsMax = 100_000

func (j *jepsen) finish() error {
	r := reading{
		model: j.options.Model, keys: j.options.Keys,
		mismatch: j.options.FailedCAS == FailedCASMismatch ||
			j.options.FailedCAS == "" && j.source.Format == FormatJepsenEtcd,
	}
	if j.source.Format == FormatJepsenEtcd {
		r.model = cmp.Or(r.model, Register)
	}
	if j.source.Format == FormatPorcupineKV {
		r.model = cmp.Or(r.model, KV)
	}
	keys, alternative := j.detectKeys()
	given := r
	r.keys = cmp.Or(r.keys, keys)
	if err := j.detectModel(&r); err != nil {
		return err
	}
	if given.model == "" && j.options.Custom == nil {
		j.source.detected = append(j.source.detected, "--model "+string(r.model))
	}
	if given.keys == "" && r.keys != KeysNone {
		j.source.detected = append(j.source.detected, "--keys "+string(r.keys))
	}
	h, err := j.build(r, &j.source.Counts)
	if err != nil {
		return err
	}
	j.source.History, j.source.Keys, j.source.lists = h, r.keys, r.lists
	if j.options.Custom == nil {
		j.source.failed = j.failedWrites(r)
	}
	offer := func(flags string, only Verdict, other reading) {
		if j.count <= rereadCallsMax && j.options.Custom == nil {
			j.source.rereadings = append(j.source.rereadings, rereading{flags, only, j.builder(other)})
		}
	}
	if alternative != "" && j.options.Keys == "" && r.model != MultiRegister {
		j.noteGuess(r, alternative)
	}
	if other := r; r.model == Register && j.failedCAS {
		other.mismatch = !r.mismatch
		if other.mismatch {
			offer("--failed-cas mismatch (a failed cas found another value)", Linearizable, other)
		} else {
			offer("--failed-cas ignore (a failed cas says nothing)", Violation, other)
		}
	}
	return j.validate()
}

func (j *jepsen) builder(other reading) func() (*History, error) {
	return func() (*History, error) { return j.build(other, &Counts{}) }
}

// noteGuess records that r.keys, which says where the operations have their keys, is a guess.
// alternative is the other possible layout. For a built-in model, noteGuess also prepares the check
// of that layout. If the alternative is to have no keys, it sets Source.split too, so that a pass
// must also hold with all operations on one object.
func (j *jepsen) noteGuess(r reading, alternative Keys) {
	s, other := j.source, r
	other.keys = alternative
	s.guesses = append(s.guesses, describeGuess(r, alternative))
	if j.options.Custom != nil {
		return
	}
	s.otherKeys = &rereading{flags: "--keys " + string(alternative), build: j.builder(other)}
	if alternative == KeysNone {
		s.split = &rereading{
			flags: "give --keys " + string(r.keys) + " or --keys none", build: j.builder(other),
		}
	}
}

// isRead reports whether an operation with the name f (Jepsen's :f) returns a value and takes no
// argument. That includes :dequeue and :drain.
func isRead(f string) bool {
	switch f {
	case "read", "r", "get", "final-read", "strong-read", "dequeue", "drain":
		return true
	}
	return false
}

func isLocking(f string) bool {
	return f == "acquire" || f == "release" || f == "lock" || f == "unlock"
}

// isTransaction reports whether a value is a vector of micro-operations, such as [[:r K nil]].
func isTransaction(v edn.Value) bool {
	return v.Kind == edn.Vector && len(v.Items) > 0 && !slices.ContainsFunc(v.Items,
		func(item edn.Value) bool {
			return item.Kind != edn.Vector || len(item.Items) == 0 || !slices.Contains(
				[]string{"r", "w", "read", "write", "append", "send", "poll"}, item.Items[0].Name())
		})
}

// features summarizes the properties of a history's operations from which its model is detected.
type features struct {
	// fs is the set of operation names (Jepsen's :f) in the history. For a transaction it has the
	// names of the micro-operations, such as "r" and "append".
	fs map[string]bool
	// results is the set of EDN types that reads have returned, apart from nil.
	results map[edn.Kind]bool
	// long is the first transaction that has more than one micro-operation, or nil.
	long *call
	// elements is set if the history has any transaction, or an append of something other than a
	// string. Either suggests that appends add elements to a list, and do not extend a string.
	elements bool
}

func (j *jepsen) features(keys Keys) features {
	found := features{fs: map[string]bool{}, results: make(map[edn.Kind]bool)}
	seen := make([][callUnknown + 1][256]bool, len(j.fs))
	var parser edn.Parser
	for c := range j.calls() {
		f, text := j.fs[c.f], c.input
		// Use the completion's value, which has the results. But the completion of a transaction may
		// leave out its writes, and then has fewer brackets. In that case use the invocation's value.
		shortened := strings.Contains(text, "[[") &&
			strings.Count(text, "[") > strings.Count(c.output, "[")
		if c.outcome == callOK && !shortened {
			text = c.output
		}
		// To save time, parse only one call for each combination of :f, outcome and first byte of the
		// value. That byte identifies the value's type well enough, except for a vector, which may be a
		// transaction, and for a map that holds the key.
		value := text
		if key, rest, is := strings.Cut(text, " "); is && keys == KeysIndependent &&
			key[0] == '[' && !strings.ContainsAny(key[1:], `"[{#\`) {
			value = rest
		}
		if once := &seen[c.f][c.outcome][value[0]]; *once {
			continue
		} else if value[0] != '[' && keys != KeysMap || f == "cas" {
			*once = true
		}
		v, _ := parser.Parse(text)
		if _, value, ok := splitMap(f, v); ok && keys == KeysMap {
			v = value
		} else if keys == KeysIndependent && v.IsPair() {
			v = v.Items[1]
		}
		note := func(f string, v edn.Value) {
			found.fs[f] = true
			if isRead(f) && c.outcome == callOK && v.Kind != edn.Nil {
				found.results[v.Kind] = true
			}
			found.elements = found.elements || f == "append" && v.Kind != edn.String
		}
		if !isTransaction(v) {
			note(f, v)
			continue
		}
		for _, micro := range v.Items {
			note(micro.Items[0].Name(), micro.Items[len(micro.Items)-1])
		}
		found.elements = true
		if len(v.Items) > 1 && found.long == nil {
			found.long = c
		}
	}
	return found
}

func (f *features) has(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return f.fs[name] })
}

const useElle = "transactions of several operations need an isolation checker: use Elle " +
	"(https://github.com/jepsen-io/elle)"

// detectModel sets r.lists, and sets r.model unless it is already known.
func (j *jepsen) detectModel(r *reading) error {
	if j.options.Custom != nil {
		r.model = customModel
		return nil
	}
	f := j.features(r.keys)
	collections := f.results[edn.Vector] || f.results[edn.Set]
	r.lists = f.has("append") && !f.results[edn.String] && (collections || f.elements)
	switch {
	case r.model != "":
	case f.has("send", "poll"):
		r.model = Kafka
	case f.has("generate"):
		r.model = uniqueIDs
	case f.has("append"):
		r.model = KV
	// Long transactions that use the names :read and :write come from Knossos's multi-register. Those
	// with :f :txn, :r and :w come from Elle's rw-register workload, and are refused later.
	case f.long != nil && (f.has("read", "write") ||
		isRead(j.fs[f.long.f]) || j.fs[f.long.f] == "write"):
		r.model = MultiRegister
	case f.has("acquire", "release", "lock", "unlock"):
		r.model = Mutex
	case f.has("enqueue", "dequeue", "drain"):
		r.model = Queue
	case f.has("put", "get") && !f.has("cas", "incr", "inc"):
		r.model = KV
	case f.has("write", "w", "set", "cas", "delete", "del") || j.count == 0:
		r.model = Register
	case collections || f.has("broadcast"):
		r.model = Set
	case f.has("inc", "dec", "incr", "decr", "increment", "decrement"),
		f.has("add") && len(f.results) > 0:
		r.model = Counter
	case f.has("add"):
		return j.refuse(int(j.chunks[0][0].line), &fault{
			expected: "a read that shows whether :add is for a set or a counter", got: "none",
			remedy: "choose with --model set or --model counter",
		})
	case f.has("read", "r"):
		r.model = Register
	default:
		return j.refuse(int(j.chunks[0][0].line), &fault{
			expected: "operations of a known model",
			got:      shorten(":" + strings.Join(slices.Sorted(maps.Keys(f.fs)), ", :")),
			remedy:   "see the models under --model, or write a porcupine.Model in Go",
		})
	}
	if jepsenKinds[r.model] == nil {
		return fmt.Errorf("read %s: Jepsen histories have no model %s; expected one of %v",
			j.source.Path, r.model, slices.Sorted(maps.Keys(jepsenKinds)))
	}
	return nil
}
