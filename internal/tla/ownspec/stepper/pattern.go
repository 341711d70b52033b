package stepper

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/url"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/term"
)

// A logged value reaches Pattern.java as words in prefix order. The first letter is the kind:
//
//	_     an unknown value
//	l7    a number or a boolean
//	sn1   a string or a model value; the text is URL-encoded, so it has no space or newline
//	kn1   the key of an object, which may also stand for a number or a boolean
//	fId   the field of a struct, which fits a key whatever its case and its underscores
//	zId   such a field that the function may lack
//	a2    an array; that many values follow
//	e2    an array that is marked as a set
//	t2    an array that is marked as a sequence or a function
//	o2    one of the values that follow
//	h2    some members of a set
//	m4    some entries of a function; keys and values follow in turn
//	w4    all entries of a function, likewise
//	d     a value follows, in which no array repeats a member of a set

// Distinct is a value of [Query.State] in which an array fits a set only if it has each member
// once.
type Distinct struct{ Value any }

// mapKind is the kind of an object that is not empty.
type mapKind byte

const (
	someEntries mapKind = 'm'
	allEntries  mapKind = 'w'
)

func appendWord(words []byte, kind byte, text string) []byte {
	return append(append(words, ' ', kind), url.QueryEscape(text)...)
}

func (k mapKind) appendList(words []byte, kind byte, values []any) []byte {
	words = appendWord(words, kind, strconv.Itoa(len(values)))
	for _, value := range values {
		words = k.appendPattern(words, value)
	}
	return words
}

func (k mapKind) appendPattern(words []byte, value any) []byte {
	switch value := value.(type) {
	case nil:
		return appendWord(words, '_', "")
	case string:
		return appendWord(words, 's', value)
	case json.Number:
		// TLC's numbers have 32 bits. Some languages write them as 1.0.
		if n, err := value.Float64(); err == nil && n == math.Trunc(n) && math.Abs(n) <= 1<<31 {
			return appendWord(words, 'l', strconv.FormatInt(int64(n), 10))
		}
	case Distinct:
		return k.appendPattern(appendWord(words, 'd', ""), value.Value)
	case term.ValueOrText:
		return k.appendList(words, 'o', []any{value.Value, value.Text})
	case steplog.Either:
		return k.appendList(words, 'o', []any{value.First, value.Second})
	case steplog.Struct:
		return appendStruct(words, value)
	case []any:
		return k.appendList(words, 'a', value)
	case map[string]any:
		return k.appendObject(words, value)
	}
	return appendWord(words, 'l', fmt.Sprint(value))
}

// appendObject also knows the objects by which the Informal Trace Format writes other values.
func (k mapKind) appendObject(words []byte, object map[string]any) []byte {
	if len(object) == 0 { // It claims an empty value. Otherwise it would fit every function.
		return k.appendList(words, 't', nil)
	}
	for key, inner := range object {
		list, isList := inner.([]any)
		digits, isText := inner.(string)
		switch {
		case len(object) > 1:
		case key == steplog.WholeKey:
			return allEntries.appendPattern(words, inner)
		case key == "#bigint" && isText:
			return k.appendPattern(words, json.Number(digits))
		case key == "#has" && isList:
			return k.appendList(words, 'h', list)
		case key == "#set" && isList:
			return k.appendList(words, 'e', list)
		case (key == "#tup" || key == "#map" && len(list) == 0) && isList:
			return k.appendList(words, 't', list)
		case key == "#map" && isList && !slices.ContainsFunc(list, isNoPair):
			var flat []any
			for _, pair := range list {
				flat = append(flat, pair.([]any)...)
			}
			return k.appendList(words, byte(k), flat)
		}
	}
	return k.appendEntries(words, object)
}

func appendStruct(words []byte, fields steplog.Struct) []byte {
	words = appendWord(words, byte(allEntries), strconv.Itoa(2*len(fields)))
	for _, f := range fields {
		kind := byte('f')
		if f.IsOptional {
			kind = 'z'
		}
		words = allEntries.appendPattern(appendWord(words, kind, f.Name), f.Value)
	}
	return words
}

func isNoPair(value any) bool {
	pair, _ := value.([]any)
	return len(pair) != 2
}

func (k mapKind) appendEntries(words []byte, object map[string]any) []byte {
	words = appendWord(words, byte(k), strconv.Itoa(2*len(object)))
	for _, key := range slices.Sorted(maps.Keys(object)) {
		words = k.appendPattern(appendWord(words, 'k', key), object[key])
	}
	return words
}
