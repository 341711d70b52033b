package coresearch

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/model/vsr"
)

// These tests show that Core refines VSR once its further features are off: checkpoints, faults,
// reads and epochs by constants, and the rest by isBeyondVSR.
//
// The two modules keep their messages in different forms, so the tests use no refinement mapping.
// They track all states of VSR that fit the behaviour so far, and fail if none is left. A step of
// Core must be a stutter, or one visible step of VSR. Only a restart may be several, because a boot
// can find writes that had not completed.

// pair is a state of Core with the states of VSR that fit the way to it.
type pair struct {
	State
	// announced has the commit number of each view's primary.
	announced [10]op
	visible   visible
	// fits are the states of VSR, by their numbers in refinement.states, in ascending order.
	fits []int
	// path has the steps from the initial state.
	path string
}

// isBeyondVSR reports whether a step uses a freedom of Core that no constant takes away.
func (f *refinement) isBeyondVSR(p *pair, next *step) bool {
	r := &p.Replicas[next.Replica]
	switch next.Kind {
	case core.RefuseFill, core.DropAppends: // The WAL is never full.
		return true
	case core.BeginFill: // A repaired body comes from a replica that has stored it.
		return !slices.ContainsFunc(p.Replicas[:], func(peer core.Replica) bool {
			return peer.Stored.Has(next.Entry)
		})
	case core.EnterViewChange, core.Adopt, core.Lead: // It waits for all writes.
		return len(r.Filling) > 0
	case core.LearnCommit: // Only primaries send their commit numbers.
		return next.Commit > p.announced[r.View]
	case core.Merge: // A primary-elect merges once, as soon as it has a quorum.
		return r.Merged != nil || next.Quorum.Count() > f.abstract.Quorums().ViewChange
	case core.BeginAdopt:
		return !isOffered(p, next)
	case core.Restart:
		return !findsWholeWrites(r, next.Report)
	}
	return false
}

// isOffered reports whether a log is that of the StartView, or an answer to a probe that has only
// ops which the primary has stored.
func isOffered(p *pair, next *step) bool {
	view := p.In(next.View) // It has started.
	if next.Commit > p.announced[next.View] {
		return false
	}
	if p.Replicas[next.Replica].Status == core.Recovering {
		return next.Entry.Len() <= view.Acks[p.Primary(next.View)]
	}
	return next.Entry == view.Logs[0]
}

// findsWholeWrites reports whether a boot finds each stored body, each appended op with its body,
// and no body that the replica has given up.
func findsWholeWrites(r *core.Replica, b *core.Report) bool {
	appended := b.Log.Above(r.Log.Len())
	if b.LogView != r.LogView || !b.Log.Has(r.Log) {
		appended = nil // It finds a new log, whose write begins after all others.
	} else if !r.Tip.Has(b.Log) {
		return false
	}
	must := slices.Concat(r.Stored, appended)
	isLost := func(e *entry) bool { return !b.Stored.Has(e) }
	isGivenUp := func(e *entry) bool { return !slices.Contains(must, e) && !r.Filling.Has(e) }
	return !slices.ContainsFunc(must, isLost) && !slices.ContainsFunc(b.Stored, isGivenUp)
}

// visible is what both modules must agree on. It has a text for each replica, and then one with the
// numbers of requests and of committed ops.
type visible [vsr.NMax + 1]string

func visibleOfCore(s *State, n int) (v visible) {
	ids := func(entries core.Set) (all [][2]int) {
		for _, e := range entries {
			all = append(all, [2]int{int(e.Op), int(e.View)})
		}
		return all
	}
	for i, r := range s.Replicas[:n] {
		v[i] = fmt.Sprintln(r.Status, r.View, r.LogView, ids(r.Log.Above(0)), ids(r.Stored), r.CommitMin)
	}
	v[vsr.NMax] = fmt.Sprint(s.used.requests, s.used.restarts, s.Committed.Len())
	return v
}

func visibleOfVSR(s *vsr.State) (v visible) {
	ids := func(entries []vsr.Entry) (all [][2]int) {
		for _, e := range entries {
			all = append(all, [2]int{int(e.Op), int(e.View)})
		}
		return all
	}
	for r := range s.Replicas() {
		v[r] = fmt.Sprintln(s.Status(r), s.View(r), s.LogView(r), ids(s.Log(r)), ids(s.Bodies(r)),
			s.CommitMin(r))
	}
	v[vsr.NMax] = fmt.Sprint(s.Requests(), s.Restarts(), s.Acknowledged().Head())
	return v
}

// abstractState is a state of VSR. next is nil until its successors are needed.
type abstractState struct {
	state   vsr.State
	visible visible
	next    []int
}

// refinement compares the two modules within the same bounds.
type refinement struct {
	concrete Config
	abstract vsr.Config
	// states has each state of VSR that has been met, and numbers their places by their keys.
	states  []*abstractState
	numbers map[string]int
}

func newRefinement(c Config) *refinement {
	c.Founders = c.N
	return &refinement{concrete: c, numbers: map[string]int{}, abstract: vsr.Config{
		N: c.N, MaxRequest: c.MaxRequest, MaxView: c.MaxView, MaxCrash: c.MaxRestart,
		Drivers: vsr.Walk, EarlyPrepare: true,
	}}
}

func (f *refinement) number(s vsr.State) int {
	key := string(vsr.Canonical(nil, f.abstract, s))
	if _, met := f.numbers[key]; !met {
		f.numbers[key] = len(f.states)
		f.states = append(f.states, &abstractState{state: s, visible: visibleOfVSR(&s)})
	}
	return f.numbers[key]
}

func (f *refinement) successors(number int) []int {
	s := f.states[number]
	if s.next == nil {
		s.next = []int{}
		vsr.Next(&f.abstract, &s.state, func(_ vsr.Action, t vsr.State) {
			s.next = append(s.next, f.number(t))
		})
	}
	return s.next
}

// reach returns the states that show want, and that some states lead to by way of allowed states.
func (f *refinement) reach(from []int, want visible, allows func(*visible) bool) (found []int) {
	seen := map[int]bool{}
	for queue := slices.Clone(from); len(queue) > 0; queue = queue[1:] {
		number := queue[0]
		s := f.states[number]
		if seen[number] || s.visible != want && !allows(&s.visible) {
			continue
		}
		seen[number] = true
		if s.visible == want {
			found = append(found, number)
		}
		queue = append(queue, f.successors(number)...)
	}
	slices.Sort(found)
	return found
}

// initial returns the pair in which all replicas are created.
func (f *refinement) initial() *pair {
	p := &pair{State: Model(f.concrete).Init()[0]}
	for replica := range f.concrete.N {
		p.Apply(&step{Kind: core.Create, Replica: replica})
	}
	first := []int{f.number(vsr.Init(f.abstract))}
	p.visible = visibleOfCore(&p.State, f.concrete.N)
	p.fits = f.reach(first, p.visible, func(*visible) bool { return false })
	return p
}

// after returns the pair for the state that a step has led to.
func (f *refinement) after(p *pair, next *step, reached *core.State) *pair {
	q := &pair{State: State{reached, p.after(next)}, announced: p.announced, fits: p.fits}
	q.path = p.path + " " + Action{next.Kind, next.Replica}.String()
	if r := &q.Replicas[next.Replica]; q.IsPrimary(next.Replica) {
		q.announced[r.View] = r.CommitMax
	}
	q.visible = visibleOfCore(&q.State, f.concrete.N)
	before, after := p.visible, q.visible
	if before != after {
		q.fits = f.reach(p.fits, after, func(v *visible) bool {
			between := *v
			if next.Kind == core.Restart {
				between[next.Replica] = before[next.Replica]
			}
			return between == before
		})
	}
	return q
}

// eachStep yields the pair after each step of some actions that is enabled and within VSR.
func (f *refinement) eachStep(p *pair, actions []Action, yield func(*pair)) {
	reached := p.Clone() // A refused step changes nothing.
	for _, a := range actions {
		f.concrete.candidates(&p.State, step{Kind: a.Kind, Replica: a.Replica}, func(next step) {
			if !f.isBeyondVSR(p, &next) && reached.Apply(&next) == "" {
				yield(f.after(p, &next, reached))
				reached = p.Clone()
			}
		})
	}
}

// search visits all pairs, and returns their number and a shortest behaviour that VSR lacks.
func (f *refinement) search() (pairs int, counterexample string) {
	seen, actions := map[string]bool{}, f.concrete.actions()
	for queue := []*pair{f.initial()}; len(queue) > 0; queue = queue[1:] {
		if len(queue[0].fits) == 0 {
			return len(seen), queue[0].path
		}
		f.eachStep(queue[0], actions, func(q *pair) {
			if key := string(fmt.Append(appendKey(nil, q.State), q.announced, q.fits)); !seen[key] {
				seen[key], queue = true, append(queue, q)
			}
		})
		queue[0] = nil
	}
	return len(seen), ""
}

// walk takes random steps, and returns the last pair.
func (f *refinement) walk(seed uint64) *pair {
	random := rand.New(rand.NewPCG(seed, 0)) //nolint:forbidigo // The seed determines the walk.
	p, actions := f.initial(), f.concrete.actions()
	for range 40 * len(actions) {
		a := actions[random.IntN(len(actions))]
		weight, unusual := weights[a.Kind]
		joins := a.Kind == core.BeginViewChange && isLeftBehind(&p.State, a.Replica)
		if unusual && !joins && random.IntN(usualWeight) >= 4*weight {
			continue
		}
		var choices []*pair
		f.eachStep(p, []Action{a}, func(q *pair) { choices = append(choices, q) })
		if len(choices) > 0 {
			p = choices[random.IntN(len(choices))]
		}
		if len(p.fits) == 0 {
			break
		}
	}
	return p
}

func TestCoreWithoutItsFeaturesRefinesVSR(t *testing.T) {
	t.Parallel()
	bounds := []Config{{N: 2, MaxRequest: 1, MaxView: 1}}
	if !testing.Short() {
		bounds = append(bounds, Config{N: 1, MaxRequest: 2, MaxView: 2, MaxRestart: 1},
			Config{N: 2, MaxRequest: 1, MaxView: 1, MaxRestart: 1},
			Config{N: 3, MaxRequest: 1, MaxRestart: 1}, Config{N: 3, MaxRequest: 1, MaxView: 1})
	}
	for _, c := range bounds {
		pairs, counterexample := newRefinement(c).search()
		t.Logf("%+v: %d pairs", c, pairs)
		assert.Empty(t, counterexample, "%+v", c)
	}
}

func TestRandomWalksOfCoreAreBehavioursOfVSR(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it takes a hundred walks")
	}
	recoveries := 0
	for seed := range uint64(100) {
		c := Config{N: 3, MaxRequest: 3, MaxView: 2, MaxRestart: 2}
		last := newRefinement(c).walk(seed)
		require.NotEmpty(t, last.fits, "seed %d:%s", seed, last.path)
		if _, rest, _ := strings.Cut(last.path, "Restart"); strings.Contains(rest, "Commit") {
			recoveries++
		}
	}
	assert.Greater(t, recoveries, 10, "few walks commit an op after a restart")
}

func TestAMutantOfCoreDoesNotRefineVSR(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it searches three replicas")
	}
	c := Config{N: 3, MaxRequest: 1, MaxView: 1, Bugs: []Bug{"lone_vote"}}
	_, counterexample := newRefinement(c).search()
	assert.Contains(t, counterexample, "Lead(1)")
}
