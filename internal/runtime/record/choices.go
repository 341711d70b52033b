package record

import (
	"github.com/viewstamp/viewstamp/traces"
)

// Fault returns the event of a fault that was injected into a node's disk, such as
// [traces.FaultLog].
func Fault(node int, fault string) traces.Event {
	return stateless(node, traces.EventFault, traces.Args{Reason: fault})
}

// stateless returns an event that says nothing about its replica's state.
func stateless(replica int, action string, args traces.Args) traces.Event {
	return traces.Event{
		Replica: replica, Action: action, Stutter: true, Args: args, Open: []string{"status"},
	}
}
