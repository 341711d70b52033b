package prove

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/clauses"
	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The search for an invariant begins with the user's conjuncts, and repeats two steps. It finds a
// counterexample to induction. It then adds the cheapest clause that excludes the first state of
// that counterexample, and that all sampled reachable states satisfy.
//
// For a lock server, the property is that at most one node holds the lock. A first counterexample
// has a holder and a grant under way, which gives \A a, b \in Node : grant[a] => ~holds[b]. The
// next one has two grants, and so on, until every action keeps every conjunct.
//
// A clause may be true of the samples only by chance. It then fails in an initial state, or after a
// state that no clause excludes. Every invariant that is made of clauses must allow that state and
// its successors, so they become samples too, and the clause is dropped.

const (
	// worldSizeMax is the size of the largest world with which the search begins. Four nodes are the
	// fewest with which a clause about two messages can have different nodes in all places.
	worldSizeMax = 4
	// walksPerWorld is the number of walks in each first world whose sets all have one size, and
	// walksMore that in any other world. infer_worlds.go says what a world is.
	walksPerWorld, walksMore = 40, 8
)

// conjunct is a part of the invariant.
type conjunct struct {
	// name is that of the user's definition. It is empty for an inferred conjunct.
	name    string
	formula *expr
	term    smt
	// clause is nil for a conjunct of the user.
	clause *clauses.Clause
	// supports is the conjunct whose counterexample this one excludes. It is nil if the conjunct is
	// the user's, or if something else than induction needs it.
	supports *conjunct
}

// inference is one search for an invariant.
type inference struct {
	*vocabulary
	solver  *Solver
	learner *clauses.Learner
	random  *rand.Rand
	worlds  []*world
	// conjuncts has those of the user, and then the inferred ones from the oldest on.
	conjuncts []*conjunct
	// axioms has the facts about sizes that the proof needs.
	axioms []*expr
	// stages has the results of [inference.stagesOf].
	stages map[*step][]smt
	// samples and counterexamples count what the search has seen.
	samples, counterexamples int
	// progress is told what the search is doing. It may be nil.
	progress func(string)
}

// stuckError reports that the search cannot go on.
type stuckError struct{ reason string }

func (e *stuckError) Error() string { return e.reason }

// newInference returns a search that has the user's conjuncts, and no world yet.
func newInference(v *vocabulary, solver *Solver, given []*expr, seed int) *inference {
	f := &inference{
		vocabulary: v, solver: solver, learner: v.newLearner(), stages: map[*step][]smt{},
		random: rand.New(rand.NewPCG(uint64(seed), 0)),
	}
	for _, x := range given {
		term := v.formula(x, scope{}).expr
		f.conjuncts = append(f.conjuncts, &conjunct{name: x.name, formula: x, term: term})
	}
	return f
}

func (f *inference) show() {
	if f.progress != nil {
		f.progress(fmt.Sprintf("%s, %s, %s", count(f.samples, "sampled state"),
			count(f.counterexamples, "counterexample"), count(len(f.inferred()), "conjunct")))
	}
}

func (f *inference) inferred() []*conjunct {
	return lists.Filter(f.conjuncts, func(c *conjunct) bool { return c.clause != nil })
}

// addFirstWorlds samples worlds in which all sizes are 1, 2 and so on. It adds some with mixed
// sizes, or else "there are two nodes only if there are two values" would seem true.
func (f *inference) addFirstWorlds(ctx context.Context, sizeMax int) error {
	add := func(largest, walks int, wanted func(string) int) (*world, error) {
		constants, err := f.constantsOfSize(ctx, f.solver, largest, wanted)
		if constants == nil {
			return nil, err
		}
		return f.addWorld(ctx, constants, largest, walks)
	}
	for size := 1; size <= sizeMax; size++ {
		w, err := add(size, walksPerWorld, func(string) int { return size })
		if err != nil {
			return err
		}
		if w != nil {
			w.size = size // Without constants, one world stands for all sizes.
		}
		if w != nil && (size <= smallSize || len(f.worlds) == 1) {
			w.unknown, w.isSearched = f.newUnknownState(w), true
		}
	}
	if len(f.worlds) == 0 {
		return &stuckError{"no small constants satisfy Scope"}
	}
	for _, odd := range f.sizedConstants() {
		if !slices.ContainsFunc(f.domains, func(d *domain) bool {
			return d.base == nil && logic.Symbols(d.set)[odd]
		}) {
			continue
		}
		for _, sizes := range [][2]int{{1, 2}, {smallSize, 1}} {
			_, err := add(max(sizes[0], sizes[1]), walksMore, func(name string) int {
				if name == odd {
					return sizes[0]
				}
				return sizes[1]
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// addWorld returns the world with some constants. It samples the world if that is new.
func (f *inference) addWorld(
	ctx context.Context, constants valuation, size, walks int,
) (*world, error) {
	w := newWorld(constants, size)
	for _, known := range f.worlds {
		if maps.Equal(known.constants, w.constants) {
			return known, nil
		}
	}
	f.worlds = append(f.worlds, w)
	return w, f.explore(ctx, w, nil, walks)
}

// searchAllWorlds lets the search for counterexamples use the worlds that have only supplied
// samples so far. It reports whether there was one. Most invariants need only the small worlds,
// where a search is ten times cheaper.
func (f *inference) searchAllWorlds() (hasGrown bool) {
	for _, w := range f.worlds {
		if !w.isSearched {
			w.unknown, w.isSearched, hasGrown = f.newUnknownState(w), true, true
		}
	}
	return hasGrown
}

// strengthen adds conjuncts until they are inductive in all worlds. It turns to the smallest world
// and the newest conjunct first, since that is the cheapest way to expose a false one.
func (f *inference) strengthen(ctx context.Context) error {
	for {
		w, goal := f.nextGoal()
		if goal == nil {
			return nil
		}
		after, err := f.counterexample(ctx, w, f.conjuncts, []*conjunct{goal})
		if err == nil && after != nil {
			err = f.answer(ctx, goal, after)
		}
		if err != nil {
			return err
		}
		// More conjuncts are only more premises, so this stays true until one is dropped.
		w.kept[goal] = after == nil
	}
}

func (f *inference) nextGoal() (*world, *conjunct) {
	for _, w := range f.worlds {
		for _, c := range slices.Backward(f.conjuncts) {
			if w.unknown != nil && !w.kept[c] {
				return w, c
			}
		}
	}
	return nil, nil
}

// answer excludes the first state of a counterexample, or else accepts its second one as a sample.
func (f *inference) answer(ctx context.Context, goal *conjunct, after *sampled) error {
	f.counterexamples++
	if before := after.before; before != nil {
		if known := before.world.visited[before.values.key(f.variables)]; known != nil {
			after.before, after.depth, after.isReachable = known, known.depth+1, known.isReachable
		} else if f.exclude(ctx, before, goal) != nil {
			return nil
		}
	}
	if err := context.Cause(ctx); err != nil {
		return err
	}
	return f.explore(ctx, after.world, after, 2)
}

// exclude adds a conjunct that is false in a state, and returns it. It returns nil if it finds
// none.
func (f *inference) exclude(ctx context.Context, s *sampled, supports *conjunct) *conjunct {
	clause := f.learner.Exclude(ctx, f.observe(s.world, s.values))
	if clause == nil {
		return nil
	}
	c := &conjunct{formula: f.formulaOf(clause), clause: clause, supports: supports}
	c.term = f.formula(c.formula, scope{}).expr
	f.conjuncts = append(f.conjuncts, c)
	return c
}

// drop removes some conjuncts, and those that were added only for their sake.
func (f *inference) drop(isFalse func(*conjunct) bool) {
	dropped := map[*conjunct]bool{}
	f.conjuncts = slices.DeleteFunc(f.conjuncts, func(c *conjunct) bool {
		if dropped[c.supports] || isFalse(c) {
			dropped[c] = true
		}
		return dropped[c]
	})
	for _, w := range f.worlds {
		if len(dropped) > 0 {
			clear(w.kept)
		}
	}
}

// breaks reports whether some world has a counterexample to one of the goals.
func (f *inference) breaks(ctx context.Context, premises, goals []*conjunct) (bool, error) {
	for _, w := range f.worlds {
		if after, err := f.counterexample(ctx, w, premises, goals); err != nil || after != nil {
			return true, err
		}
	}
	return false, nil
}

// minimize removes each inferred conjunct without which the rest stays inductive, and keeps those
// of the user. It tries the costliest first. Many that were added early turn out to be needless
// once the later ones are there.
func (f *inference) minimize(ctx context.Context) error {
	candidates := lists.Filter(f.conjuncts, func(c *conjunct) bool { return c.supports != nil })
	slices.Reverse(candidates)
	slices.SortStableFunc(candidates, func(a, b *conjunct) int {
		return b.clause.Cost - a.clause.Cost
	})
	for before := 0; before != len(candidates); {
		before = len(candidates)
		var needed []*conjunct
		for _, candidate := range candidates {
			rest := lists.Filter(f.conjuncts, func(c *conjunct) bool { return c != candidate })
			isNeeded, err := f.breaks(ctx, rest, rest)
			if err != nil {
				return err
			}
			if isNeeded {
				needed = append(needed, candidate)
			} else {
				f.conjuncts = rest
			}
		}
		candidates = needed // One of them may have been needed only by a conjunct that has now gone.
	}
	return nil
}

// retreat removes inferred conjuncts until every action keeps those that remain, and returns the
// removed ones. The user's conjuncts stay among the premises, although some action breaks them.
func (f *inference) retreat(ctx context.Context) (removed []*conjunct) {
	for before := -1; before != len(removed); {
		before = len(removed)
		for _, candidate := range slices.Backward(f.inferred()) {
			// After an error, such as the end of the time, no conjunct counts as kept.
			if isBroken, _ := f.breaks(ctx, f.conjuncts, []*conjunct{candidate}); isBroken {
				removed = slices.Insert(removed, 0, candidate)
				f.conjuncts = lists.Filter(f.conjuncts, func(c *conjunct) bool { return c != candidate })
			}
		}
	}
	return removed
}
