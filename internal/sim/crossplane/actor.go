package crossplane

import (
	"fmt"
	"slices"
	"sync"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/planecheck"
)

// Stream holds the topic of the workload, and Guest is the restricted user.
const (
	Stream = "planes"
	Guest  = "guest"
)

// History collects the operations of all actors. It is safe for concurrent use.
type History struct {
	mu         sync.Mutex
	clock      int64
	operations []planecheck.Operation
}

// Operations returns what was recorded. Operations that are still open have an unknown result.
func (h *History) Operations() []planecheck.Operation {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(h.operations), func(o planecheck.Operation) bool {
		return o.Result == failed
	})
}

// failed marks an operation that had no effect and learned nothing.
const failed planecheck.Result = ""

// begin records a call, and returns its place.
func (h *History) begin(o *planecheck.Operation) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.clock++
	o.Call, o.Result = h.clock, planecheck.Unknown
	h.operations = append(h.operations, *o)
	return len(h.operations) - 1
}

func (h *History) end(place int, o planecheck.Operation) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.clock++
	o.Return = h.clock
	h.operations[place] = o
}

// Actor is one client of the workload, with one request open at a time.
type Actor struct {
	History *History
	// ID is unique and below [planecheck.ClientsMax]. A Guest only sends and polls.
	ID    int
	Guest bool

	script []planecheck.Kind
	open   planecheck.Operation
	place  int
	// requests counts all; offset is the last one that a send was given.
	requests, offset uint64
	// The producer session is open if attached is not zero. attaching says that the open request
	// opens it.
	producer  wire.ClientID
	attached  protocol.Attached
	last      wire.RequestNumber
	attaching bool
}

// scripts are what actors do. Each follows a change with the requests that must see it. A guest
// uses the first two.
var scripts = [][]planecheck.Kind{
	{planecheck.Send},
	{planecheck.Poll},
	{planecheck.Purge, planecheck.Send, planecheck.Poll},
	{planecheck.Send, planecheck.Purge, planecheck.Poll},
	{planecheck.Send, planecheck.Poll, planecheck.Lookup},
	{planecheck.DeleteTopic, planecheck.Poll, planecheck.Send, planecheck.Poll},
	{planecheck.RemovePartition, planecheck.Send, planecheck.Poll},
	{planecheck.Revoke, planecheck.Send, planecheck.Poll, planecheck.Grant},
	{planecheck.Grant, planecheck.Poll},
	{planecheck.CreateGroup, planecheck.Join, planecheck.Send, planecheck.Store, planecheck.Load},
	{planecheck.Join, planecheck.Store, planecheck.Leave, planecheck.Store, planecheck.Load},
	{planecheck.Store, planecheck.DeleteGroup, planecheck.Load},
}

// remedies are what an actor does when something is missing.
//
//nolint:exhaustive // The other keys have no entry.
var remedies = map[planecheck.Result]planecheck.Kind{
	planecheck.NoTopic: planecheck.CreateTopic, planecheck.NoPartition: planecheck.AddPartition,
	planecheck.NoGroup: planecheck.CreateGroup,
}

// Next returns the next request. choose returns a random number below its argument.
func (a *Actor) Next(choose func(int) int) client.Request {
	switch {
	case len(a.script) > 0:
	case a.Guest:
		a.script = scripts[choose(2)]
	default:
		a.script = scripts[choose(len(scripts))]
	}
	a.requests++
	// Half of the clients number their sends. The others send as Apache Iggy's clients do.
	a.attaching = a.script[0] == planecheck.Send && a.ID%2 == 0 && a.attached.Session == 0
	if a.attaching {
		a.producer, a.last = wire.ClientID{Lo: a.requests, Hi: uint64(a.ID)}, 0
		return requestOf(protocol.CodeAttach.Linearizable(),
			&protocol.Attach{Stream: topic.Stream, Topic: topic.Topic, Producer: a.producer})
	}
	a.open = planecheck.Operation{Client: a.ID, Guest: a.Guest, Kind: a.script[0], Offset: a.offset}
	a.script = a.script[1:]
	if a.open.Kind == planecheck.Send {
		a.open.Messages = []string{fmt.Sprintf("%d.%d", a.ID, a.requests)}
	}
	a.place = a.History.begin(&a.open)
	return a.request()
}

// Done records the outcome of the open request, and returns its kind if it succeeded.
//
// Errors: an answer that the request cannot have.
func (a *Actor) Done(outcome *client.Outcome) (planecheck.Kind, error) {
	result, err := resultOf(outcome)
	switch {
	case err != nil:
	case a.attaching && result == planecheck.OK:
		return "", protocol.Decode(outcome.Payload, &a.attached)
	case a.attaching:
		a.script = a.script[1:]
	default:
		a.open.Result = result
		if result == planecheck.OK {
			err = a.read(outcome.Payload)
		} else if a.open.Kind == planecheck.Send && (result == planecheck.Unknown || result == failed) {
			a.attached = protocol.Attached{}
		}
		a.History.end(a.place, a.open)
	}
	if remedy, missing := remedies[result]; missing && !a.Guest {
		a.script = append([]planecheck.Kind{remedy}, a.script...)
	}
	if err != nil || result != planecheck.OK {
		return "", err
	}
	return a.open.Kind, nil
}
