package scaffold

import (
	"errors"
	"sync"

	"github.com/viewstamp/viewstamp/model/explore"
)

// Invariant is an [explore.Property] whose check takes the state by reference.
type Invariant[S any] = struct {
	Name  string
	Check func(s *S) error
}

// byValue adapts a function that takes a state by reference, and must not keep the reference.
//
// The obvious f(&s) would allocate a copy of the state for each call, because the compiler cannot
// see what f does with it. With ten invariants, those copies take a quarter of a search's time.
func byValue[S, R any](f func(s *S) R) func(s S) R {
	copies := &sync.Pool{New: func() any { return new(S) }}
	return func(s S) R {
		reused := copies.Get().(*S)
		*reused = s
		result := f(reused)
		copies.Put(reused)
		return result
	}
}

// Always returns the invariants as the properties of a model.
func Always[S any](invariants []Invariant[S]) (all []explore.Property[S]) {
	for _, p := range invariants {
		all = append(all, explore.Property[S]{Name: p.Name, Check: byValue(p.Check)})
	}
	return all
}

// Goals collects the situations that a search must reach.
type Goals[S any] []explore.Goal[S]

// Add adds a goal if the bounds make it possible.
func (g *Goals[S]) Add(possible bool, name string, reached func(s *S) bool) {
	if possible {
		*g = append(*g, explore.Goal[S]{Name: name, Reached: byValue(reached)})
	}
}

// Holds returns an invariant that fails with a fixed reason.
func Holds[S any](name, violation string, holds func(s *S) bool) explore.Property[S] {
	err := errors.New(violation)
	return explore.Property[S]{Name: name, Check: byValue(func(s *S) error {
		if holds(s) {
			return nil
		}
		return err
	})}
}
