package record

import (
	"github.com/viewstamp/viewstamp/traces"
)

// Fault returns the event of a fault that was injected into a node's disk, such as
// [traces.FaultLog].
func Fault(node int, fault string) traces.Event {
	return traces.Event{
		Replica: node, Action: traces.EventFault, Stutter: true, Args: traces.Args{Reason: fault},
		Open: []string{"status"},
	}
}
