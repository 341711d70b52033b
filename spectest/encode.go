package spectest

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file turns Go values into those of a log, which the evaluator compares with the
// specification's. encoding/json would lose what that needs: it writes nil as null, which fits
// anything, and it cannot tell a struct from a map.

// depthMax bounds the nesting of a value, which a cycle of pointers would make endless.
const depthMax = 200

// encodeSent returns the messages that a function has returned, as a list or as lists by link.
func encodeSent(v reflect.Value) (any, error) {
	for v.Kind() == reflect.Interface || v.Kind() == reflect.Pointer && !marshalsItself(v.Type()) {
		v = v.Elem()
	}
	switch kind := v.Kind(); {
	case !v.IsValid(), kind == reflect.Pointer && v.IsNil():
		return []any{}, nil
	case kind == reflect.Map && !isSet(v.Type()):
		return encodeFunction(v, 0, encodeSent)
	case kind == reflect.Map:
		return encodeMembers(v, 0)
	case kind == reflect.Slice, kind == reflect.Array:
		return encode(v, 0)
	}
	message, err := encode(v, 0)
	return []any{message}, err
}

// encode returns a value as a log would have it. The zero Value stands for nil.
func encode(v reflect.Value, depth int) (any, error) {
	kind := v.Kind()
	switch {
	case depth > depthMax:
		return nil, errors.New("a value refers to itself")
	case !v.IsValid(), (kind == reflect.Pointer || kind == reflect.Interface) && v.IsNil():
		return []any{}, nil
	case marshalsItself(v.Type()):
		return encodeAsJSON(v)
	case codingOf(v.Type()).pointerMarshals:
		pointer := reflect.New(v.Type())
		pointer.Elem().Set(v)
		return encodeAsJSON(pointer)
	case kind == reflect.Pointer:
		value, err := encode(v.Elem(), depth+1)
		return notEmpty(value), err
	case kind == reflect.Interface:
		return encode(v.Elem(), depth+1)
	case kind == reflect.Slice, kind == reflect.Array:
		return encodeItems(v, depth)
	case kind == reflect.Map:
		return encodeMap(v, depth)
	case kind == reflect.Struct:
		return encodeStruct(v, depth)
	case v.CanInt():
		return json.Number(strconv.FormatInt(v.Int(), 10)), nil
	case kind == reflect.String && v.Type() != reflect.TypeFor[json.Number]():
		return v.String(), nil
	}
	return encodeAsJSON(v)
}

// notEmpty keeps a zero struct from fitting <<>>, for which a pointer to it would be nil. The
// record must then have one of the struct's fields.
func notEmpty(value any) any {
	record, _ := value.(steplog.Struct)
	isRequired := func(f steplog.Field) bool { return !f.IsOptional }
	if slices.ContainsFunc(record, isRequired) {
		return value
	}
	for i := range record {
		variant := slices.Clone(record)
		variant[i].IsOptional = false
		if i == 0 {
			value = variant
		} else {
			value = steplog.Either{First: value, Second: variant}
		}
	}
	return value
}

func encodeAsJSON(v reflect.Value) (any, error) {
	text, err := json.Marshal(v.Interface())
	if err != nil {
		return nil, err
	}
	value, _, err := steplog.Decode(text)
	if _, isNumber := value.(json.Number); err != nil || isNumber {
		return value, err
	}
	if truth, isBoolean := value.(bool); isBoolean {
		return truth, nil
	}
	return encode(reflect.ValueOf(value), 0) // That makes each null empty.
}

func encodeItems(v reflect.Value, depth int) (_ any, err error) {
	items := make([]any, v.Len())
	for i := 0; err == nil && i < len(items); i++ {
		items[i], err = encode(v.Index(i), depth+1)
	}
	return items, err
}

func encodeStruct(v reflect.Value, depth int) (any, error) {
	fields := fieldsOf(v.Type())
	if len(fields) == 0 && v.NumField() > 0 {
		return nil, fmt.Errorf("%v has no exported field", v.Type())
	}
	record := make(steplog.Struct, len(fields))
	for i, f := range fields {
		part := v.FieldByIndex(f.index)
		value, err := encode(part, depth+1)
		if err != nil {
			return nil, fmt.Errorf("field %s: %w", f.name, err)
		}
		items, isList := value.([]any)
		record[i] = steplog.Field{
			Name: f.name, Value: value, IsOptional: part.IsZero() || isList && len(items) == 0,
		}
	}
	return record, nil
}

// encodeMap leaves it to the specification whether a map to booleans is a function or a set.
func encodeMap(v reflect.Value, depth int) (any, error) {
	if isSet(v.Type()) && v.Type().Elem().Kind() == reflect.Struct {
		return encodeMembers(v, depth)
	}
	function, err := encodeFunction(v, depth, func(part reflect.Value) (any, error) {
		return encode(part, depth+1)
	})
	if err != nil || !isSet(v.Type()) || v.Len() == 0 {
		return function, err
	}
	members, err := encodeMembers(v, depth)
	return steplog.Either{First: function, Second: map[string]any{"#set": members}}, err
}

// encodeMembers returns the keys of a map, without those that it maps to false.
func encodeMembers(v reflect.Value, depth int) (any, error) {
	members := []any{}
	for key, value := range v.Seq2() {
		if value.Kind() == reflect.Bool && !value.Bool() {
			continue
		}
		member, err := encode(key, depth+1)
		if err != nil {
			return nil, err
		}
		members = append(members, member)
	}
	return sortedByText(members), nil
}

// encodeFunction returns an object, or pairs if a key is compound.
func encodeFunction(
	v reflect.Value, depth int, encodeValue func(reflect.Value) (any, error),
) (any, error) {
	if v.Len() == 0 {
		return []any{}, nil
	}
	object, pairs := make(map[string]any, v.Len()), make([]any, 0, v.Len())
	for k, part := range v.Seq2() {
		key, keyErr := encode(k, depth+1)
		value, valueErr := encodeValue(part)
		if err := multierr.Append(keyErr, valueErr); err != nil {
			return nil, err
		}
		pairs = append(pairs, []any{key, value})
		if text, isText := key.(string); isText && !strings.HasPrefix(text, "#") {
			object[text] = value
		} else if number, isNumber := key.(json.Number); isNumber {
			object[string(number)] = value
		}
	}
	if len(object) < len(pairs) {
		return map[string]any{"#map": sortedByText(pairs)}, nil
	}
	return object, nil
}

// sortedByText makes the order of a map's entries the same in each run.
func sortedByText(values []any) []any {
	type entry struct {
		text  string
		value any
	}
	entries := lists.Map(values, func(value any) entry { return entry{steplog.Text(value), value} })
	slices.SortFunc(entries, func(a, b entry) int { return strings.Compare(a.text, b.text) })
	for i, e := range entries {
		values[i] = e.value
	}
	return values
}
