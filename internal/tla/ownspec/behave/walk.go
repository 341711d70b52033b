package behave

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Even walks all look alike: each has a little of everything, and an action such as a crash undoes
// what the others have built. So each walk draws its own subset of the actions and of the values of
// their arguments, as in swarm testing. It uses the rest only where it has no other choice.
//
// A walk picks an action first, and then the parts of its arguments one by one. An action, or a
// kind of record, with many values therefore does not crowd out the others.
//
// Some values open further inputs: after a send there is an offset to store. A walk that picks them
// no more often than the others spends the model's bounds on an almost empty state. So a walk with
// all values first takes, a few times for each action, those that have most often opened inputs.
//
// Some actions can happen only once or twice, as a shutdown or a bounded crash does. A walk that
// picks them as often as the others takes them in its first steps. So half of the walks weigh each
// action by how often it has changed the state within one walk.

// style is how a walk draws its preferences.
type style int

const (
	// whole uses all actions and all values.
	whole style = iota
	// subset leaves some out.
	subset
	// focused also repeats one value in each place of the arguments. The values take turns at that.
	focused
)

// styles has those that the walks take in turn.
var styles = []style{whole, focused, whole, subset}

const (
	// actionsKept and valuesKept are the shares of a subset. A step needs one action but may need
	// several, and most runs need most actions.
	actionsKept, valuesKept = 0.75, 0.5
	// leftOut is the weight of what a subset lacks. The other weights are at least 1.
	leftOut = 1e-9
	// weightBits makes the weights of the actions differ up to sixteenfold.
	weightBits = 5
	// focus is the chance that a focused walk takes its favourite value where it can.
	focus = 0.75
	// openingShare divides the length of a walk. It gives the most opening steps of one action.
	openingShare = 8
	// pacePower makes an action that walks take ten times a hundredfold likelier than a shutdown.
	pacePower = 2
	// stutterPenalty makes a walk take a step that changes nothing so many times less often.
	stutterPenalty = 8
	// repeatPenalty does the same for a step that some behaviour has taken. It outweighs the weights
	// of the actions, which would otherwise keep a walk in the few states that they lead to.
	repeatPenalty = 64
)

// place is a part of an action's arguments, such as the field kind of the first one.
type place struct {
	action, path string
	// isName says that the part is a string. Those tell kinds apart, so they are picked first.
	isName bool
}

// argument is the value in a place, as JSON. It is "" for an input without that place.
type argument struct {
	place
	value string
}

// walk takes random steps.
type walk struct {
	*generator
	style style
	steps int
	// actions and values have the weights. A value gets its weight when the walk first meets it.
	actions    map[string]float64
	values     map[argument]float64
	favourites map[place]string
	// openings has the number of further steps in which each action takes its opening values.
	openings map[string]int
	// changes counts the steps of each action that have changed the state.
	changes map[string]int
	// isStuck says that the walk has ended in a state without edges.
	isStuck bool
}

// record counts the steps with a value, and those after which there were more edges than before.
type record struct{ steps, opened int }

func (r record) share() float64 { return float64(r.opened) / float64(max(r.steps, 1)) }

// credit adds a step to the records of its values, if the edges after it are known.
func (g *generator) credit(e *edge) {
	after, isKnown := g.edges[e.reached]
	if !isKnown {
		return
	}
	for _, value := range e.parts() {
		r := g.records[value]
		r.steps++
		if len(after) > len(g.edges[e.from]) {
			r.opened++
		}
		g.records[value] = r
	}
}

// newWalk returns the walk of a number, which takes so many steps.
func (g *generator) newWalk(number, steps int) *walk {
	w := &walk{
		generator: g, style: styles[number%len(styles)], steps: steps, actions: map[string]float64{},
		values: map[argument]float64{}, favourites: map[place]string{}, openings: map[string]int{},
		changes: map[string]int{},
	}
	isPaced := number/len(styles)%2 == 1
	for _, action := range g.inputs {
		w.actions[action] = w.draw(actionsKept) * float64(int(1)<<g.random.IntN(weightBits))
		if g.isPursuing { // The actions that are seldom enabled are the ones that lead further.
			w.actions[action] /= math.Pow(float64(1+len(g.byAction[action])), rarityPower)
			continue
		}
		if w.style == whole {
			w.openings[action] = g.random.IntN(steps/openingShare + 1)
		}
		if isPaced {
			w.actions[action] *= math.Pow(float64(max(g.changesMax[action], 1)), pacePower)
		}
	}
	return w
}

// draw returns the weight of something that a subset has with some chance.
func (w *walk) draw(chance float64) float64 {
	if w.style == whole || w.random.Float64() < chance {
		return 1
	}
	return leftOut
}

// next is the walk's [guide].
func (w *walk) next(state stepper.State, length int) (*edge, error) {
	if length >= w.steps {
		return nil, nil
	}
	edges, err := w.from(state)
	if err != nil || len(edges) == 0 {
		w.isStuck = true
		return nil, err
	} else if state == stepper.NoState {
		return edges[w.random.IntN(len(edges))], nil
	}
	weights := map[string]float64{}
	for _, e := range edges {
		weights[e.Action] = max(weights[e.Action], e.weight())
	}
	actions := lists.Unique(lists.Map(edges, func(e *edge) string { return e.Action }))
	if !w.isLive && !slices.ContainsFunc(edges, (*edge).isChanging) {
		w.steps = 0 // A file would only repeat its last state.
	}
	action := weighted(w, actions, func(action string) float64 {
		return w.actions[action] * weights[action]
	})
	picked := w.pickArguments(lists.Filter(edges, func(e *edge) bool { return e.Action == action }))
	w.openings[action]--
	if picked.isChanging() {
		w.changes[action]++
		w.changesMax[action] = max(w.changesMax[action], w.changes[action])
	}
	return picked, nil
}

func (e *edge) isChanging() bool { return e.to != e.from }

// weight is the factor by which a walk prefers an edge, whatever its action and its values.
func (e *edge) weight() float64 {
	weight := 1.0
	if !e.isChanging() {
		weight /= stutterPenalty
	}
	if e.isTried {
		weight /= repeatPenalty
	}
	return weight
}

// weighted picks an item. Each draws a waiting time at its own rate, and the earliest one wins.
func weighted[T any](w *walk, items []T, weight func(T) float64) (picked T) {
	earliest := math.Inf(1)
	for _, item := range items {
		if wait := w.random.ExpFloat64() / weight(item); wait < earliest {
			picked, earliest = item, wait
		}
	}
	return picked
}

// pickArguments picks one of the edges of an action.
func (w *walk) pickArguments(edges []*edge) *edge {
	var places []place
	for _, e := range edges {
		places = append(places, lists.Map(e.parts(), func(a argument) place { return a.place })...)
	}
	places = lists.Unique(places)
	names := lists.Filter(places, func(p place) bool { return p.isName })
	others := lists.Filter(places, func(p place) bool { return !p.isName })
	for _, at := range append(names, others...) {
		picked := w.pickValue(at, edges)
		edges = lists.Filter(edges, func(e *edge) bool { return e.argumentAt(at) == picked })
	}
	return weighted(w, edges, (*edge).weight)
}

// pickValue picks one of the values that some edges have in a place.
func (w *walk) pickValue(at place, edges []*edge) argument {
	var values []argument
	changing, weights := map[argument]bool{}, map[argument]float64{}
	for _, e := range edges {
		value := e.argumentAt(at)
		if _, isKnown := changing[value]; !isKnown {
			values = append(values, value)
		}
		changing[value] = changing[value] || e.isChanging()
		weights[value] = max(weights[value], e.weight())
	}
	if len(values) == 1 {
		return values[0]
	}
	if w.openings[at.action] > 0 {
		best := slices.Max(lists.Map(values, func(a argument) float64 { return w.records[a].share() }))
		values = lists.Filter(values, func(a argument) bool { return w.records[a].share() == best })
	}
	if w.style == focused && w.random.Float64() < focus {
		if favourite := w.favourite(at, values); changing[favourite] {
			return favourite
		}
	}
	return weighted(w, values, func(value argument) float64 {
		if w.values[value] == 0 {
			w.values[value] = w.draw(valuesKept)
		}
		return w.values[value] * weights[value]
	})
}

// favourite returns the walk's favourite in a place. That is the one of its first values there
// which the fewest walks have favoured.
func (w *walk) favourite(at place, values []argument) argument {
	if _, isKnown := w.favourites[at]; !isKnown {
		values = slices.Clone(values)
		w.random.Shuffle(len(values), func(i, j int) { values[i], values[j] = values[j], values[i] })
		least := slices.MinFunc(values, func(a, b argument) int {
			return cmp.Compare(w.favoured[a], w.favoured[b])
		})
		w.favoured[least]++
		w.favourites[at], w.values[least] = least.value, 1
	}
	return argument{at, w.favourites[at]}
}

// parts returns the scalars in the values of an input.
func (e *edge) parts() []argument {
	if e.arguments == nil {
		e.arguments = []argument{}
		for i, value := range e.Args {
			e.addParts(strconv.Itoa(i), value)
		}
		for _, name := range slices.Sorted(maps.Keys(e.With)) {
			e.addParts(name, e.With[name])
		}
	}
	return e.arguments
}

func (e *edge) addParts(path string, value any) {
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			e.addParts(path+"."+key, value[key])
		}
	case []any:
		for i, item := range value {
			e.addParts(path+"."+strconv.Itoa(i), item)
		}
	case string:
		e.arguments = append(e.arguments, argument{place{e.Action, path, true}, strconv.Quote(value)})
	default:
		e.arguments = append(e.arguments, argument{place{e.Action, path, false}, steplog.Text(value)})
	}
}

func (e *edge) argumentAt(at place) argument {
	parts := e.parts()
	if i := slices.IndexFunc(parts, func(a argument) bool { return a.place == at }); i >= 0 {
		return parts[i]
	}
	return argument{place: at}
}
