package scaffold

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Bool returns the canonical text of a boolean.
func Bool(b bool) string {
	if b {
		return "T"
	}
	return "F"
}

// Number returns the canonical text of a number.
func Number[N ~uint8 | ~uint32 | ~int](n N) string { return strconv.FormatInt(int64(n), 10) }

// Bits returns the canonical text of a set of numbers below 10, given as a bit mask.
func Bits[M ~uint8 | ~uint16](set M) string {
	return "{" + lists.Join(Members(set), ",", strconv.Itoa) + "}"
}

// Indexed is [canonical.Function] for values held in an array: value gets indexes from 0.
func Indexed(from, n int, value func(index int) string) string {
	return canonical.Function(from, n, func(i int) string { return value(i - from) })
}

// Function returns the canonical text of the function that maps from, from+1, ... to the values.
func Function[T any](from int, values []T, text func(T) string) string {
	return Indexed(from, len(values), func(i int) string { return text(values[i]) })
}

// FunctionOf is [Function] for a text that takes the value by reference.
func FunctionOf[T any](from int, values []T, text func(*T) string) string {
	return Indexed(from, len(values), func(i int) string { return text(&values[i]) })
}

// Field is a field of a record, or a variable of a state, with its canonical text.
type Field = struct{ Name, Value string }

// AppendRecord appends the canonical text of a record. The fields must be sorted by name.
func AppendRecord(dst []byte, fields []Field) []byte {
	dst = append(dst, '[')
	for i, f := range fields {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(append(append(append(dst, '"'), f.Name...), '"', ':'), f.Value...)
	}
	return append(dst, ']')
}

// Words takes pairs of a bool and a word. It returns the words whose bool is true, each after a
// space.
func Words(pairs ...any) string {
	var text strings.Builder
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i] == true {
			fmt.Fprintf(&text, " %s", pairs[i+1])
		}
	}
	return text.String()
}

// Flags packs booleans into the bits of one byte of a state's key.
func Flags(all ...bool) byte {
	var packed byte
	for i, set := range all {
		if set {
			packed |= 1 << i
		}
	}
	return packed
}
