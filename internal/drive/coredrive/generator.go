package coredrive

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/viewstamp/viewstamp/internal/check/coresearch"
	"github.com/viewstamp/viewstamp/model/core"
)

// This file chooses the steps of one walk. A uniform choice would change views and crash so often
// that nothing is ever committed, so each action has a weight.

// weights says how likely each enabled action is. The hosts take the others by themselves.
var weights = [...]float64{
	core.Request: 6, core.BeginAppend: 6, core.StoreAppend: 8, core.Commit: 8, core.LearnCommit: 4,
	core.Execute: 4, core.BeginFill: 4, core.StoreFill: 6, core.RepairHeaders: 4,
	core.ReceiveRead: 0.5, core.ConfirmReads: 2, core.AnswerRead: 4,
	core.BeginViewChange: 0.3, core.EnterViewChange: 10, core.SendVote: 10, core.Abstain: 4,
	core.Merge: 10, core.BeginLead: 10, core.Lead: 10, core.AdoptMerged: 6, core.BeginAdopt: 6,
	core.Adopt: 8, core.TakeCheckpoint: 4, core.StartTransfer: 4, core.BeginInstall: 4,
	core.Install: 4, core.Restart: 0.3, core.ReceiveProbe: 6, core.ConfirmToWiped: 6,
	core.LoseBody: 0.05, core.Wipe: 0.03,
}

// The bounds of a walk. The reports that Core allows a boot double with each op.
const (
	requestsMax = 4
	viewsMax    = 5
	faultsMax   = 3
	bootsMax    = 4
	// lagSteps is how long a replica lags on average, which is about one view change.
	lagSteps = 12
)

// faultsOfBoots has the fault of a boot. The repetitions are weights.
var faultsOfBoots = []core.Faults{
	0, 0, 0, core.FaultLog, core.FaultLog, core.FaultCache, core.FaultSnapshot,
}

// generator chooses the steps of one walk.
type generator struct {
	// random makes all choices.
	random *rand.Rand
	// bounds lists the choices of each action.
	bounds coresearch.Config
	// bias makes some actions of some replicas rare in this walk, and others frequent.
	bias [len(weights)][walkReplicas]float64
	// requests counts the requests so far.
	requests int
	// perView bounds the requests of one view, so that later views get some too.
	perView int
	// faults counts the faults so far.
	faults int
	// victims are the replicas that they have struck.
	victims core.Replicas
	// damaged is set after a fault other than the loss of a page cache.
	damaged bool
	// boots is how many boots the walk has left.
	boots int
	// laggard takes few steps for a while, so that its log can diverge. It may be no replica.
	laggard int
	// refused are the choices that the hosts have not made when they were asked.
	refused map[Choice]bool
}

// newGenerator returns a generator that continues a run.
func newGenerator(run *Run, random *rand.Rand) *generator {
	g := &generator{random: random, refused: map[Choice]bool{}, bounds: coresearch.Config{
		N: walkReplicas, Checkpoints: run.Checkpoints, MaxView: viewsMax, MaxRequest: requestsMax,
		MaxRead: 1, MaxRestart: 1, MaxFault: 1, MaxVictim: 1, Faults: []string{"disk"},
	}}
	for kind := range g.bias {
		for id := range walkReplicas {
			g.bias[kind][id] = weights[kind] * pick(random, []float64{0.1, 1, 1, 3})
		}
	}
	for i := range run.Steps {
		g.count(&run.Steps[i])
	}
	g.boots, g.laggard = 1+random.IntN(bootsMax), random.IntN(walkReplicas+1)
	g.perView = pick(random, []int{1, 1, 2, requestsMax})
	return g
}

func pick[T any](random *rand.Rand, all []T) T { return all[random.IntN(len(all))] }

func (g *generator) count(s *Step) {
	switch s.Kind { //nolint:exhaustive // No bound counts the others.
	case core.Request:
		g.requests++
	case core.Restart:
		g.boots--
	case core.Abstain, core.ConfirmReads, core.ReceiveRead: // Core lets a replica repeat these.
		g.bias[s.Kind][s.Replica] /= 10
	}
	damages := s.Crash.damages() || s.Kind == core.Wipe || s.Kind == core.LoseBody
	if damages || s.Crash.Power != KeepsPower {
		g.faults++
		g.victims |= core.Only(s.Replica)
		g.damaged = g.damaged || damages
	}
}

// mayStrike keeps the assumption of Core that a quorum loses nothing but page caches.
func (g *generator) mayStrike(id int, fault core.Faults) bool {
	isOnlyVictim := g.victims&^core.Only(id) == 0
	return g.faults < faultsMax && (isOnlyVictim || fault == core.FaultCache && !g.damaged)
}

// next chooses one of the steps that Core enables in a state. It reports false if there is none.
func (g *generator) next(s *core.State) (Step, bool) {
	if g.random.IntN(lagSteps) == 0 {
		g.laggard = g.random.IntN(walkReplicas + 1)
	}
	enabled := g.enabled(s, 0)
	for _, a := range g.race(s) {
		if step, found := g.stepOf(s, a, enabled); found {
			g.count(&step)
			return step, true
		}
	}
	return Step{}, false
}

// race returns all actions in a random order, in which one with twice the weight of another comes
// before it twice as often. That saves finding out for each action whether it is enabled.
func (g *generator) race(s *core.State) (order []coresearch.Action) {
	var times [len(weights)][walkReplicas]float64
	for kind, weight := range weights {
		for id := 0; id < walkReplicas && weight > 0; id++ {
			a := coresearch.Action{Kind: core.Kind(kind), Replica: id}
			bias, r := g.bias[kind][id], &s.Replicas[id]
			switch isLeft := s.In(r.View+1).Left != 0; {
			case a.Kind == core.BeginViewChange && isLeft, a.Kind == core.Restart && r.Status == core.Blank:
				bias *= 20 // Join a view change that has begun, and boot from a new disk.
			case a.Kind == core.BeginViewChange && r.Status == core.ViewChange:
				bias /= 10
			}
			if id == g.laggard {
				bias /= 100
			}
			order, times[kind][id] = append(order, a), g.random.ExpFloat64()/bias
		}
	}
	slices.SortFunc(order, func(a, b coresearch.Action) int {
		return cmp.Compare(times[a.Kind][a.Replica], times[b.Kind][b.Replica])
	})
	return order
}

// isWithinBounds reports whether the bounds of the walk allow an action.
func (g *generator) isWithinBounds(a coresearch.Action, r *core.Replica) bool {
	switch a.Kind { //nolint:exhaustive // No bound counts the others.
	case core.Request:
		length, most := r.Tip.Len(), core.Op(g.perView)
		return g.requests < requestsMax && (length < most || r.Tip.Prefix(length+1-most).View != r.View)
	case core.Wipe, core.LoseBody:
		return g.boots > 0 && g.mayStrike(a.Replica, core.FaultLog)
	case core.Restart:
		return g.boots > 0 || r.Status == core.Blank
	}
	return true
}

// faultOf draws the fault that comes with an action, or 0.
func (g *generator) faultOf(a coresearch.Action, r *core.Replica) core.Faults {
	if a.Kind == core.LoseBody {
		return core.FaultLog
	}
	if a.Kind != core.Restart || r.Status == core.Blank {
		return 0
	}
	fault := pick(g.random, faultsOfBoots)
	if fault == core.FaultSnapshot && r.Checkpoint == 0 || !g.mayStrike(a.Replica, fault) {
		return 0
	}
	return fault
}

// stepOf chooses one of the enabled steps of an action. It reports false if there is none.
func (g *generator) stepOf(s *core.State, a coresearch.Action, enabled lister) (Step, bool) {
	r := &s.Replicas[a.Replica]
	if !g.isWithinBounds(a, r) {
		return Step{}, false
	}
	fault := g.faultOf(a, r)
	if fault != 0 {
		struck := s.Clone()
		struck.Config = new(*s.Config)
		struck.Exact = false // The driver names the bodies once it has destroyed them.
		struck.Apply(&core.Step{Kind: core.Damage, Replica: a.Replica, Fault: fault})
		enabled = g.enabled(struck, fault)
	}
	n := numbering{s.Config}
	steps := slices.DeleteFunc(enabled(a), func(t core.Step) bool {
		return g.refused[n.taken(&t).Choice]
	})
	if len(steps) == 0 {
		return Step{}, false
	}
	chosen := pick(g.random, steps)
	step := Step{Choice: n.taken(&chosen).Choice}
	if a.Kind == core.Restart {
		step.Crash = pick(g.random, n.crashes(r, chosen.Report, fault))
	}
	return step, true
}

// lister returns the enabled steps of an action.
type lister = func(coresearch.Action) []core.Step

func (g *generator) enabled(s *core.State, fault core.Faults) lister {
	return g.bounds.Enabled(s, func(t *core.Step) bool {
		return t.Report == nil || isPlausible(&s.Replicas[t.Replica], t.Report, fault)
	})
}

// isPlausible reports whether a WAL can give a report. Core allows more: a boot may forget a body
// outside its log, or distrust its log, for no reason.
func isPlausible(r *core.Replica, b *core.Report, fault core.Faults) bool {
	lost := r.Stored.Above(b.Checkpoint.Len()).Where(func(e *core.Entry) bool {
		return !b.Stored.Has(e)
	})
	isInvented := func(e *core.Entry) bool { return !r.Stored.Has(e) && !isInFlight(r, e) }
	losesLog := b.LogView == r.LogView && !b.Log.Has(r.Log)
	switch {
	case slices.ContainsFunc(b.Stored, isInvented), b.View < r.View:
		return false
	case fault == 0 || fault == core.FaultSnapshot:
		return len(lost) == 0 && !losesLog && b.LogView >= r.LogView &&
			(b.Untrusted == r.Untrusted || b.LogView > r.LogView)
	case losesLog:
		return lost.Has(r.Log.Prefix(b.Log.Len() + 1))
	}
	return len(lost) <= 1
}
