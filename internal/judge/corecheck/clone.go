package corecheck

import (
	"fmt"
	"maps"
	"slices"
)

// This file lets a search of real cores validate every path that it takes. From one state the
// search may deliver a prepare, or lose it. It copies the checker for each of those, so that
// neither path sees the events of the other.
//
// Two paths can lead to the same state of the cores, and the search then follows only one. It may
// do so only if their checkers would also accept the same further events. The checker's key is
// therefore part of the search's state.

// Clone returns a checker that accepts the same further events, independently of c. It has no
// Cases and no OnStep.
func (c *Checker) Clone() *Checker {
	clone := &Checker{
		Margin: c.Margin, founders: c.founders, nodes: c.nodes, groups: map[string]*group{},
		struck: c.struck, exact: c.exact, hasCopies: c.hasCopies, inventsReports: c.inventsReports,
		questions: maps.Clone(c.questions),
	}
	for id, g := range c.groups {
		copied, config := *g, *g.Config
		config.Voters = maps.Clone(config.Voters)
		copied.State, copied.entries = g.Clone(), maps.Clone(g.entries)
		copied.Config, copied.checker = &config, clone
		for replica := range g.boots {
			copied.boots[replica].waiting = slices.Clone(g.boots[replica].waiting)
		}
		clone.groups[id] = &copied
	}
	return clone
}

// AppendKey appends the identity of the checker's state, within the bounds of
// [core.State.AppendKey]. The voters and the policies must be the same in all states.
func (c *Checker) AppendKey(dst []byte) []byte {
	for _, n := range c.nodes {
		dst = append(append(dst, n.incarnation...), 0, byte(n.faults))
	}
	for _, id := range slices.Sorted(maps.Keys(c.groups)) {
		g := c.groups[id]
		dst = g.AppendKey(append(append(dst, id...), 0))
		for _, b := range g.boots {
			dst = fmt.Appendf(dst, "%v", b)
		}
		for _, checksum := range slices.Sorted(maps.Keys(g.entries)) {
			e := g.entries[checksum]
			dst = append(append(dst, checksum...), byte(e.Op), byte(e.View))
		}
	}
	return dst
}
