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

// coding says which interfaces for marshalling a type has.
type coding struct {
	// marshals is about the type itself, and the others are about a pointer to it.
	marshals, pointerMarshals, unmarshals bool
}

// knownCodings has the results of codingOf by type, because it is asked for each part of each
// state.
var knownCodings sync.Map

func codingOf(t reflect.Type) coding {
	stored, _ := knownCodings.Load(t)
	if known, ok := stored.(coding); ok {
		return known
	}
	marshals := func(t reflect.Type) bool {
		return t.Implements(reflect.TypeFor[json.Marshaler]()) ||
			t.Implements(reflect.TypeFor[encoding.TextMarshaler]())
	}
	pointer := reflect.PointerTo(t)
	c := coding{
		marshals: marshals(t), pointerMarshals: marshals(pointer),
		unmarshals: pointer.Implements(reflect.TypeFor[json.Unmarshaler]()) ||
			pointer.Implements(reflect.TypeFor[encoding.TextUnmarshaler]()),
	}
	knownCodings.Store(t, c)
	return c
}

func marshalsItself(t reflect.Type) bool { return codingOf(t).marshals }

func unmarshalsItself(t reflect.Type) bool { return codingOf(t).unmarshals }

func hasOwnEncoding(t reflect.Type) bool {
	return codingOf(t).pointerMarshals || unmarshalsItself(t)
}

// isSet reports whether a map may stand for the set of its keys.
func isSet(t reflect.Type) bool {
	value := t.Elem()
	return value.Kind() == reflect.Bool || value.Kind() == reflect.Struct && value.NumField() == 0
}
