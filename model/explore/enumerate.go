package explore

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
)

// ErrTooLarge means that a graph has more states than the caller allows.
var ErrTooLarge = errors.New("the state graph is larger than the limit")

// enumeration is a model's whole state graph in memory. States are numbered in
// the order of a sequential breadth-first search, so all of it is deterministic.
type enumeration[S any, A Action] struct {
	states  []S
	initial int // states[:initial] are the initial ones.
	// edges[first[i]:first[i+1]] are the distinct labelled edges out of state i, in
	// the order in which Next yields them first.
	edges []edge[A]
	first []int
	// discovery has, for each state, the edge by which the search first reached it: the edge's index
	// in edges, and its source state. Both are -1 for an initial state.
	discovery []discovery
	// current is the state that was last passed to a function of the model, or -1. The report of a
	// panic has the path to it.
	current int32
}

type edge[A Action] struct {
	action A
	to     int32
}

type discovery struct {
	from int32
	edge int
}

// enumerate visits all states of m. It compares states by their whole keys, and not by hashes as
// [Check] does. A limit of 0 means none.
func enumerate[S any, A Action](
	ctx context.Context, m Model[S, A], limit int,
) (_ *enumeration[S, A], err error) {
	if err := m.validate(); err != nil {
		return nil, err
	}
	initial, err := m.initial()
	if err != nil {
		return nil, err
	}
	if limit <= 0 || limit > math.MaxInt32 {
		limit = math.MaxInt32
	}
	g := &enumeration[S, A]{current: -1}
	defer catch(&err, g.pathToCurrent)
	known := map[string]int32{}
	var key []byte
	number := func(s S, d discovery) int32 {
		key = m.Key(key[:0], s)
		i, ok := known[string(key)]
		if !ok {
			i = int32(len(g.states))
			known[string(key)] = i
			g.states = append(doubledIfFull(g.states), s)
			g.discovery = append(g.discovery, d)
		}
		return i
	}
	for _, s := range initial {
		number(s, discovery{from: -1, edge: -1})
	}
	g.initial = len(g.states)
	seen := map[edge[A]]struct{}{}
	for i := 0; i < len(g.states); i++ {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if len(g.states) > limit {
			return nil, fmt.Errorf("%w of %d states", ErrTooLarge, limit)
		}
		clear(seen)
		g.current = int32(i)
		g.first = append(g.first, len(g.edges))
		m.Next(g.states[i], func(a A, s S) {
			e := edge[A]{a, number(s, discovery{from: int32(i), edge: len(g.edges)})}
			if _, ok := seen[e]; !ok {
				seen[e] = struct{}{}
				g.edges = append(doubledIfFull(g.edges), e)
			}
		})
	}
	g.first = append(g.first, len(g.edges))
	return g, nil
}

// doubledIfFull makes room for one more element. append grows a large slice by only a quarter, and
// so copies each element about five times.
func doubledIfFull[E any](list []E) []E {
	if len(list) < cap(list) {
		return list
	}
	return slices.Grow(list, len(list))
}

func (g *enumeration[S, A]) out(i int32) (from, to int) { return g.first[i], g.first[i+1] }

func (g *enumeration[S, A]) pathToCurrent() (path []Step[S, A]) {
	for i := g.current; i >= 0; i = g.discovery[i].from {
		step := Step[S, A]{State: g.states[i]}
		if found := g.discovery[i].edge; found >= 0 {
			step.Action = g.edges[found].action
		}
		path = append(path, step)
	}
	slices.Reverse(path)
	return path
}
