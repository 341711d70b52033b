package explore

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file has the graph algorithms of the liveness check (liveness.go): strongly connected
// components, and the path and the cycle of a counterexample. From and To are the predicates of a
// [LeadsTo] property: whenever From holds, To must hold then or later. A fairness class is a set of
// steps that is weakly fair: if one of them stays enabled, one is eventually taken. States and
// edges are indexes into the graph.

// components numbers the strongly connected components, from 1, of the subgraph whose states
// satisfy inside and whose edges satisfy within. All other states get component 0. count is one
// more than the highest number.
//
// It uses Tarjan's algorithm with an explicit stack, because paths can be long.
func (f *fairGraph[S, A]) components(
	inside func(state int32) bool, within func(edge int) bool,
) (component []int, count int) {
	t := tarjan{
		component: make([]int, len(f.states)), order: make([]int, len(f.states)),
		low: make([]int, len(f.states)), count: 1,
	}
	for root := range int32(len(f.states)) {
		if inside(root) && t.order[root] == 0 {
			t.enter(root, f.first[root])
		}
		for len(t.calls) > 0 {
			call := &t.calls[len(t.calls)-1]
			if call.edge == f.first[call.state+1] {
				t.leave()
				continue
			}
			e := call.edge
			call.edge++
			j := f.edges[e].to
			switch {
			case !within(e) || !inside(j):
			case t.order[j] == 0:
				t.enter(j, f.first[j])
			case t.component[j] == 0:
				t.low[call.state] = min(t.low[call.state], t.order[j])
			}
		}
	}
	return t.component, t.count
}

type tarjan struct {
	component  []int // By state; 0 until its component is complete.
	order, low []int // By state: Tarjan's index, from 1, and low link. 0 means not seen.
	seen       int
	count      int
	open       []int32 // States whose component is not complete.
	calls      []tarjanCall
}

// tarjanCall is a frame of the explicit stack: a state, and the next of its edges to follow.
type tarjanCall struct {
	state int32
	edge  int
}

func (t *tarjan) enter(state int32, edge int) {
	t.seen++
	t.order[state], t.low[state] = t.seen, t.seen
	t.open = append(t.open, state)
	t.calls = append(t.calls, tarjanCall{state, edge})
}

// leave ends the visit of the newest state. If that state is the root of a component, it assigns
// the next number to the component's states.
func (t *tarjan) leave() {
	state := t.calls[len(t.calls)-1].state
	t.calls = t.calls[:len(t.calls)-1]
	if len(t.calls) > 0 {
		caller := t.calls[len(t.calls)-1].state
		t.low[caller] = min(t.low[caller], t.low[state])
	}
	if t.low[state] != t.order[state] {
		return
	}
	for {
		last := t.open[len(t.open)-1]
		t.open = t.open[:len(t.open)-1]
		t.component[last] = t.count
		if last == state {
			break
		}
	}
	t.count++
}

// way returns the edges of a shortest path from state i to a state that satisfies reached. It uses
// only edges that satisfy within. The result is empty if i satisfies reached, or if no path exists.
func (f *fairGraph[S, A]) way(
	i int32, reached func(int32) bool, within func(edge int) bool,
) []int {
	by := map[int32]int{i: -1} // The edge that found a state.
	queue := []int32{i}
	for len(queue) > 0 {
		at := queue[0]
		queue = queue[1:]
		if reached(at) {
			var edges []int
			for e := by[at]; e >= 0; e = by[f.from[e]] {
				edges = append(edges, e)
			}
			slices.Reverse(edges)
			return edges
		}
		from, to := f.out(at)
		for e := from; e < to; e++ {
			if _, known := by[f.edges[e].to]; !known && within(e) {
				by[f.edges[e].to] = e
				queue = append(queue, f.edges[e].to)
			}
		}
	}
	return nil
}

func (f *fairGraph[S, A]) steps(edges []int) []Step[S, A] {
	return lists.Map(edges, func(e int) Step[S, A] {
		return Step[S, A]{Action: f.edges[e].action, State: f.states[f.edges[e].to]}
	})
}

// shortestPending returns a shortest path from an initial state to a state that satisfies isEnd, or
// nil. The path must pass a state in which From holds, and To must be false from there on.
// toIsFalse marks the states in which To is false. The result end is the path's last state. The
// search must remember whether it is waiting for To, so it has two nodes for each of the n states.
// Node i+n is state i while To is awaited, and node i is state i otherwise.
func (f *fairGraph[S, A]) shortestPending(
	p LeadsTo[S], toIsFalse []bool, isEnd func(int32) bool,
) (path []Step[S, A], end int32) {
	n := int32(len(f.states))
	by := make(map[int32]discovery, n) // How each node was first reached.
	var queue []int32
	visit := func(i int32, wasWaiting bool, from int32, edge int) {
		if toIsFalse[i] && (wasWaiting || p.From(f.states[i])) {
			i += n
		}
		if _, known := by[i]; !known {
			by[i] = discovery{from: from, edge: edge}
			queue = append(queue, i)
		}
	}
	for i := range int32(f.initial) {
		visit(i, false, -1, -1)
	}
	for len(queue) > 0 {
		at := queue[0]
		queue = queue[1:]
		if at >= n && isEnd(at-n) {
			return f.pathTo(at, by), at - n
		}
		from, to := f.out(at % n)
		for e := from; e < to; e++ {
			visit(f.edges[e].to, at >= n, at, e)
		}
	}
	return nil, 0
}

func (f *fairGraph[S, A]) pathTo(at int32, by map[int32]discovery) []Step[S, A] {
	var edges []int
	for d := by[at]; d.from >= 0; d = by[at] {
		edges, at = append(edges, d.edge), d.from
	}
	slices.Reverse(edges)
	return append([]Step[S, A]{{State: f.states[at%int32(len(f.states))]}}, f.steps(edges)...)
}

// tour returns a fair cycle from state i within its component. For each fairness class, the cycle
// takes a step of the class or visits a state in which the class is disabled. The cycle is empty if
// every class is disabled in state i.
func (f *fairGraph[S, A]) tour(i int32, component []int) []Step[S, A] {
	inside := func(e int) bool {
		return component[f.from[e]] == component[i] && component[f.edges[e].to] == component[i]
	}
	var tour []int
	at := i
	goTo := func(wanted func(int32) bool) {
		tour = append(tour, f.way(at, wanted, inside)...)
		if n := len(tour); n > 0 {
			at = f.edges[tour[n-1]].to
		}
	}
	for class := range f.classes {
		if f.outOf(i, class, nil) < 0 {
			continue
		}
		// Either some state of the component has a step of the class within it ...
		takes := func(j int32) bool { return f.outOf(j, class, inside) >= 0 }
		goTo(takes)
		if takes(at) {
			e := f.outOf(at, class, inside)
			tour, at = append(tour, e), f.edges[e].to
			continue
		}
		// ... or some state has no step of it at all.
		goTo(func(j int32) bool { return f.outOf(j, class, nil) < 0 })
	}
	goTo(func(j int32) bool { return j == i })
	return f.steps(tour)
}

// outOf returns the first edge out of state i that belongs to the fairness class and satisfies
// within, or -1 if there is none. A nil within accepts all edges.
func (f *fairGraph[S, A]) outOf(i int32, class int, within func(edge int) bool) int {
	from, to := f.out(i)
	for e := from; e < to; e++ {
		if f.class[e] == class && (within == nil || within(e)) {
			return e
		}
	}
	return -1
}
