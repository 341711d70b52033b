package conform

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/vsr"
	"github.com/viewstamp/viewstamp/traces"
)

// A write can reach the disk just before a crash, so that the trace has no event for it. This file
// infers such unseen steps from the state that the replica shows after its restart. An explanation
// is a model state that fits the trace so far. An op is hollow if the replica has its header but
// not its body.

// unseen returns the states that a replica's disk may have had at a crash, given that a write can
// complete before its event is recorded. A change of view or log starts only when no other write is
// in progress. So a crash hides either writes of prepares and bodies, or one such change. The
// install of a checkpoint does not wait for prepares, so a crash can hide both an install and
// prepares.
func (c *checker) unseen(x explanation, e traces.Event) []explanation {
	installed := c.installedUnseen(x, e)
	if len(installed) > 0 {
		installed = append(installed, c.unseenWrites(installed[0], e)...)
	}
	return slices.Concat(c.unseenChanges(x, e), installed, c.raisedUnseen(x, e), c.unseenWrites(x, e))
}

// changes are the actions that change view or log.
var changes = []vsr.ActionKind{
	vsr.ActionStartViewChange, vsr.ActionReceiveStartViewChange, vsr.ActionBecomePrimary,
	vsr.ActionReceiveStartView, vsr.ActionRecover,
}

// unseenChanges returns the states after one unrecorded change of view or log that leads to the
// view which the restart shows.
func (c *checker) unseenChanges(x explanation, e traces.Event) []explanation {
	var out []explanation
	for _, kind := range changes {
		vsr.Step(c.config, x.state, kind, e.Replica, func(_ vsr.Action, s vsr.State) {
			if uint32(s.View(e.Replica)) == e.After.View {
				// The adopted log may use bodies that the replica had fetched earlier for a merged log.
				next := x.at(s).recall(s.Log(e.Replica), e)
				if c.compact {
					next.adopted[e.Replica] = max(next.adopted[e.Replica], c.raise(holeOf(e.After)))
				}
				out = append(out, next)
			}
		})
	}
	return out
}

// unseenMax bounds the prepares that one crash may hide. It is far more than a primary has in
// flight, and small enough that a trace with an absurd head is rejected quickly.
const unseenMax = 1024

// unseenWrites returns the states that unrecorded writes may have produced, or nil if they explain
// nothing. It extends the log up to the head that the restart shows. A body of the log was stored
// if and only if its op is not hollow after the restart. The event says nothing about bodies
// outside the replica's log; checker.forgotten handles those.
func (c *checker) unseenWrites(x explanation, e traces.Event) []explanation {
	head := uint64(x.state.Log(e.Replica).Head())
	if e.After.OpHead < head || e.After.OpHead-head > unseenMax {
		return nil // No write shortens a log, and no crash hides that many writes.
	}
	appended := false
	for next := c.unseenAppend(x, e); next != nil; next = c.unseenAppend(*next, e) {
		x, appended = *next, true
	}
	bodies := x.storedUnseen(e)
	if !appended && len(bodies) == 0 {
		return nil
	}
	x.state = x.state.WithBodies(e.Replica, bodies)
	// The model has stored the body of each appended op. If the trace has checkpoints (c.compact),
	// remove the bodies of the appended ops that the restart shows as hollow.
	if log := x.state.Log(e.Replica); c.compact && uint64(log.Head()) > head {
		lost := lists.Filter(log[head:], func(entry vsr.Entry) bool {
			return slices.Contains(e.After.Hollow, uint64(entry.Op))
		})
		x.state = x.state.WithoutBodies(e.Replica, lost)
	}
	return []explanation{x}
}

// unseenAppend extends the log by the one op that may come next, or returns nil.
func (c *checker) unseenAppend(x explanation, e traces.Event) *explanation {
	var next *explanation
	if uint64(x.state.Log(e.Replica).Head()) < e.After.OpHead {
		take := func(_ vsr.Action, s vsr.State) { next = x.at(s) }
		own := vsr.ActionClientRequest
		if c.config.EarlyPrepare {
			own = vsr.ActionPrimaryStore
		}
		vsr.Step(c.config, x.state, own, e.Replica, take)
		vsr.Step(c.config, x.state, vsr.ActionReceivePrepare, e.Replica, take)
	}
	return next
}

// storedUnseen returns the entries of the log whose bodies are stored according to the event, but
// not according to the model.
func (x explanation) storedUnseen(e traces.Event) []vsr.Entry {
	held := x.state.Bodies(e.Replica)
	return lists.Filter(x.state.Log(e.Replica), func(entry vsr.Entry) bool {
		return !held.Has(entry) && !slices.Contains(e.After.Hollow, uint64(entry.Op))
	})
}

// forgotten handles the bodies about which the restart event of replica r says nothing. It adds
// them to x.perhaps, the bodies that the replica may have stored unseen. For a primary-elect, those
// are the missing bodies of its merged log, the log that it has chosen from the votes but not yet
// adopted. For any other replica, they are the missing bodies in a hole, a range of the log whose
// headers it may lack (hole.go).
func (c *checker) forgotten(x explanation, r int) explanation {
	log := x.state.Log(r)
	log = log[:min(c.lower(x.adopted[r]), log.Head())]
	if m := x.state.Merged(r); m != nil {
		log = m.Log
	}
	lacking := lists.Filter(log, func(entry vsr.Entry) bool { return !x.state.Bodies(r).Has(entry) })
	x.perhaps[r] = lists.Unique(slices.Concat(x.perhaps[r], lacking))
	return x
}

// electedUnseen handles a restart which shows that a primary-elect had adopted its merged log just
// before the crash. That log may need bodies that the replica stored unseen before an earlier
// crash, so electedUnseen resolves those. For any other restart, it returns x.
func (x explanation) electedUnseen(e traces.Event) explanation {
	merged := x.state.Merged(e.Replica)
	if merged == nil || e.After.LogView != uint32(x.state.View(e.Replica)) {
		return x
	}
	return x.recall(merged.Log, e)
}

// recall decides which bodies of x.perhaps were really stored, from an event that lists the hollow
// ops of the given log. An entry that is not hollow in the event becomes stored. A hollow entry was
// not stored, and leaves x.perhaps. Two kinds of entry stay undecided in x.perhaps: those that are
// not in the log, and the hollow entries in a hole, where a stored op appears hollow too.
func (x explanation) recall(log vsr.Log, e traces.Event) explanation {
	r := e.Replica
	var stored, undecided []vsr.Entry
	for _, entry := range x.perhaps[r] {
		switch at, ok := log.At(entry.Op); {
		case !ok || at != entry:
			undecided = append(undecided, entry)
		case !slices.Contains(e.After.Hollow, uint64(entry.Op)):
			stored = append(stored, entry)
		case entry.Op <= x.hole[r]:
			undecided = append(undecided, entry)
		}
	}
	x.perhaps[r] = undecided
	x.state = x.state.WithBodies(r, stored)
	return x
}
