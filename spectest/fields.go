package spectest

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"strings"
	"sync"
)

// field is a field of a struct that stands for one of a record.
type field struct {
	// name is that of its JSON tag, or else its own.
	name  string
	index []int
}

// knownFields has the results of fieldsOf by type, because each step converts the whole state.
var knownFields sync.Map

// fieldsOf returns the exported fields of a struct, with those of the structs that it embeds.
func fieldsOf(t reflect.Type) (fields []field) {
	stored, _ := knownFields.Load(t)
	if known, ok := stored.([]field); ok {
		return known
	}
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case name == "-":
		case f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct:
			for _, inner := range fieldsOf(f.Type) {
				fields = append(fields, field{inner.name, append([]int{f.Index[0]}, inner.index...)})
			}
		case f.IsExported():
			fields = append(fields, field{cmp.Or(name, f.Name), f.Index})
		}
	}
	knownFields.Store(t, fields)
	return fields
}

// isSameName ignores case and underscores. Pattern.java has the same rule.
func isSameName(a, b string) bool {
	return strings.EqualFold(strings.ReplaceAll(a, "_", ""), strings.ReplaceAll(b, "_", ""))
}

func marshalsItself(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[json.Marshaler]()) ||
		t.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

func unmarshalsItself(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) ||
		reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

func hasOwnEncoding(t reflect.Type) bool {
	return marshalsItself(reflect.PointerTo(t)) || unmarshalsItself(t)
}

// isSet reports whether a map may stand for the set of its keys.
func isSet(t reflect.Type) bool {
	value := t.Elem()
	return value.Kind() == reflect.Bool || value.Kind() == reflect.Struct && value.NumField() == 0
}
