package export

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/traces"
)

// withFaultsInGroups returns a trace in which each fault belongs to a replica of a group. A fault
// has no state, and may have no group, so a diagram would draw it as a group of its own. It gets
// the group and the state of its node's previous event, in its own group if it names one. The other
// events without a state are placed in the same way.
func withFaultsInGroups(t *traces.Trace) *traces.Trace {
	isStateless := func(e traces.Event) bool { return e.IsStateless() }
	firstStep := slices.IndexFunc(t.Events, func(e traces.Event) bool { return !isStateless(e) })
	if firstStep < 0 || !slices.ContainsFunc(t.Events, isStateless) {
		return t
	}
	placed := &traces.Trace{Header: t.Header, Path: t.Path, Events: slices.Clone(t.Events)}
	type place struct {
		node  int
		group string
	}
	previous := map[place]*traces.Event{}
	for i := range placed.Events {
		e := &placed.Events[i]
		switch p := previous[place{e.Replica, e.Group}]; {
		case !isStateless(*e):
			previous[place{e.Replica, e.Group}], previous[place{node: e.Replica}] = e, e
		case p == nil:
			e.Group = cmp.Or(e.Group, t.Events[firstStep].Group)
		default:
			e.Group, e.After, e.Epoch, e.Open = p.Group, p.After, p.Epoch, p.Open
		}
	}
	return placed
}
