package linearizability

import (
	"cmp"

	"github.com/viewstamp/viewstamp/linearizability/internal/edn"
)

// detectKeys finds the layout of a Jepsen history: whether each operation has its key in a field
// :key, in a pair [KEY VALUE], in a map, or not at all (see [Keys]). If the history is ambiguous,
// found is a guess, and alternative is the other possible layout. Otherwise alternative is "".
//
// For example, a write of [1 2] may write 2 to key 1, or a pair to a single register. A read with
// the argument [1 nil] settles the question, because the read of a single register has no argument.
func (j *jepsen) detectKeys() (found, alternative Keys) {
	var candidate Keys // A layout with keys that some call fits.
	var parser edn.Parser
	// These flags collect the evidence, and each is set if some call shows it. hasField: the call has
	// a field :key. fitsNoKeys: it fits a history without keys, as a read without an argument does.
	// cannotBeKeyed: its value cannot hold a key. swapsKeyed: it is a :cas of [KEY [FROM TO]].
	hasField, fitsNoKeys, cannotBeKeyed, swapsKeyed := false, false, false, false
	for c := range j.calls() {
		f, text := j.fs[c.f], c.input
		if isRead(f) && f != "dequeue" && c.outcome == callOK && c.output[0] == '{' && text[0] != '{' &&
			text[0] != '[' {
			text = c.output // The result may be a map that names the key.
		}
		var v edn.Value
		if text[0] == '[' || text[0] == '{' {
			v, _ = parser.Parse(text)
			v = nestCAS(f, v)
		}
		pair := v.IsPair() && !isTransaction(v) && (f != "cas" || v.Items[1].IsPair())
		_, named := fieldAmong(v, "key", "k")
		_, value, isMap := splitMap(f, v)
		switch hasField = hasField || c.key != ""; {
		case f == "send" || f == "poll" || f == "assign" || f == "subscribe":
			return KeysNone, ""
		case isRead(f) && pair && v.Items[1].Kind == edn.Nil:
			return KeysIndependent, ""
		case !hasField && !cannotBeKeyed && isMap && (f == "cas" && value.IsPair() ||
			takesNoArgument(f) && (named || text == c.input && value.Kind == edn.Nil)):
			return KeysMap, ""
		case pair:
			candidate = cmp.Or(candidate, KeysIndependent)
			// Without keys, a :cas of [1 [3 4]] would expect the value 1. A register that holds only pairs
			// never has that value, so the 1 must be a key.
			swapsKeyed = swapsKeyed || f == "cas" && !v.Items[0].IsPair() && v.Items[0].Kind != edn.Nil
		case isRead(f):
			fitsNoKeys = true
		case isLocking(f) && c.input != "nil": // It may name the lock, or its owner.
			candidate, fitsNoKeys = KeysIndependent, true
		case v.Kind == edn.Map:
			candidate, fitsNoKeys = KeysMap, true
		case isDelete(f) && c.input != "nil":
			fitsNoKeys = true
		default:
			cannotBeKeyed = true
		}
	}
	switch {
	case hasField:
		return KeysField, ""
	case cannotBeKeyed:
		return KeysNone, ""
	case swapsKeyed && !fitsNoKeys:
		return KeysIndependent, ""
	case candidate != "" && !fitsNoKeys:
		return candidate, KeysNone
	}
	return KeysNone, candidate
}

// nestCAS turns the [KEY FROM TO] of a compare-and-set into [KEY [FROM TO]].
func nestCAS(f string, v edn.Value) edn.Value {
	if f == "cas" && v.Kind == edn.Vector && len(v.Items) == 3 {
		v.Items = []edn.Value{v.Items[0], vectorOf(v.Items[1:]...)}
	}
	return v
}

func vectorOf(items ...edn.Value) edn.Value { return edn.Value{Kind: edn.Vector, Items: items} }

func fieldAmong(v edn.Value, names ...string) (edn.Value, bool) {
	for i := 0; v.Kind == edn.Map && i < len(names); i++ {
		if found, ok := v.Get(names[i]); ok {
			return found, true
		}
	}
	return edn.Value{}, false
}

// splitMap returns the key and the value of {:key KEY :value VALUE} or {KEY VALUE}. f is the
// operation's name. For a :cas with fields such as :from and :to, the value is [FROM TO].
func splitMap(f string, v edn.Value) (key, value edn.Value, ok bool) {
	if v.Kind != edn.Map {
		return key, value, false
	}
	key, named := fieldAmong(v, "key", "k")
	value, ok = fieldAmong(v, "value", "val", "v")
	from, hasFrom := fieldAmong(v, "from", "old", "expected")
	to, hasTo := fieldAmong(v, "to", "new", "value")
	switch {
	case !named && !ok && len(v.Items) == 2:
		return v.Items[0], v.Items[1], true
	case f == "cas" && hasFrom && hasTo:
		return key, vectorOf(from, to), named
	}
	return key, value, named && (ok || isLocking(f) || len(v.Items) == 2 && takesNoArgument(f))
}

// mapAsPair turns a map into [KEY VALUE], and leaves other values as they are.
func (b *assembler) mapAsPair(f string, v edn.Value) (edn.Value, *fault) {
	key, value, ok := splitMap(f, v)
	switch {
	case v.Kind != edn.Map:
		return v, nil
	case !ok:
		refusal := mismatch(v, "{:key KEY :value VALUE} or {KEY VALUE}")
		refusal.remedy = "--model multi-register reads several keys, and --keys none one value"
		return v, refusal
	case len(v.Items) > 4 && f != "cas" || len(v.Items) > 6 || len(v.Items) > 2 && isLocking(f):
		b.counts.ignore("further fields in maps")
	}
	return vectorOf(key, value), nil
}

// weighArguments looks among the fields of an invocation's map for a condition, such as :version.
// The model would ignore such a field, so b.source records the field as a reason to doubt a verdict
// of linearizable (doubt.go).
func (b *assembler) weighArguments(v edn.Value) {
	if _, named := fieldAmong(v, "key", "k"); !named || b.counts != &b.source.Counts {
		return // The map is {KEY VALUE}, or this is only a trial of another interpretation.
	}
	for i := 0; i < len(v.Items); i += 2 {
		if name := v.Items[i].Name(); name != "expected" { // The model uses it in a :cas.
			b.source.weighField(name, shorten(v.Items[i].String()), false)
		}
	}
}

// takeKey sets the operation's key, and removes that key from the input and the output of in.
func (b *assembler) takeKey(c *call, in *invocation, o *Operation) (refusal *fault) {
	if c.key != "" && b.keys != KeysField {
		b.counts.ignoreField(":key")
	}
	switch {
	case b.keys == KeysField:
		if c.key == "" && (in.ok || !isRead(in.f)) {
			return &fault{
				expected: "a :key, as other operations have", got: "none",
				remedy: "--keys none ignores the field",
			}
		}
		key, _ := b.parsers[2].Parse(c.key) // Parser 2 is the one for keys.
		o.Key = b.keyName(key)
		return nil
	case b.keys == KeysIndependent:
		in.input, in.output = nestCAS(in.f, in.input), nestCAS(in.f, in.output)
	case b.keys != KeysMap:
		return nil
	default:
		b.weighArguments(in.input)
		in.input, refusal = b.mapAsPair(in.f, in.input)
		if refusal != nil {
			return refusal
		}
		in.output, refusal = b.mapAsPair(in.f, in.output)
		if refusal != nil {
			refusal.at = int(c.returnLine)
			return refusal
		}
	}
	return b.takePair(c, in, o)
}

// takePair is takeKey for values of the form [KEY VALUE].
func (b *assembler) takePair(c *call, in *invocation, o *Operation) *fault {
	if in.input.Kind == edn.Nil && isRead(in.f) { // The key shows only in the result.
		if !in.ok {
			return nil
		}
		if in.output.IsPair() {
			in.input = vectorOf(in.output.Items[0], edn.Value{})
		}
	}
	if takesNoArgument(in.f) && in.input.Kind != edn.Nil && !in.input.IsPair() { // Only the key.
		o.Key, in.input = b.keyName(in.input), edn.Value{}
		if in.output.IsPair() && b.keyName(in.output.Items[0]) == o.Key {
			in.output = in.output.Items[1]
		}
		return nil
	}
	if !in.input.IsPair() {
		refusal := mismatch(in.input, "[KEY VALUE] or a map with a key, as other operations have")
		refusal.remedy = "--keys none reads values as they are"
		return refusal
	}
	key := in.input.Items[0]
	o.Key, in.input = b.keyName(key), in.input.Items[1]
	switch {
	case in.output.IsPair() && b.keyName(in.output.Items[0]) == o.Key:
		in.output = in.output.Items[1]
	case b.keys == KeysMap && !in.output.IsPair(): // The result need not repeat the key.
	case in.output.Kind != edn.Nil:
		refusal := mismatch(in.output, "[%s VALUE], as invoked on line %d", shorten(key.String()), c.line)
		refusal.at = int(c.returnLine)
		return refusal
	}
	return nil
}

func describeGuess(r reading, other Keys) string {
	switch {
	case r.keys == KeysIndependent:
		return "a guess: each pair was read as [KEY VALUE]; if a pair is one value, or names the " +
			"owner of one lock, use --keys none"
	case r.keys != KeysNone:
		return "a guess: each map was read as a key and a value; if it is one value, use --keys none"
	case r.model == Mutex:
		return "a guess: all operations were read as those of one lock; if a value names the lock, " +
			"use --keys " + string(other)
	case r.model == Register || r.model == KV:
		return "a guess: each pair or map was read as one value; if it holds a key, use --keys " +
			string(other) + ", or --model multi-register for a map of several keys"
	}
	return "a guess: each pair or map was read as one value; if it holds a key, use --keys " +
		string(other)
}
