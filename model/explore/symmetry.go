package explore

import (
	"bytes"
	"slices"
)

// Symmetric reduces a model of n interchangeable processes: states that differ only in the
// names of the processes count as one. That shrinks a search by up to n! times, and it makes each
// step n! times slower, so it pays for small n.
//
// rename returns a copy of s in which process i has become process to[i], wherever the state
// mentions it. The model must treat all processes alike in Next, Always and Sometimes. A
// protocol that picks its leader by number, like VSR, is not symmetric.
//
// Counterexamples of [Check] are paths of the original model. Use the original model for
// [CheckLiveness], for which the reduction is unsound, and for [Simulate].
func Symmetric[S any, A Action](m Model[S, A], n int, rename func(s S, to []int) S) Model[S, A] {
	renamings := permutations(n)
	least := func(s S) (S, []byte) {
		best, bestKey := s, m.Key(nil, s)
		var key []byte
		for _, to := range renamings {
			renamed := rename(s, to)
			if key = m.Key(key[:0], renamed); bytes.Compare(key, bestKey) < 0 {
				best, bestKey, key = renamed, key, bestKey
			}
		}
		return best, bestKey
	}
	reduced := m
	reduced.unreduced = &m
	reduced.representative = func(s S) []byte { _, key := least(s); return key }
	reduced.Init = func() []S {
		states := slices.Clone(m.Init())
		for i := range states {
			states[i], _ = least(states[i])
		}
		return states
	}
	reduced.Next = func(s S, yield func(A, S)) {
		m.Next(s, func(a A, t S) {
			t, _ = least(t)
			yield(a, t)
		})
	}
	return reduced
}

// Unreduced returns the model that [Symmetric] reduced, or else m itself.
func (m Model[S, A]) Unreduced() Model[S, A] {
	if m.unreduced != nil {
		m.Init, m.Next = m.unreduced.Init, m.unreduced.Next
		m.unreduced, m.representative = nil, nil
	}
	return m
}

// concrete rewrites a violation of a reduced model, whose processes change their names from step
// to step, as a violation of the original. It returns false if the model is not symmetric.
func (m Model[S, A]) concrete(v *Violation[S, A]) bool {
	if m.unreduced == nil {
		return true
	}
	var path []Step[S, A]
	for i, step := range v.Path {
		want := m.Key(nil, step.State)
		offer := func(a A, s S) {
			if len(path) == i && bytes.Equal(m.representative(s), want) {
				path = append(path, Step[S, A]{a, s})
			}
		}
		if i > 0 {
			m.unreduced.Next(path[i-1].State, offer)
		} else {
			for _, s := range m.unreduced.Init() {
				offer(step.Action, s)
			}
		}
		if len(path) == i {
			return false
		}
	}
	at := slices.IndexFunc(m.Always, func(p Property[S]) bool { return p.Name == v.Property })
	reason := m.Always[at].Check(path[len(path)-1].State)
	if reason != nil {
		v.Path, v.Reason = path, reason.Error()
	}
	return reason != nil
}

func permutations(n int) [][]int {
	if n <= 0 {
		return [][]int{{}}
	}
	var all [][]int
	for _, shorter := range permutations(n - 1) {
		for at := range n {
			all = append(all, slices.Insert(slices.Clone(shorter), at, n-1))
		}
	}
	return all
}
