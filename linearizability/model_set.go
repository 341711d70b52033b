package linearizability

import (
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// setSpecification models a grow-only set. The state is a text with one quoted member on each line,
// sorted.
var setSpecification = specification{
	model:    Set,
	initial:  Text(""),
	step:     stepSet,
	long:     decideSet,
	longFrom: 1,
	opaque:   true,
	note:     noteMembers,
}

func stepSet(state Value, o *Operation) (bool, Value) {
	if o.Kind == Members {
		return !constrains(o) || state == heldMembers(o.Output.Values), state
	}
	if o.Kind != Add {
		return false, state
	}
	members := slices.Collect(strings.Lines(state.Text))
	added := strconv.Quote(o.Input.Value.Text) + "\n"
	at, found := slices.BinarySearch(members, added)
	if found {
		return true, state
	}
	return true, Text(strings.Join(slices.Insert(members, at, added), ""))
}

// heldMembers returns the state of a set with these members.
func heldMembers(values []string) Value {
	quoted := lists.Map(values, func(value string) string { return strconv.Quote(value) + "\n" })
	slices.Sort(quoted)
	return Text(strings.Join(quoted, ""))
}

// noteMembers records the members that a read returned. The checker may drop the add of an element
// that no read has returned, because each read stays correct without it.
func noteMembers(s *observed, o *Operation) {
	for _, member := range o.Output.Values {
		s.values[Text(member)] = true
	}
}
