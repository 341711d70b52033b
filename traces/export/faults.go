package export

import (
	"slices"

	"github.com/viewstamp/viewstamp/traces"
)

// withFaultsInGroups returns a trace in which each fault belongs to a replica of a group. A fault
// strikes a whole node, so its event has no group and no state, and a diagram would draw it as a
// group of its own. It gets the group and the state of its node's previous event.
func withFaultsInGroups(t *traces.Trace) *traces.Trace {
	isFault := func(e traces.Event) bool { return e.Action == traces.EventFault && e.Group == "" }
	firstStep := slices.IndexFunc(t.Events, func(e traces.Event) bool { return !isFault(e) })
	if firstStep < 0 || !slices.ContainsFunc(t.Events, isFault) {
		return t
	}
	placed := &traces.Trace{Header: t.Header, Path: t.Path, Events: slices.Clone(t.Events)}
	previous := map[int]*traces.Event{}
	for i := range placed.Events {
		switch e := &placed.Events[i]; {
		case !isFault(*e):
			previous[e.Replica] = e
		case previous[e.Replica] == nil:
			e.Group = t.Events[firstStep].Group
		default:
			p := previous[e.Replica]
			e.Group, e.After, e.Epoch, e.Open = p.Group, p.After, p.Epoch, p.Open
		}
	}
	return placed
}
