package coredrive

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/model/core"
)

// Suppose that the next step of a run is Merge(1) with the votes of replicas 1 and 2. The search
// gives each replica every message, timer and completion in turn. It keeps an input if that causes
// only minor steps, and discards it otherwise. Here it keeps the delivery of replica 2's vote, and
// a tick then causes the merge. The search finally removes each input that was not needed.

// roundsMax bounds how often the search offers all inputs for one step. A seal takes four rounds.
const roundsMax = 7

// goal is a step that the cores are to take.
type goal struct {
	*core.Step

	// label is its label.
	label label
}

// drive returns the world in which the cores have taken a step, and the inputs that they needed.
func (d *driver) drive(w world, g goal) (_ world, inputs []input, ok bool) {
	if i := slices.Index(w.ahead, g.label); i >= 0 {
		w.ahead = slices.Delete(slices.Clone(w.ahead), i, i+1)
		return w, nil, true
	}
	if g.Kind == core.LearnCommit && w.core.Replicas[g.Replica].CommitMax >= g.Commit {
		return w, nil, true // The commit number has come with a log.
	}
	causes := d.causesOf(w, g)
	for _, what := range causes {
		inputs = []input{{g.Replica, what}}
		if known, tried := w.replicas[g.Replica].effects[what]; tried && !g.isIn(known) {
			continue
		}
		if next, ok := d.replay(w, inputs, g); ok {
			return next, inputs, true
		}
	}
	if causes != nil && g.Kind != core.BeginViewChange { // An announcement causes that too.
		return w, nil, false
	}
	// An announcement of an earlier boot would restart a seal at each delivery, so it comes last.
	inputs = d.saturate(w, g, false)
	if inputs == nil && slices.ContainsFunc(w.network, w.isStaleAnnouncement) {
		inputs = d.saturate(w, g, true)
	}
	for i := len(inputs) - 2; i >= 0; i-- {
		shorter := slices.Delete(slices.Clone(inputs), i, i+1)
		if _, ok := d.replay(w, shorter, g); ok {
			inputs = shorter
		}
	}
	next, ok := d.replay(w, inputs, g)
	return next, inputs, ok
}

func (g goal) isIn(e effect) bool { return slices.Contains(e.steps, g.label) }

func (e effect) isMinor() bool {
	return !slices.ContainsFunc(e.steps, func(l label) bool { return !l.isMinor() })
}

// causesOf returns the ways in which a client, a host or a fault causes a step. It returns nil for
// a step that follows from messages and timers.
func (d *driver) causesOf(w world, g goal) []cause {
	switch g.Kind { //nolint:exhaustive // The search finds the others.
	case core.Request:
		return []cause{request{client: uint64(d.tries + 1), change: g.label.view}}
	case core.ReceiveRead:
		return []cause{read(d.tries + 1)}
	case core.BeginViewChange:
		return []cause{leaveView}
	case core.DropAppends, core.RefuseFill:
		return []cause{refuseWrites}
	case core.TakeCheckpoint:
		return []cause{checkpoint}
	case core.Wipe:
		return []cause{wipe}
	case core.Damage:
		return []cause{fault(g.Fault)}
	case core.LoseBody:
		return []cause{rot(g.Entry.Op)}
	case core.Restart:
		return w.boots(g.Replica)
	}
	return nil
}

// boots returns each boot that the faults of a replica allow.
func (w *world) boots(r int) (all []cause) {
	faults := w.core.Replicas[r].Faults
	for landed := range w.cluster.Writes(r) + 1 {
		all = append(all, boot{landed: landed})
		if faults&core.FaultCache != 0 && w.core.Replicated {
			all = append(all, boot{landed: landed, losesPower: true})
		}
		for way := 0; faults&core.FaultLog != 0 && w.cluster.Fork(r, nil).Damage(r, way); way++ {
			all = append(all, boot{landed: landed, damage: way + 1})
		}
	}
	return all
}

// saturate gives every input that causes only minor steps, until one causes the goal. It returns
// those inputs, or nil.
func (d *driver) saturate(w world, g goal, stale bool) (inputs []input) {
	wanted := g.wants(w, stale)
	for _, in := range w.inputsOf(g.Replica, wanted) {
		if known, tried := w.replicas[g.Replica].effects[in.what]; tried && !g.isIn(known) {
			continue
		}
		if _, did := d.try(w, in); g.isIn(did) {
			return []input{in}
		}
	}
	for range roundsMax {
		before, replicas := len(inputs), w.cluster.Replicas()
		for i := range replicas {
			for _, in := range w.inputsOf((g.Replica+i)%replicas, wanted) {
				known, tried := w.replicas[in.replica].effects[in.what]
				if tried && !g.isIn(known) && (!known.changes || !known.isMinor()) {
					continue
				}
				switch next, did := d.try(w, in); {
				case d.rejection != "":
					return nil
				case g.isIn(did):
					return append(inputs, in)
				case did.changes && did.isMinor():
					w, inputs = next, append(inputs, in)
				}
			}
		}
		if len(inputs) == before {
			break
		}
	}
	return nil
}

// wants returns the test for the packets that may arrive on the way to the goal. A vote or an
// acknowledgement would decide a later step, so it arrives only for the step that counts it.
func (g goal) wants(w world, stale bool) func(*packet) bool {
	return func(p *packet) bool {
		switch p.Message.Command() { //nolint:exhaustive // The others decide no step of a run.
		case wire.CommandDoViewChange:
			return g.Kind == core.Merge && p.To == g.Replica && g.Quorum.Has(p.From)
		case wire.CommandPrepareOK:
			return g.Kind == core.Commit && p.To == g.Replica
		}
		return stale || !w.isStaleAnnouncement(p)
	}
}

func (w *world) isStaleAnnouncement(p *packet) bool {
	return p.Message.Command() == wire.CommandStartViewChange && p.boot != w.replicas[p.From].boots
}

// inputsOf returns what the network, the disk and the timers can do to a replica. The newest
// packets come first.
func (w *world) inputsOf(r int, wanted func(*packet) bool) (all []input) {
	if !w.cluster.Up(r) {
		return nil
	}
	for _, p := range slices.Backward(w.network) {
		if p.To == r && wanted(p) {
			all = append(all, input{r, p})
		}
	}
	all = append(all, input{r, finishWrite}, input{r, finishRead}, input{r, finishExecute})
	for t := vsr.TimerNone; t <= vsr.TimerTransfer; t++ {
		all = append(all, input{r, timer{Timer: t}})
	}
	// After so many attempts every peer has been asked, and the replica abandons its transfer.
	all = append(all, input{r, timer{Timer: vsr.TimerTransfer, Attempts: 2*w.cluster.Replicas() + 1}})
	for attempts := 1; attempts < w.cluster.Replicas(); attempts++ { // Each asks another peer.
		all = append(all, input{r, timer{Timer: vsr.TimerRepair, Attempts: attempts}})
	}
	return all
}

// replay gives some inputs. It reports whether they cause the goal, and before it only minor steps.
func (d *driver) replay(w world, inputs []input, g goal) (world, bool) {
	var steps []label
	for i, in := range inputs {
		if p, is := in.what.(*packet); is && !w.has(p) {
			return w, false // An input that was removed had caused it.
		}
		next, did := d.try(w, in)
		if i < len(inputs)-1 && !did.isMinor() {
			return w, false
		}
		w, steps = next, append(steps, did.steps...)
	}
	at := slices.Index(steps, g.label)
	if at < 0 {
		return w, false
	}
	w.ahead = slices.Concat(w.ahead, steps[:at], steps[at+1:])
	return w, true
}

// runOn gives every input for a few rounds, so that the judge also sees what follows a run.
func (d *driver) runOn(w world) {
	const rounds = 3
	for range rounds {
		for r := range w.cluster.Replicas() {
			for _, in := range w.inputsOf(r, func(*packet) bool { return true }) {
				if d.rejection != "" {
					return
				}
				if next, did := d.try(w, in); did.changes || did.steps != nil {
					w = next
				}
			}
		}
	}
}
