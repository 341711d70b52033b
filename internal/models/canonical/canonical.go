package canonical

import (
	"slices"
	"strconv"
	"strings"
)

// usualTextMax is the size of a buffer on the stack that holds most texts, in bytes.
const usualTextMax = 512

// Function is the canonical text of a function on from, ..., from+n-1, all below 10: text order is
// then number order.
func Function(from, n int, value func(i int) string) string {
	text := append(make([]byte, 0, usualTextMax), '[')
	for i := range n {
		if i > 0 {
			text = append(text, ',')
		}
		text = append(strconv.AppendInt(text, int64(from+i), 10), ':')
		text = append(text, value(from+i)...)
	}
	return string(append(text, ']'))
}

// Set is the canonical text of a set: its elements in the order of their texts. It sorts them in
// place.
func Set(elements []string) string {
	slices.Sort(elements)
	return "{" + strings.Join(elements, ",") + "}"
}
