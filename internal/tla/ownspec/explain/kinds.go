package explain

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Beside storage nodes, a spec may have writers. They are the keys of another domain, or each is
// a variable with a record. But a domain may also be the keys of a database, and a record may be a
// history. A process differs from those in that it takes steps without a process of the main kind.

// everyKind returns all processes, without their functions.
func (e *Explanation) everyKind() processes {
	keys := slices.Clone(e.processes.keys)
	for _, kind := range e.kinds {
		keys = append(keys, kind.keys...)
	}
	return processes{keys: keys}
}

func (x *explainer) findKinds() {
	domains := x.domains(nil, nil)
	for _, p := range domains {
		actsAlone := func(before, s *Step) bool {
			return !x.processes.takes(before, s) && p.actor(before, s) != nil
		}
		if len(x.processes.keys) > 0 && lists.Count(p.keys, x.canNameLane) == len(p.keys) &&
			x.someStep(actsAlone) {
			x.kinds = append(x.kinds, p)
		}
	}
	records := processes{functions: [][]*term.Term{nil}}
	for _, name := range x.run.States[0].Keys {
		isIndexed := slices.ContainsFunc(domains, func(p processes) bool {
			return p.hasFunction([]*term.Term{name})
		})
		if !isIndexed && x.canNameLane(name) && x.isRecordOfProcess(name) {
			records.keys = append(records.keys, name)
		}
	}
	// Of the records that writers share, none changes alone.
	records.keys = lists.Filter(records.keys, func(name *term.Term) bool {
		return x.someStep(func(before, s *Step) bool { return records.onlyChanged(before, s) == name })
	})
	if len(records.keys) > 0 && len(records.keys)+len(x.processes.keys) > 1 {
		x.kinds = append(x.kinds, records)
	}
}

// canNameLane is false for a name that is taken, and for the pair that names a channel.
func (x *explainer) canNameLane(key *term.Term) bool {
	taken := lists.Map(x.everyKind().keys, (*term.Term).Name)
	return key.Kind < term.Set && key.Name() != otherLane && !slices.Contains(taken, key.Name())
}

// isRecordOfProcess reports whether a variable is always a record, which no other process changes.
func (x *explainer) isRecordOfProcess(name *term.Term) bool {
	isNoRecord := func(state *term.Term) bool {
		return state.At(name) == nil || state.At(name).Kind != term.Record
	}
	if slices.ContainsFunc(x.run.States, isNoRecord) {
		return false
	}
	changesIn := func(test func(before, s *Step) bool) bool {
		return x.someStep(func(before, s *Step) bool {
			return before.state.At(name).Text != s.state.At(name).Text && test(before, s)
		})
	}
	if changesIn(func(before, s *Step) bool { return x.actorOfFurtherKind(before, s) != nil }) {
		return false
	}
	outside := x.processes
	outside.functions = lists.Filter(outside.functions, func(path []*term.Term) bool {
		return path[0].Text != name.Text
	})
	switch len(outside.functions) {
	case len(x.processes.functions):
		return !changesIn(x.processes.takes)
	case 0: // The record holds the whole system.
		return false
	}
	// A coordinator has an entry for each participant, so its step Ask(p) seems to be one of p.
	return changesIn(func(before, s *Step) bool { return x.laneOf(before, s) == "" }) &&
		!changesIn(func(before, s *Step) bool { return outside.onlyChanged(before, s) != nil })
}

func (x *explainer) someStep(test func(before, s *Step) bool) bool {
	for i, s := range x.withLoop()[1:] {
		if test(x.Steps[i], s) {
			return true
		}
	}
	return false
}

func (p processes) hasFunction(path []*term.Term) bool {
	return slices.ContainsFunc(p.functions, func(f []*term.Term) bool { return isSamePath(f, path) })
}

func isSamePath(a, b []*term.Term) bool {
	return slices.EqualFunc(a, b, func(x, y *term.Term) bool { return x.Text == y.Text })
}

// areRecords reports whether each process is a variable.
func (p processes) areRecords() bool { return p.hasFunction(nil) }

// takes reports whether a step clearly belongs to one of the processes.
func (p processes) takes(before, s *Step) bool {
	return p.has(s.self) || len(s.Args) > 0 && p.has(s.Args[0]) ||
		len(p.changedBy(before.state, s.state, replaces)) == 1
}

// onlyChanged returns the process whose entries a step changes, or nil unless there is just one.
func (p processes) onlyChanged(before, s *Step) *term.Term {
	if changed := p.changedBy(before.state, s.state, adds); len(changed) == 1 {
		return changed[0]
	}
	return nil
}

// actor returns the process that a step both names and changes, or nil.
func (p processes) actor(before, s *Step) *term.Term {
	changed := p.onlyChanged(before, s)
	if p.areRecords() || p.subject(s).String() == changed.String() {
		return changed
	}
	return nil
}

// actorOfFurtherKind returns nil for a step that belongs to the main kind, or to no process.
// Write(w, d) may change both a writer and a disk. Its first argument then decides.
func (x *explainer) actorOfFurtherKind(before, s *Step) *term.Term {
	isTaken := x.processes.takes(before, s)
	for _, kind := range x.kinds {
		if len(s.Args) > 0 && kind.has(s.Args[0]) && (!isTaken || kind.actor(before, s) != nil) {
			return s.Args[0]
		}
	}
	for _, kind := range x.kinds {
		if actor := kind.actor(before, s); actor != nil && (!isTaken || kind.areRecords()) {
			return actor
		}
	}
	return nil
}
