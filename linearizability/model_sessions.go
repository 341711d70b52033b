package linearizability

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// sessionsSpecification models a service that executes each request of a session at most once,
// however often the client sends it. A request with a higher number than all earlier ones of its
// session is executed. A repeat of the newest request gets the original result. An older request is
// refused, with a position of null. A pending request is executed at any moment after its call, or
// never.
var sessionsSpecification = specification{
	model:   Sessions,
	initial: Text(""),
	step:    stepSessions,
	opaque:  true,
	note:    noteAll,
}

// executed describes a session's newest executed request. It has the request's number, and its
// result, which is its position among the executed requests of all sessions.
type executed struct {
	request, position int64
}

// sessionTable is the decoded state. The state's text has one line for each session, and a last
// line with the count of executed requests.
type sessionTable struct {
	count    int64
	sessions map[string]executed
}

func decodeSessions(text string) sessionTable {
	t := sessionTable{sessions: map[string]executed{}}
	for line := range strings.Lines(text) {
		last := strings.LastIndex(line, " request ")
		if last < 0 {
			t.count = idOf(strings.TrimSpace(line))
			continue
		}
		request, position, _ := strings.Cut(line[last+len(" request "):len(line)-1], " at ")
		e := executed{request: idOf(request), position: idOf(position)}
		t.sessions[unquote(line[:last])] = e
	}
	return t
}

func (t sessionTable) encode() Value {
	var b strings.Builder
	for _, session := range slices.Sorted(maps.Keys(t.sessions)) {
		e := t.sessions[session]
		fmt.Fprintf(&b, "%s request %d at %d\n", strconv.Quote(session), e.request, e.position)
	}
	fmt.Fprintf(&b, "%d\n", t.count)
	return Text(b.String())
}

func stepSessions(state Value, o *Operation) (bool, Value) {
	t := decodeSessions(state.Text)
	if o.Kind == Count {
		return !constrains(o) || o.Output.Number == Int(t.count), state
	}
	if o.Kind != Execute {
		return false, state
	}
	session, request := o.Input.Value.Text, o.Input.Number.Value
	newest, known := t.sessions[session]
	switch {
	case known && request < newest.request:
		return o.Open || !o.Output.Number.Present, state
	case known && request == newest.request:
		return o.Open || o.Output.Number == Int(newest.position), state
	}
	possible := o.Open || o.Output.Number == Int(t.count)
	t.sessions[session] = executed{request: request, position: t.count}
	t.count++
	return possible, t.encode()
}
