package record

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/traces"
)

// Event translates one event of a replica. Its step is left to whoever numbers the trace. What
// is no action of the schema, such as a checkpoint, is a stutter.
func Event(replica int, e vsr.Event) traces.Event {
	var stateless *Translator
	var event traces.Event
	stateless.Event(&event, replica, &e)
	event.Group = Group
	return event
}

// State translates the projection of a replica.
func State(s vsr.State) traces.ReplicaState {
	var stateless *Translator
	return stateless.State(&s)
}
