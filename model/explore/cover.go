package explore

import (
	"context"
	"fmt"
	"slices"
)

// Cover returns paths from initial states which together take every distinct labelled edge of m's
// state graph, and visit every initial state. The paths are the same every time. If the graph has
// more than limit states, the error wraps [ErrTooLarge]. A limit of 0 means no limit.
//
// The cover is greedy and not minimal. Each path takes a shortest route to the first state, in
// breadth-first order, that has an uncovered edge. It then follows uncovered edges as far as it
// can.
//
// Paths hold copies of their states: for large graphs use [EachCover].
func Cover[S any, A Action](
	ctx context.Context, m Model[S, A], limit int,
) ([][]Step[S, A], error) {
	var paths [][]Step[S, A]
	err := EachCover(ctx, m, limit, func(path []Step[S, A]) error {
		paths = append(paths, slices.Clone(path))
		return nil
	})
	return paths, err
}

// EachCover calls visit with each path of [Cover] in turn. A path is valid only during the call. If
// visit returns an error, EachCover stops and returns that error unchanged.
func EachCover[S any, A Action](
	ctx context.Context, m Model[S, A], limit int, visit func(path []Step[S, A]) error,
) error {
	graph, err := enumerate(ctx, m.Unreduced(), limit)
	if err != nil {
		return fmt.Errorf("cover model %q: %w", m.Name, err)
	}
	c := newCover(graph)
	for start := range int32(len(graph.states)) {
		// An initial state that no path has visited needs a path, even if it has no outgoing edge.
		isolated := start < int32(graph.initial) && !c.visited[start]
		for c.untaken[start] > 0 || isolated {
			if err := ctx.Err(); err != nil {
				return fmt.Errorf("cover model %q: %w", m.Name, err)
			}
			isolated = false
			c.reach(start)
			c.extend(start)
			if err := visit(c.path); err != nil {
				return err
			}
		}
	}
	return nil
}

type cover[S any, A Action] struct {
	graph   *enumeration[S, A]
	taken   []bool // By edge.
	untaken []int  // By state: the number of uncovered outgoing edges.
	next    []int  // By state: edges before this one are taken.
	visited []bool // By state.
	path    []Step[S, A]
}

func newCover[S any, A Action](graph *enumeration[S, A]) *cover[S, A] {
	c := &cover[S, A]{
		graph:   graph,
		taken:   make([]bool, len(graph.edges)),
		untaken: make([]int, len(graph.states)),
		next:    slices.Clone(graph.first),
		visited: make([]bool, len(graph.states)),
	}
	for i := range graph.states {
		from, to := graph.out(int32(i))
		c.untaken[i] = to - from
	}
	return c
}

// reach sets c.path to the shortest path by which the enumeration discovered state i.
func (c *cover[S, A]) reach(i int32) {
	var way []discovery
	for d := c.graph.discovery[i]; d.from >= 0; d = c.graph.discovery[i] {
		way = append(way, d)
		i = d.from
	}
	c.path = append(c.path[:0], Step[S, A]{State: c.graph.states[i]})
	c.visited[i] = true
	for _, d := range slices.Backward(way) {
		c.take(d.from, d.edge)
	}
}

func (c *cover[S, A]) extend(i int32) {
	for c.untaken[i] > 0 {
		e := c.choose(i)
		c.take(i, e)
		i = c.graph.edges[e].to
	}
}

// choose picks the first uncovered edge out of state i whose target has uncovered edges too, so
// that the path does not end early. If there is none, it picks the first uncovered edge.
func (c *cover[S, A]) choose(i int32) int {
	for c.taken[c.next[i]] {
		c.next[i]++
	}
	_, end := c.graph.out(i)
	for e := c.next[i]; e < end; e++ {
		if to := c.graph.edges[e].to; !c.taken[e] && c.untaken[to] > 0 {
			return e
		}
	}
	return c.next[i]
}

func (c *cover[S, A]) take(i int32, e int) {
	if !c.taken[e] {
		c.taken[e] = true
		c.untaken[i]--
	}
	to := c.graph.edges[e].to
	c.visited[to] = true
	c.path = append(c.path, Step[S, A]{Action: c.graph.edges[e].action, State: c.graph.states[to]})
}
