package record

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/traces"
)

// Event translates a replica's event into a trace event. The caller must set its step number. An
// event that is not an action of the trace schema, such as a checkpoint, becomes a stuttering step:
// a step that leaves the recorded state unchanged.
func Event(replica int, e vsr.Event) traces.Event {
	var uncached *Translator
	var event traces.Event
	uncached.Event(&event, replica, &e)
	event.Group = Group
	return event
}

// State translates a replica's state into the form that traces use.
func State(s vsr.State) traces.ReplicaState {
	var uncached *Translator
	return uncached.State(&s)
}
