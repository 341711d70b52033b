package spectest

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/steplog"
)

// This file turns the arguments of a step into Go values. JSON has fewer forms than the two sides,
// so the type of the parameter decides: [1,2] may be a slice, a set, or a map from 1 and 2.

// decode stores a logged value. isPartial lets a struct leave out fields of the outermost record.
func decode(value any, to reflect.Value, isPartial bool) error {
	value, _ = steplog.Unmarked(value)
	items, isList := value.([]any)
	switch kind := to.Kind(); {
	case unmarshalsItself(to.Type()):
	case kind == reflect.Pointer && isList && len(items) == 0: // As nil is encoded.
		return nil
	case kind == reflect.Pointer:
		to.Set(reflect.New(to.Type().Elem()))
		return decode(value, to.Elem(), isPartial)
	case kind == reflect.Slice, kind == reflect.Array:
		return decodeItems(value, to)
	case kind == reflect.Map:
		return decodeMap(value, to)
	case kind == reflect.Struct:
		return decodeStruct(value, to, isPartial)
	}
	return json.Unmarshal([]byte(steplog.Text(value)), to.Addr().Interface())
}

func misfit(value any, to reflect.Value) error {
	return fmt.Errorf("found %s, expected a value for a %v", steplog.Brief(value), to.Type())
}

// decodeItems takes a set, a sequence, or a function on 0..n-1.
func decodeItems(value any, to reflect.Value) error {
	items, fits := value.([]any)
	if object, isObject := value.(map[string]any); isObject {
		fits = true
		for i := range len(object) {
			item, isThere := object[strconv.Itoa(i)]
			items, fits = append(items, item), fits && isThere
		}
	}
	if fits && to.Kind() == reflect.Slice && len(items) > 0 {
		to.Set(reflect.MakeSlice(to.Type(), len(items), len(items)))
	}
	if !fits || to.Len() != len(items) {
		return misfit(value, to)
	}
	for i, item := range items {
		if err := decode(item, to.Index(i), false); err != nil {
			return err
		}
	}
	return nil
}

func decodeStruct(value any, to reflect.Value, isPartial bool) error {
	object, isObject := value.(map[string]any)
	if !isObject && steplog.Text(value) != "[]" {
		return misfit(value, to)
	}
	fields := fieldsOf(to.Type())
	for _, name := range slices.Sorted(maps.Keys(object)) {
		i := slices.IndexFunc(fields, func(f field) bool { return isSameName(f.name, name) })
		if i < 0 && !isPartial {
			return fmt.Errorf("%v has no exported field for %s", to.Type(), name)
		} else if i < 0 {
			continue
		}
		if err := decode(object[name], to.FieldByIndex(fields[i].index), false); err != nil {
			return fmt.Errorf("field %s: %w", name, err)
		}
	}
	return nil
}

func decodeMap(value any, to reflect.Value) error {
	pairs, fits := pairsOf(value, to.Type())
	if !fits {
		return misfit(value, to)
	}
	to.Set(reflect.MakeMap(to.Type()))
	for _, pair := range pairs {
		key, part := reflect.New(to.Type().Key()).Elem(), reflect.New(to.Type().Elem()).Elem()
		if err := decodeKey(pair[0], key); err != nil {
			return err
		}
		if err := decode(pair[1], part, false); err != nil {
			return err
		}
		to.SetMapIndex(key, part)
	}
	return nil
}

// decodeKey also takes a number or a boolean that an object has spelt as a string.
func decodeKey(value any, to reflect.Value) error {
	isSpelt := to.CanInt() || to.CanUint() || to.Kind() == reflect.Bool
	if text, isText := value.(string); isText && isSpelt && !unmarshalsItself(to.Type()) {
		return json.Unmarshal([]byte(text), to.Addr().Interface())
	}
	if err := decode(value, to, false); err != nil || to.Comparable() {
		return err
	}
	return misfit(value, to)
}

// pairsOf returns the keys and the values that a map of some type gets from a logged value.
func pairsOf(value any, t reflect.Type) (pairs [][2]any, fits bool) {
	items, isList := value.([]any)
	isBoolean := func(item any) bool {
		_, is := item.(bool)
		return is
	}
	for i, item := range items {
		switch {
		case !isSet(t), t.Key().Kind() != reflect.Bool && isBoolean(item): // A function on 1..n.
			pairs = append(pairs, [2]any{strconv.Itoa(i + 1), item})
		case t.Elem().Kind() == reflect.Bool:
			pairs = append(pairs, [2]any{item, true})
		default:
			pairs = append(pairs, [2]any{item, []any{}})
		}
	}
	object, isObject := value.(map[string]any)
	if compound, isCompound := object["#map"].([]any); isCompound {
		for _, entry := range compound {
			pair, _ := entry.([]any)
			if len(pair) != 2 {
				return nil, false
			}
			pairs = append(pairs, [2]any(pair))
		}
		return pairs, true
	}
	for _, key := range slices.Sorted(maps.Keys(object)) {
		pairs = append(pairs, [2]any{key, object[key]})
	}
	return pairs, isList || isObject
}
