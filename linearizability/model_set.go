package linearizability

import (
	"slices"
	"strconv"
	"strings"
)

// setSpecification: a set that grows. What an object holds is its members as a text, in
// order, each quoted on a line of its own.
var setSpecification = specification{
	model:     Set,
	initial:   Text(""),
	step:      stepSet,
	long:      decideSet,
	longFrom:  1,
	opaque:    true,
	observers: func() observers { return &memberObservers{members: map[string]int{}} },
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

// heldMembers is what an object of these members holds.
func heldMembers(values []string) Value {
	quoted := make([]string, len(values))
	for i, value := range values {
		quoted[i] = strconv.Quote(value) + "\n"
	}
	slices.Sort(quoted)
	return Text(strings.Join(quoted, ""))
}

// memberObservers counts who was shown a member. Who was not shown one that is dropped
// was right without it.
type memberObservers struct {
	members map[string]int
}

func (s *memberObservers) add(o *Operation) {
	for _, member := range o.Output.Values {
		s.members[member]++
	}
}

func (s *memberObservers) sees(v Value) bool { return s.members[v.Text] > 0 }
