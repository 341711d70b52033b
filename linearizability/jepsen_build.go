package linearizability

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/linearizability/internal/edn"
)

// jepsenKinds maps, for each model, the name of a Jepsen operation (its :f) to a [Kind].
//
//nolint:exhaustive // The other keys have no entry.
var jepsenKinds = map[Model]map[string]Kind{
	Register: {
		"read": Read, "r": Read, "get": Read, "final-read": Read, "strong-read": Read,
		"write": Write, "w": Write, "put": Write, "set": Write, "delete": Write, "del": Write,
		"cas": CAS,
	},
	KV: {
		"get": Get, "read": Get, "r": Get, "final-read": Get, "put": Put, "write": Put, "w": Put,
		"set": Put, "append": Append, "delete": Delete, "del": Delete,
	},
	Set: {
		"add": Add, "broadcast": Add, "read": Members, "final-read": Members, "strong-read": Members,
	},
	Counter: {
		"add": Add, "incr": Add, "increment": Add, "decr": Add, "decrement": Add,
		"inc": Add, "dec": Add, "read": Read, "get": Read, "final-read": Read,
	},
	Mutex:         {"acquire": Acquire, "lock": Acquire, "release": Release, "unlock": Release},
	Queue:         {"enqueue": Enqueue, "dequeue": Dequeue, "drain": Dequeue},
	MultiRegister: {"txn": Txn, "read": Txn, "write": Txn, "": Txn},
	Kafka:         {"send": Send, "poll": Poll},
	uniqueIDs:     {"generate": generateID},
}

// assembler is the second pass over a Jepsen history. It converts the calls that the first pass has
// paired (jepsen.go) into operations. It does so under one reading, which is a choice of the model
// and of where the operations have their keys. The main reading gives the history that is checked.
// Other readings are built later, only to see whether they would change the verdict.
type assembler struct {
	*jepsen
	reading
	// counts receives the statistics. It points to source.Counts only for the main reading. Several
	// methods compare the two pointers, so that only the main reading modifies the source.
	counts     *Counts
	operations []Operation
	// parsers has one parser each for the input, the output and the key, because a parsed value is
	// valid only until its parser is used again.
	parsers [3]edn.Parser
	// keyNames maps the canonical text of a key to its name, and usedNames is the set of those names.
	keyNames  map[string]string
	usedNames map[string]bool
	// consumers has the state of each process of a Kafka workload. drained has the keys that have had
	// a :drain of unknown outcome.
	consumers map[int32]*consumer
	drained   map[string]bool
}

// invocation is a call with its values parsed and its key removed from them. f is its :f, and ok is
// set if it completed with :ok.
type invocation struct {
	f             string
	input, output edn.Value
	ok            bool
}

func (j *jepsen) assemble(r reading, counts *Counts) *assembler {
	return &assembler{
		jepsen: j, reading: r, counts: counts, keyNames: map[string]string{},
		usedNames: map[string]bool{}, consumers: map[int32]*consumer{}, drained: map[string]bool{},
	}
}

// failedWrites returns the operations that are marked :fail and would have written something. It
// converts them as if they were pending. They are not part of the history. The report uses them
// only to point out a read that saw a failed write, so a malformed one is skipped and is no error.
func (j *jepsen) failedWrites(r reading) []Operation {
	b := j.assemble(r, &Counts{})
	for c := range j.calls() {
		if c.outcome == callFailed && !isRead(j.fs[c.f]) {
			pending, before := *c, len(b.operations)
			pending.outcome = callUnknown
			if b.add(&pending) != nil {
				b.operations = b.operations[:before]
			}
		}
	}
	return b.operations
}

// build converts all calls into a history under the reading r, and adds its statistics to counts.
func (j *jepsen) build(r reading, counts *Counts) (*History, error) {
	b := j.assemble(r, counts)
	size := 0
	for c := range j.calls() {
		if c.outcome != callFailed || r.mismatch {
			size++
		}
	}
	b.operations = make([]Operation, 0, size)
	for c := range j.calls() {
		before := len(b.operations)
		if f := b.add(c); f != nil {
			return nil, j.refuse(cmp.Or(f.at, int(c.line)), f)
		}
		bytes := operationBytes * uint64(max(len(b.operations)-before-1, 0))
		for i := range b.operations[before:] {
			bytes += 16 * uint64(len(b.operations[before+i].Output.Values))
		}
		if counts != &j.source.Counts { // Only the main reading is charged for memory.
			continue
		}
		if err := j.charge(int(c.line), bytes); err != nil {
			return nil, err
		}
		if err := j.ctx.Err(); err != nil {
			return nil, err
		}
	}
	return &History{Model: r.model, Unit: Steps, Operations: b.operations}, nil
}

// add appends the operations of one call. If it returns a fault, fault.at is the line number, or 0
// for the line of the invocation.
func (b *assembler) add(c *call) *fault {
	in := invocation{f: b.fs[c.f], ok: c.outcome == callOK}
	if b.model == Kafka && b.steerConsumer(c, in.f) {
		return nil
	}
	o := Operation{
		Client: b.processes[c.process].client, ID: uint64(c.called), Call: c.called, Line: c.line,
		ReturnLine: c.returnLine,
	}
	switch c.outcome {
	case callOK:
		o.Return = c.returned
		b.counts.OK++
	case callInvoked, callUnknown:
		o.Open = true
		b.counts.Pending++
	case callFailed:
		b.counts.Failed++
		// A failed call is left out, with two exceptions. A failed read of the etcd format stays as a
		// read with an unknown result. A failed :cas stays if the reading takes it to have found another
		// value (b.mismatch).
		gaveUp := b.source.Format == FormatJepsenEtcd && in.f == "read"
		if !gaveUp && (!b.mismatch || in.f != "cas") {
			return nil
		}
		o.Return, o.Output.Unknown = c.returned, gaveUp
	}
	in.input, _ = b.parsers[0].Parse(c.input)
	in.output = in.input
	if in.ok && c.output != c.input {
		in.output, _ = b.parsers[1].Parse(c.output)
	}
	if f := b.takeKey(c, &in, &o); f != nil {
		return f
	}
	if b.model == customModel {
		o.Kind, o.Input.Value = Kind(in.f), valueOf(in.input)
		if in.ok {
			o.Output.Value = valueOf(in.output)
		}
		b.operations = append(b.operations, o)
		return nil
	}
	if f := b.unwrap(&in, &o); f != nil {
		return f
	}
	o.Kind = jepsenKinds[b.model][in.f]
	if o.Kind == "" {
		known := slices.Sorted(maps.Keys(jepsenKinds[b.model]))
		return &fault{
			expected: fmt.Sprintf("an operation of model %s (:%s)", b.model, strings.Join(known, ", :")),
			got:      ":" + shorten(in.f),
			remedy:   "choose another --model, or leave it out with --ignore " + shorten(in.f),
		}
	}
	if b.model == Mutex && in.ok && in.output.Kind == edn.Bool && in.output.Text == "false" {
		b.counts.OK, b.counts.Failed = b.counts.OK-1, b.counts.Failed+1 // A try-lock that gave up.
		return nil
	}
	b.countUnused(c, &in)
	if b.model == Counter && o.Kind == Add && in.ok && b.counts == &b.source.Counts {
		b.source.noteTotal("", "the :value", addition{o.Line, o.Call}, in.output, in.input.String())
	}
	return b.fill(c, &in, &o)
}

func takesNoArgument(f string) bool {
	return isRead(f) || isLocking(f) || isDelete(f) || f == "generate"
}

// isAcknowledgement reports whether a result only says that the operation succeeded.
func isAcknowledgement(v edn.Value) bool { return strings.EqualFold(v.Name(), "ok") }

func isDelete(f string) bool { return f == "delete" || f == "del" }

// countUnused counts the arguments and results that the model does not use. They may be keys or
// results that the verdict should depend on, so the report must not hide them.
func (b *assembler) countUnused(c *call, in *invocation) {
	changed := in.ok && c.input != c.output
	switch {
	case b.model == MultiRegister:
	case isRead(in.f) && !changed: // Some tools copy the result into the invocation.
	case takesNoArgument(in.f) && in.input.Kind != edn.Nil:
		b.counts.ignore("arguments of :" + in.f)
	case b.model == Mutex && in.output.Kind == edn.Bool, b.model == uniqueIDs:
	case changed && in.output.Kind != edn.Nil && !isRead(in.f) &&
		(b.model == Counter || takesNoArgument(in.f)):
		b.counts.ignore("results of :" + in.f)
	}
}

// keyName returns the name of a key for Operation.Key. A string loses its quotes. So the keys 1 and
// "1" would get the same name. The later one then has apostrophes appended until its name is
// unique.
func (b *assembler) keyName(key edn.Value) string {
	b.scratch = key.Append(b.scratch[:0])
	if name, known := b.keyNames[string(b.scratch)]; known {
		return name
	}
	text := string(b.scratch)
	name := text
	if key.Kind == edn.String {
		name = strings.Clone(key.Text)
	}
	// JSON turns the numeric keys of a poll's map into strings, so Kafka's keys have no type.
	for b.usedNames[name] && b.model != Kafka {
		name += "'"
	}
	b.keyNames[text], b.usedNames[name] = name, true
	return name
}

// unwrap replaces a transaction of one operation, such as [[:r KEY VALUE]], with that operation,
// and sets its key. It refuses a longer transaction. It leaves other values, and the transactions
// of a multi-register, unchanged.
func (b *assembler) unwrap(in *invocation, o *Operation) *fault {
	if b.model == MultiRegister || !isTransaction(in.input) {
		return nil
	}
	if len(in.input.Items) > 1 {
		f := &fault{
			expected: "a transaction of one operation", remedy: useElle,
			got: fmt.Sprintf("%d operations", len(in.input.Items)),
		}
		switch b.model { //nolint:exhaustive // Elle suits the others.
		case Register:
			f.remedy += ", or --model multi-register to search for a strictly serializable order"
		case Kafka:
			f.remedy = "run the workload with one send or poll in each operation"
		}
		return f
	}
	if !isTransaction(in.output) || len(in.output.Items) != 1 {
		return mismatch(in.output, "the completion of %s", shorten(in.input.String()))
	}
	invoked, completed := in.input.Items[0].Items, in.output.Items[0].Items
	in.f = invoked[0].Name()
	if in.f == "poll" {
		if completed[0].Name() != in.f || len(completed) > 2 {
			return mismatch(in.output, "[[:poll {KEY [[OFFSET VALUE] ...]}]]")
		}
		if len(invoked) > 1 && invoked[1].Kind != edn.Nil {
			b.counts.ignore("arguments of :poll")
		}
		in.output = completed[len(completed)-1]
		return nil
	}
	if len(invoked) != 3 || len(completed) != 3 || completed[0].Name() != in.f ||
		b.keyName(invoked[1]) != b.keyName(completed[1]) {
		return mismatch(in.output, "a transaction [[:%s KEY VALUE]] on the invoked key", in.f)
	}
	if name := b.keyName(invoked[1]); o.Key == "" {
		o.Key = name
	} else {
		o.Key = b.texts.intern(o.Key + "/" + name)
	}
	in.input, in.output = invoked[2], completed[2]
	return nil
}

func (b *assembler) fill(c *call, in *invocation, o *Operation) (f *fault) {
	switch {
	case b.model == Kafka:
		return b.fillKafka(c, in, o)
	case in.f == "drain":
		return b.drain(in, o)
	case o.Kind == Txn:
		f = b.fillTransaction(c, in, o)
	case o.Kind == generateID && in.ok && in.output.Kind == edn.Nil:
		f = mismatch(in.output, "the id that the :generate returned")
		f.at, f.remedy = int(c.returnLine), "record an operation without a result as :fail or :info"
	case o.Kind == generateID:
		if in.ok {
			o.Output.Value = elementOf(in.output)
		}
	case isRead(in.f) && in.ok:
		if f = b.fillResult(in.output, o); f != nil {
			f.at = int(c.returnLine)
		}
	case !takesNoArgument(in.f):
		f = b.fillArgument(c, in, o)
	}
	b.operations = append(b.operations, *o)
	return f
}

// fillArgument sets the input of an operation that takes an argument, and the outcome of a :cas. It
// refuses a completion whose value contradicts the invocation.
func (b *assembler) fillArgument(c *call, in *invocation, o *Operation) *fault {
	v, swapped := in.input, in.ok
	switch changed := in.ok && c.input != c.output && in.output.Kind != edn.Nil; {
	case o.Kind == CAS && in.output.Kind == edn.Bool:
		swapped = in.output.Text == "true"
	case isAcknowledgement(in.output):
	case v.Kind == edn.Nil: // Only the completion says which value was written.
		v = in.output
	case !changed || b.model == Counter:
	case v.String() != in.output.String():
		f := mismatch(in.output, "the value %s, as invoked on line %d", shorten(v.String()), c.line)
		f.at = int(c.returnLine)
		f.remedy = "to check a result such as a version, write a porcupine.Model in Go"
		return f
	}
	switch {
	case o.Kind == CAS && !v.IsPair():
		return mismatch(v, "[FROM TO] as the value of a :cas")
	case o.Kind == CAS:
		o.Input.From, o.Input.To, o.Output.OK = valueOf(v.Items[0]), valueOf(v.Items[1]), swapped
	case b.model == Counter:
		amount, ok := in.input.Int()
		if in.input.Kind == edn.Nil && in.f != "add" {
			amount, ok = 1, true
		}
		if strings.HasPrefix(in.f, "dec") {
			amount = -amount
		}
		o.Input.Number = Int(amount)
		if !ok {
			return mismatch(in.input, "a whole number to add to a counter")
		}
	case b.model == Register:
		o.Input.Value = valueOf(v)
	case o.Kind == Append && b.lists:
		o.Input.Value = Text(v.String() + " ")
	case o.Kind == Append && v.Kind != edn.String:
		o.Input.Value = Text(v.String())
	case b.model == KV:
		o.Input.Value = b.stringOf(v)
	default:
		o.Input.Value = elementOf(v)
	}
	return nil
}

// stringOf converts a value to the text that a KV key holds. A list becomes the text of its
// elements, each followed by a space.
func (b *assembler) stringOf(v edn.Value) Value {
	if v.Kind != edn.Nil && (!b.lists || v.Kind != edn.Vector) {
		return valueOf(v)
	}
	var text []byte
	for _, item := range v.Items {
		text = append(item.Append(text), ' ')
	}
	return Text(string(text))
}

func (b *assembler) fillResult(v edn.Value, o *Operation) *fault {
	switch {
	case b.model == Set && !isCollection(v):
		return mismatch(v, "a set or a vector as the result of a read")
	case b.model == Set:
		o.Output.Values = b.texts.members(v)
	case b.model == KV:
		o.Output.Value = b.stringOf(v)
	case b.model == Counter:
		n, ok := v.Int()
		o.Output.Number = Int(n)
		if !ok && v.Kind != edn.Nil {
			return mismatch(v, "a whole number as the value of a counter")
		}
	default:
		o.Output.Value = valueOf(v)
	}
	return nil
}

// isCollection reports whether a value lists elements. Clojure has nil for an empty sequence.
func isCollection(v edn.Value) bool {
	return v.Kind == edn.Vector || v.Kind == edn.Set || v.Kind == edn.Nil
}

// drain turns Jepsen's :drain into one dequeue for each element. The dequeues share the drain's
// interval, so their order within it is not checked. A final dequeue returns null, because a drain
// ends at an empty queue. A drain of unknown outcome may have removed every element. So the first
// such drain of a key becomes as many pending dequeues as the history has calls, which is an upper
// bound on the elements. Each dequeue has its number in the high bits of its ID.
func (b *assembler) drain(in *invocation, o *Operation) *fault {
	if in.ok && !isCollection(in.output) {
		return mismatch(in.output, "a vector of elements as the result of a :drain")
	}
	if b.counts == &b.source.Counts { // Another reading must not change the source.
		b.source.drains[o.Call] = valueOf(vectorOf(in.output.Items...))
	}
	elements := append(slices.Clip(in.output.Items), edn.Value{}) // It ends at an empty queue.
	if !in.ok && !b.drained[o.Key] {
		b.drained[o.Key], elements = true, make([]edn.Value, b.count)
	}
	for i, v := range elements {
		o.ID = uint64(o.Call) + uint64(i)<<32
		if in.ok {
			o.Output.Value = valueOf(v)
		}
		b.operations = append(b.operations, *o)
	}
	return nil
}
