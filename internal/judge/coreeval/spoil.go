package coreeval

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// A correct server never asks whether a backup may append while it installs a checkpoint. If the Go
// model lacked that guard, no recorded step would show it. So this file alters a step that both
// judges allow, in its choices or in the state of its replica. Usually one guard then fails, and
// both judges must notice.

// spoiler offers altered steps in the present state of a trial.
type spoiler struct {
	*trial

	random *rand.Rand
}

func newSpoiler(t *trial, seed uint64) spoiler {
	return spoiler{t, rand.New(rand.NewPCG(seed, 0))} //nolint:forbidigo // The run determines it.
}

func oneOf[T any](p spoiler, options ...T) T { return options[p.random.IntN(len(options))] }

// offer alters a step, and returns an error if the judges then answer differently.
func (p spoiler) offer(step core.Step) error {
	s, from := p.model.Clone(), p.text
	if p.random.IntN(3) == 0 {
		p.alterState(&s.Replicas[step.Replica])
		from = updated(from, p.stateAfter(s, &step, from))
	} else {
		for range oneOf(p, 1, 1, 2, 4) {
			p.alterStep(&step)
		}
	}
	// The text has no choice here, and the model only checks the server's own account.
	step.Abstention, step.Sealed = true, false
	if step.Kind == core.Commit {
		step.Quorum = s.Supporters(step.Replica)
	}

	outcomes := p.outcomes(s, from, &step)
	refusal := s.Apply(&step)
	switch {
	case refusal != "" && len(outcomes) > 0:
		return fmt.Errorf("%w: the text enables the altered step %+v, and the model says: %s",
			ErrDiffers, step, refusal)
	case refusal != "":
		p.Refused++
		return nil
	}
	next := p.stateAfter(s, &step, from)
	if indexOf(outcomes, next) >= 0 || len(outcomes) == 0 && agrees(from, next) {
		return nil
	}
	return fmt.Errorf("%w; the altered step is %+v", p.refusal(&step, outcomes, next), step)
}

// alterState changes one field that guards read. The state need not be reachable.
func (p spoiler) alterState(r *core.Replica) {
	oneOf(p,
		func() { r.Status = oneOf(p, "", core.Blank, core.ViewChange, core.Recovering) },
		func() { r.Pending = core.Pending{Kind: core.EnterViewChange, View: r.View + 1} },
		func() { r.Fetching = p.entry() },
		func() { r.Installing = p.entry() },
		func() { r.Wiped = !r.Wiped },
		func() { r.Untrusted = !r.Untrusted },
		func() { r.Voted = !r.Voted },
		func() { r.Abstained = p.anyView() },
		func() { r.LogView = oneOf(p, 0, r.View) },
		func() { r.Base = min(p.near(r.Base), r.Log.Len()) },
		func() { r.Stored = p.toggled(r.Stored) },
		func() { r.Faults = 0 },
		func() { r.Exposed = nil },
		func() { r.Answers = nil },
		func() { r.Confirmations = nil },
	)()
}

// alterStep changes the action, the replica or one choice.
func (p spoiler) alterStep(step *core.Step) {
	if step.Kind == core.Restart {
		step.Report = new(*step.Report)
		p.alterReport(step.Report)
		return
	}
	needsNoReport := func(k core.Kind) bool { return k != core.Restart }
	oneOf(p,
		func() { step.Kind = oneOf(p, lists.Filter(core.Kinds(), needsNoReport)...) },
		func() { step.Replica = p.anyReplica() },
		func() { step.Peer = p.anyReplica() },
		func() { step.View = p.anyView() },
		func() { step.Entry = p.entry() },
		func() { step.Base = p.near(step.Base) },
		func() { step.Commit = p.near(step.Commit) },
		func() { step.Quorum ^= core.Only(p.anyReplica()) },
	)()
	step.Reads, step.Fault = p.random.IntN(3), 1<<p.random.IntN(len(faultNames))
	step.Named = oneOf(p, nil, p.toggled(step.Named))
}

func (p spoiler) alterReport(b *core.Report) {
	oneOf(p,
		func() { b.View = p.anyView() },
		func() { b.LogView = p.anyView() },
		func() { b.Log = p.entry() },
		func() { b.Base = p.near(b.Base) },
		func() { b.Checkpoint = p.entry() },
		func() {
			b.Checkpoint = b.Log.Prefix(p.near(b.Checkpoint.Len()))
			b.Base, b.Stored = b.Checkpoint.Len(), b.Stored.Above(b.Checkpoint.Len())
		},
		func() { b.Stored = p.toggled(b.Stored) },
		func() { b.Faulty = p.toggled(b.Faulty) },
		func() { b.Doubtful = oneOf(p, nil, b.Log.Above(b.Base)) },
		func() { b.Detached = p.toggled(b.Detached) },
		func() { b.Untrusted = !b.Untrusted },
		func() { b.Wiped = !b.Wiped },
	)()
}

func (p spoiler) anyReplica() int { return p.random.IntN(core.ReplicasMax) }

func (p spoiler) anyView() core.View { return oneOf(p, p.views...) }

// near returns an op that is at most two away from another.
func (p spoiler) near(op core.Op) core.Op { return max(op+p.random.Uint64N(5), 2) - 2 }

// entry returns one of the last prepares of some view, or the empty log.
func (p spoiler) entry() *core.Entry {
	tip := oneOf(p, p.model.Views...).Tip
	return tip.Prefix(tip.Len() - min(tip.Len(), p.random.Uint64N(4)))
}

// toggled returns a set with one entry more or less.
func (p spoiler) toggled(set core.Set) core.Set {
	e := p.entry()
	if e == nil || set.Has(e) {
		return set.Where(func(other *core.Entry) bool { return other != e })
	}
	return core.SetOf(append(slices.Clone(set), e))
}
