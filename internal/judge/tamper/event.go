package tamper

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// Mutation is a trace with one thing made wrong.
type Mutation struct {
	Trace *traces.Trace
	// First and Last are the lines, both included, at one of which the trace must be
	// rejected; equal if there is no doubt.
	First, Last int
	What        string
}

// Mutator makes one kind of mutation at an event, by its index. It returns false where
// the result may be a valid trace, so that nothing can be said.
type Mutator func(t *traces.Trace, at int, random *rand.Rand) (Mutation, bool)

// Kinds are the kinds of mutation of a recorded trace.
var Kinds = []struct {
	Name   string
	Mutate Mutator
}{
	{"field", ChangeField}, {"argument", ChangeArgument}, {"drop", DropEvent}, {"swap", SwapEvents},
}

// Rejected returns nothing if the model rejects a mutation at the right line, else what
// it did.
func Rejected(m Mutation) string {
	report, err := conform.Trace(m.Trace)
	switch {
	case err != nil:
		return err.Error()
	case report.Mismatch == nil:
		return "accepted, expected a rejection"
	case report.Mismatch.Line < m.First || report.Mismatch.Line > m.Last:
		return fmt.Sprintf("rejected at line %d, expected %d to %d",
			report.Mismatch.Line, m.First, m.Last)
	}
	return ""
}

// FieldCount is the number of fields that [ChangeField] chooses from.
func FieldCount() int { return len(fields) }

// fields are the changes that mutate a state into another one. What a trace may leave
// open (stop, in_doubt, incarnation) is not among them.
var fields = []struct {
	name   string
	change func(s *traces.ReplicaState)
}{
	{"status", func(s *traces.ReplicaState) {
		if s.Status == traces.StatusNormal {
			s.Status = traces.StatusViewChange
		} else {
			s.Status = traces.StatusNormal
		}
	}},
	{"view", func(s *traces.ReplicaState) { s.View++ }},
	{"log_view", func(s *traces.ReplicaState) { s.LogView++ }},
	{"view_durable", func(s *traces.ReplicaState) { s.ViewDurable++ }},
	{"log_view_durable", func(s *traces.ReplicaState) { s.LogViewDurable++ }},
	{"op_head", func(s *traces.ReplicaState) { s.OpHead++ }},
	{"head_checksum", func(s *traces.ReplicaState) { s.HeadChecksum += "f" }},
	{"contiguous", func(s *traces.ReplicaState) { s.Contiguous++ }},
	{"hollow", func(s *traces.ReplicaState) {
		s.Hollow = append(slices.Clone(s.Hollow), s.OpHead+1)
	}},
	{"commit_min", func(s *traces.ReplicaState) { s.CommitMin++ }},
	{"commit_max", func(s *traces.ReplicaState) { s.CommitMax++ }},
	{"pipeline", func(s *traces.ReplicaState) {
		if len(s.Pipeline) == 0 {
			s.Pipeline = []uint64{1, s.OpHead + 1}
		} else {
			s.Pipeline = nil
		}
	}},
}

// ChangeField changes one field of the state after an event. The model then has
// another state there, whatever came before: the trace must be rejected at that line.
func ChangeField(t *traces.Trace, at int, random *rand.Rand) (Mutation, bool) {
	field := fields[random.IntN(len(fields))]
	if field.name == "head_checksum" && t.Events[at].After.OpHead == 0 {
		return Mutation{}, false // An empty log has no head whose name could be wrong.
	}
	change := func(e *traces.Event) { field.change(&e.After) }
	return ChangeEvent(t, at, Change{What: field.name + " changed", Change: change}), true
}

// DropEvent leaves an event out and numbers the rest anew. The next event of its
// replica must then be rejected at the latest, if it is one that cannot have made up
// for what the dropped one did.
func DropEvent(t *traces.Trace, at int, _ *rand.Rand) (Mutation, bool) {
	e := t.Events[at]
	before, known := stateBefore(t.Events, at)
	next := nextOf(t.Events, at)
	if !known || next < 0 || !cannotMakeUp(before, e, t.Events[next]) {
		return Mutation{}, false
	}
	dropped := *t
	dropped.Events = slices.Delete(slices.Clone(t.Events), at, at+1)
	renumber(dropped.Events)
	return Mutation{
		&dropped, e.Line(), dropped.Events[next-1].Line(), e.Action + " dropped",
	}, true
}

// cannotMakeUp reports whether event next cannot lead from the state before dropped to
// its own: because it stutters, because its action never changes what dropped changed,
// or because both go on by exactly one.
func cannotMakeUp(before traces.ReplicaState, dropped, next traces.Event) bool {
	if dropped.Stutter {
		return false // It changed nothing.
	}
	if next.Stutter {
		return !before.Equal(next.After)
	}
	if counts[dropped.Action] != "" && counts[dropped.Action] == counts[next.Action] {
		return true
	}
	allowed, known := changes[next.Action]
	if !known {
		return false
	}
	return slices.ContainsFunc(traces.Diff(before, next.After), func(diff traces.FieldDiff) bool {
		return !slices.Contains(allowed, diff.Field)
	})
}

// counts names the field that an action raises by exactly one.
var counts = map[string]string{
	traces.ActionClientRequest: "op_head", traces.ActionPrimaryStore: "op_head",
	traces.ActionReceivePrepare: "op_head", traces.ActionWalkExecute: "commit_min",
}

// changes lists what actions can change of their replica's state, for those that
// cannot change everything.
var changes = map[string][]string{
	traces.ActionClientRequest: {
		"op_head", "head_checksum", "contiguous", "hollow", "pipeline", "stop",
	},
	traces.ActionPrimaryStore:   {"op_head", "head_checksum", "contiguous", "stop"},
	traces.ActionReceivePrepare: {"op_head", "head_checksum", "contiguous", "hollow", "stop"},
	traces.ActionPrimaryCommit:  {"commit_min", "commit_max", "pipeline", "stop"},
	traces.ActionReceiveCommit:  {"commit_max", "stop"},
	traces.ActionWalkExecute:    {"commit_min", "pipeline", "stop"},
	traces.ActionRepairPrepare:  {"contiguous", "hollow", "stop"},
	traces.ActionAnswerProbe:    {"stop"},
}

// SwapEvents swaps an event with its right neighbour. The trace must be rejected at one
// of the two lines if they are of one replica and change its state, or if the second
// is an effect of the first. Other neighbours may well have happened the other way
// round.
func SwapEvents(t *traces.Trace, at int, _ *rand.Rand) (Mutation, bool) {
	if at+1 >= len(t.Events) {
		return Mutation{}, false
	}
	first, second := t.Events[at], t.Events[at+1]
	if first.Replica == second.Replica {
		before, known := stateBefore(t.Events, at)
		same := before.Equal(first.After) && first.After.Equal(second.After)
		if !known || same || sameStep(first, second) {
			return Mutation{}, false
		}
	} else if !causes(first, second) {
		return Mutation{}, false
	}
	swapped := *t
	swapped.Events = slices.Clone(t.Events)
	swapped.Events[at], swapped.Events[at+1] = second, first
	renumber(swapped.Events)
	return Mutation{
		&swapped, first.Line(), second.Line(), first.Action + " swapped with " + second.Action,
	}, true
}

// sameStep reports whether two events are one step taken twice, such as a restart of
// what had just been restarted: only the incarnation tells them apart.
func sameStep(first, second traces.Event) bool {
	second.After.Incarnation = first.After.Incarnation
	return first.Action == second.Action && first.After.Equal(second.After)
}

// causes reports whether the second of two neighbours is certain to need the first: the
// message that it receives did not exist before.
func causes(first, second traces.Event) bool {
	sameView := first.After.View == second.After.View
	switch second.Action {
	case traces.ActionReceivePrepare:
		return first.Action == traces.ActionClientRequest && sameView &&
			first.Args.Checksum == second.Args.Checksum
	case traces.ActionReceiveCommit:
		return first.Action == traces.ActionPrimaryCommit && sameView &&
			first.Args.Op == second.Args.Commit
	case traces.ActionReceiveStartView:
		return first.Action == traces.ActionBecomePrimary && sameView
	}
	return false
}

// stateBefore is the state of an event's replica before it, false if no earlier event
// tells.
func stateBefore(events []traces.Event, at int) (traces.ReplicaState, bool) {
	for i := at - 1; i >= 0; i-- {
		if events[i].Replica == events[at].Replica {
			return events[i].After, true
		}
	}
	return traces.ReplicaState{}, false
}

// nextOf is the index of the next event of the same replica, -1 if there is none.
func nextOf(events []traces.Event, at int) int {
	for i := at + 1; i < len(events); i++ {
		if events[i].Replica == events[at].Replica {
			return i
		}
	}
	return -1
}

func renumber(events []traces.Event) {
	for i := range events {
		events[i].Step = i + 1
	}
}
