package explain

import (
	"math/rand/v2"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A sample is the best of so many walks, each of at most so many steps. A reader can follow such a
// run, and the evaluator finds it within a second for most specs.
const sampleWalks, sampleSteps = 20, 40

// Sample is a short run with many different actions.
type Sample struct {
	// Run has no states if the spec has no initial state within its constraints and invariants.
	Run Run
	// Missing names the actions that it does not take.
	Missing []string
}

// NewSample walks within the constraints and the invariants. It returns the walk with the most
// actions, up to its last new one. spec needs an outline.
func NewSample(spec *stepper.Stepper, seed uint64, stepsMax int) (Sample, error) {
	w, err := newWalker(spec, seed)
	if err != nil {
		return Sample{}, err
	}
	var best walk
	for i := range sampleWalks {
		next, err := w.walk(min(stepsMax, sampleSteps), i%2 == 0)
		if err != nil {
			return Sample{}, err
		}
		more := len(next.taken) - len(best.taken)
		if i == 0 || more > 0 || more == 0 && len(next.states) < len(best.states) {
			best = next
		}
	}
	s := Sample{Missing: lists.Filter(spec.Leaves, func(leaf string) bool {
		return best.taken[leaf] == 0
	})}
	for i, number := range best.states {
		state, err := spec.Values(number)
		if err != nil {
			return Sample{}, err
		}
		s.Run.States, s.Run.Actions = append(s.Run.States, state), append(s.Run.Actions, best.actions[i])
	}
	return s, nil
}

// walker explores a part of the state graph.
type walker struct {
	spec    *stepper.Stepper
	random  *rand.Rand
	initial []stepper.Step
	// visited has the states whose successors are known, in that order.
	visited    []stepper.State
	successors map[stepper.State][]stepper.Step
}

func newWalker(spec *stepper.Stepper, seed uint64) (*walker, error) {
	initial, err := spec.Initial(stepper.Query{Label: true})
	return &walker{
		spec: spec, random: rand.New(rand.NewPCG(seed, 0)), initial: inside(initial.Steps),
		successors: map[stepper.State][]stepper.Step{},
	}, err
}

func inside(steps []stepper.Step) []stepper.Step {
	return lists.Filter(steps, func(step stepper.Step) bool { return !step.Outside })
}

func (w *walker) stepsFrom(state stepper.State) ([]stepper.Step, error) {
	if steps, isKnown := w.successors[state]; isKnown {
		return steps, nil
	}
	answer, err := w.spec.Steps(state, stepper.Query{Label: true})
	w.successors[state], w.visited = inside(answer.Steps), append(w.visited, state)
	return w.successors[state], err
}

// walk is a run that ends with the first step of some action.
type walk struct {
	states []stepper.State
	// actions names the step to each state. It is empty for the first one.
	actions []string
	// taken counts the steps of each action.
	taken map[string]int
}

// walk takes random steps. Only the first step of an action may lead back to a known state. A
// greedy walk prefers the actions that it has taken least. The others are uniform, for the actions
// that need many steps of one kind before them.
func (w *walker) walk(stepsMax int, isGreedy bool) (walk, error) {
	if len(w.initial) == 0 {
		return walk{}, nil
	}
	start := w.initial[w.random.IntN(len(w.initial))].To
	k := walk{states: []stepper.State{start}, actions: []string{""}, taken: map[string]int{}}
	length := 1
	for len(k.states) <= stepsMax {
		last := k.states[len(k.states)-1]
		steps, err := w.stepsFrom(last)
		if err != nil {
			return walk{}, err
		}
		steps = lists.Filter(steps, func(step stepper.Step) bool {
			return !slices.Contains(k.states, step.To) || k.taken[w.actionOf(step)] == 0
		})
		if len(steps) == 0 {
			break
		}
		w.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
		step := steps[0]
		if isGreedy {
			step = slices.MinFunc(steps, func(a, b stepper.Step) int {
				return k.taken[w.actionOf(a)] - k.taken[w.actionOf(b)]
			})
		}
		action := w.actionOf(step)
		k.states, k.actions = append(k.states, step.To), append(k.actions, action)
		k.taken[action]++
		if k.taken[action] == 1 {
			length = len(k.states)
		}
	}
	k.states = k.states[:length]
	return k, nil
}

func (w *walker) actionOf(step stepper.Step) string {
	if leaves := w.spec.LeavesAmong(step.Calls); len(leaves) > 0 {
		return leaves[0]
	}
	return w.spec.Next
}
