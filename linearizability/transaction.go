package linearizability

import (
	"slices"

	"github.com/viewstamp/viewstamp/linearizability/internal/edn"
)

// completeTransaction compares the result of a multi-register transaction with its invocation, and
// returns the result with all its accesses (reads and writes), including writes that only the
// invocation has. The model executes only the result, so it would otherwise miss those writes.
//
// A result may leave out writes, and may list different registers in any order. It must have each
// invoked read and nothing that was not invoked. An invocation without accesses means that the
// client chose them during the transaction, so any result is accepted.
func completeTransaction(invoked, result Value, counts *Counts) (Value, *fault) {
	calls, okCalls := accessesOf(invoked)
	results, okResults := accessesOf(result)
	if invoked == result || !okCalls || !okResults || len(calls) == 0 {
		return result, nil // Validation refuses a malformed transaction later.
	}
	refuse := func(what string) (Value, *fault) {
		return result, &fault{
			expected: "a result with the reads and writes of " + brief(invoked),
			got:      brief(result) + ", which " + what,
		}
	}
	unmatched := map[string][]int{} // The positions of each register in the result.
	for i, a := range results {
		unmatched[a.register] = append(unmatched[a.register], i)
	}
	whole, resultItems := parsedValue(invoked), parsedValue(result).Items
	matched := 0
	for i, call := range calls {
		next := unmatched[call.register]
		switch {
		case len(next) > 0 && call.answeredBy(results[next[0]]):
			if call.value != "nil" && call.value != results[next[0]].value {
				counts.ignore("values in invoked reads")
			}
			whole.Items[i], unmatched[call.register] = resultItems[next[0]], next[1:]
			matched++
		case !call.write:
			return refuse("lacks a read of " + shorten(call.register) + " in its place")
		}
	}
	for _, a := range results {
		if len(unmatched[a.register]) > 0 {
			return refuse("has another access to " + shorten(a.register))
		}
	}
	if matched == len(calls) {
		return result, nil
	}
	return valueOf(whole), nil
}

// answeredBy reports whether an access of a result is the completion of an invoked one.
func (a access) answeredBy(result access) bool {
	return a.write == result.write && (!a.write || a.value == result.value || a.value == "nil")
}

// transactionOf converts the :value of a Jepsen entry to a transaction, such as [[:read :x 1]]. f
// is the operation's name, and invoked says that the entry is an invocation. Besides a transaction,
// the value may be a map {KEY VALUE ...}, or the list of keys in the invocation of a read. Nil, or
// a result of :ok, gives an empty transaction.
func transactionOf(f string, v edn.Value, invoked bool) Value {
	access, items := edn.Value{Kind: edn.Keyword, Text: ":" + f}, v.Items
	switch {
	case v.Kind == edn.Nil, !invoked && isAcknowledgement(v):
		v = vectorOf()
	case v.Kind == edn.Map:
		v = vectorOf()
		for pair := range slices.Chunk(items, 2) {
			v.Items = append(v.Items, vectorOf(access, pair[0], pair[1]))
		}
	case invoked && isRead(f) && isCollection(v) && !isTransaction(v):
		v = vectorOf()
		for _, key := range items {
			v.Items = append(v.Items, vectorOf(access, key, edn.Value{}))
		}
	}
	return valueOf(v)
}

func (b *assembler) fillTransaction(c *call, in *invocation, o *Operation) (f *fault) {
	if isRead(in.f) && !isCollection(in.input) && in.input.Kind != edn.Map {
		b.counts.ignore("arguments of :" + in.f)
		in.input = edn.Value{}
	}
	o.Input.Value = transactionOf(in.f, in.input, true)
	if !in.ok {
		return nil
	}
	result := transactionOf(in.f, in.output, false)
	o.Output.Value, f = completeTransaction(o.Input.Value, result, b.counts)
	if f != nil {
		f.at = int(c.returnLine)
	}
	return f
}
